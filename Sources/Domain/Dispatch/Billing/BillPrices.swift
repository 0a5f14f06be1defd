package import DomainCore

/// The numbers from which an order's bill is computed. Amounts are in minor units.
///
/// Within the limits below, the largest total is less than ``Money/greatestAmount``, so it fits into one transfer.
package struct BillPrices: Hashable, Sendable {
    /// The range of each fee, of a surcharge and of a tip.
    package static let fees: ClosedRange<Int64> = 0...100_000_000_000
    package static let basisPoints = 0...10_000
    package static let minutes = 0...1_440

    package let currency: Currency
    package let baseFee: Int64
    package let minuteFee: Int64
    package let cancelFee: Int64
    package let surcharge: Int64
    package let taxBasisPoints: Int
    package let commissionBasisPoints: Int
    package let minimumMinutes: Int
    package let maximumMinutes: Int

    package init(
        currency: Currency,
        baseFee: Int64,
        minuteFee: Int64,
        cancelFee: Int64,
        surcharge: Int64,
        taxBasisPoints: Int,
        commissionBasisPoints: Int,
        minimumMinutes: Int,
        maximumMinutes: Int
    ) {
        precondition([baseFee, minuteFee, cancelFee, surcharge].allSatisfy(Self.fees.contains), "fee out of range")
        precondition(
            [taxBasisPoints, commissionBasisPoints].allSatisfy(Self.basisPoints.contains),
            "rate out of range"
        )
        precondition([minimumMinutes, maximumMinutes].allSatisfy(Self.minutes.contains), "minutes out of range")
        self.currency = currency
        self.baseFee = baseFee
        self.minuteFee = minuteFee
        self.cancelFee = cancelFee
        self.surcharge = surcharge
        self.taxBasisPoints = taxBasisPoints
        self.commissionBasisPoints = commissionBasisPoints
        self.minimumMinutes = minimumMinutes
        self.maximumMinutes = maximumMinutes
    }

    /// Returns the duration of the work, rounded up to minutes and kept within the service's limits.
    package func billedMinutes(from start: Instant, to end: Instant) -> Int {
        let milliseconds = end > start ? end.milliseconds - start.milliseconds : 0
        return limited(Int((milliseconds + 59_999) / 60_000))
    }

    /// Returns the bill for work of a duration, or for the minimum duration if it is nil.
    package func bill(minutes: Int?, promo: PromoTerms? = nil) -> OrderBill {
        var bill = OrderBill(currency)
        bill.baseFee = baseFee
        bill.time = minuteFee * Int64(limited(minutes ?? 0))
        bill.surcharge = surcharge
        bill.discount = promo?.discount(on: bill.gross) ?? 0
        return completed(bill)
    }

    /// The bill for a late cancellation or a no-show. The fee is shown as `baseFee`.
    package var feeBill: OrderBill {
        var bill = OrderBill(currency)
        bill.baseFee = cancelFee
        return completed(bill)
    }

    /// Returns a bill whose gross is at most `price`. The charge for time is lowered first, then the surcharge, and
    /// then the base fee.
    func lowering(_ bill: OrderBill, to price: Int64, promo: PromoTerms?) -> OrderBill {
        var lowered = bill
        lowered.baseFee = min(bill.baseFee, price)
        lowered.surcharge = min(bill.surcharge, price - lowered.baseFee)
        lowered.time = min(bill.time, price - lowered.baseFee - lowered.surcharge)
        lowered.discount = promo?.discount(on: lowered.gross) ?? 0
        return completed(lowered)
    }

    private func limited(_ minutes: Int) -> Int { min(max(minutes, minimumMinutes), maximumMinutes) }

    /// Returns the bill with its tax and commission computed.
    private func completed(_ bill: OrderBill) -> OrderBill {
        var bill = bill
        bill.tax = Int64((Int128(bill.gross - bill.discount) * Int128(taxBasisPoints) + 5_000) / 10_000)
        bill.commission = bill.gross.scaled(by: Int64(commissionBasisPoints), over: 10_000)
        return bill
    }
}

extension Int64 {
    /// Returns `self × numerator / denominator`, rounded down, or 0 if the denominator is 0. The product is computed in
    /// 128 bits, and the result fits if the fraction is at most 1.
    func scaled(by numerator: Int64, over denominator: Int64) -> Int64 {
        denominator == 0 ? 0 : Int64(Int128(self) * Int128(numerator) / Int128(denominator))
    }
}
