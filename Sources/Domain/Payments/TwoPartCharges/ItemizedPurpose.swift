/// A purchase of several items, such as tickets, of which the payer may get back only some. If it was paid together
/// with a gift, the prices help to decide which part a chargeback or a refund in the gateway's dashboard takes.
package protocol ItemizedPurpose: PaymentPurpose {
    /// Returns the price of each item that the payer still has, in minor units.
    func itemPrices(of payment: Payment) async throws -> [Int64]
}

extension PaymentPurpose {
    /// Returns the prices of the items that were paid together with a gift, or an empty list for any other payment.
    func pricesBesideGift(of payment: Payment) async throws -> [Int64] {
        guard let sale = (self as? TwoPartPurpose)?.sale as? any ItemizedPurpose else { return [] }
        return try await sale.itemPrices(of: payment)
    }
}

extension [Int64] {
    /// The number of different sums at which the search stops. It bounds the work for a purchase with many prices.
    private static let maxSums = 10_000

    /// Returns whether some of these prices add up to `amount`. Also returns true if there are too many sums to check.
    func mayAddUp(to amount: Int64) -> Bool {
        var sums: Set<Int64> = [0]
        for price in self {
            sums.formUnion(sums.map { $0 + price }.filter { $0 <= amount })
            if sums.contains(amount) || sums.count > Self.maxSums { return true }
        }
        return false
    }
}
