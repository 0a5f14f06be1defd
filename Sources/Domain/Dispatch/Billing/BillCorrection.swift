import DomainAccounts
package import DomainCore
import KVStore

/// A manager's correction of an unpaid order's minutes or price, or the bill with which they end an ongoing order. The
/// price never exceeds the price of the minutes, which ``Order/maxMinutes(at:hasTrustedSeller:)`` limits.
///
/// Its values are absolute, so repeating it changes nothing.
package struct BillCorrection: Hashable, Sendable {
    /// The minutes to bill.
    package let minutes: Int?
    /// The price before discount and tax, in minor units.
    package let price: Int64?
    package let reason: String

    package init(minutes: Int? = nil, price: Int64? = nil, reason: String) {
        self.minutes = minutes
        self.price = price
        self.reason = reason
    }

    @inline(never) fileprivate func applied(to order: Order, maxMinutes: Int) throws(DomainError) -> Order {
        if minutes == nil, price == nil { throw .invalid("/price", "missing", "is required without minutes") }
        if minutes == nil, order.awaitsMinutes, !order.isFeeDue {
            throw .invalid("/minutes", "missing", "is required, because the length of the work is unknown")
        }
        var corrected = order
        var earlierPrice = order.billing.correctedPrice
        if let minutes {
            if order.isFeeDue, !order.awaitsMinutes {
                throw .invalid("/minutes", "invalid", "must be left out for a cancellation fee")
            }
            let least = order.terms.rules.minimumMinutes
            guard minutes >= least, minutes <= maxMinutes else {
                throw .invalid("/minutes", "out-of-range", "must be from \(least) to \(maxMinutes)")
            }
            corrected.minutes = minutes
            corrected.isFeeDue = false
            if order.awaitsMinutes || minutes > order.minutes ?? 0 { earlierPrice = nil }
        }
        let limit = corrected.uncorrectedBill.gross
        if let price, !(0...limit).contains(price) {
            throw .invalid("/price", "out-of-range", "must be from 0 to \(limit) minor units")
        }
        corrected.billing.correctedPrice = price ?? min(earlierPrice ?? limit, limit)
        corrected.billing.correctionReason = reason
        return corrected
    }
}

extension OrderEditor {
    /// Corrects an unpaid bill, or ends an ongoing order with this bill. The order closes if nothing is left to pay.
    mutating func correct(_ correction: BillCorrection, by manager: UserID) async throws {
        if order.endedAt == nil { return try await finish(with: correction, by: manager) }
        let corrected = try await applying(correction, by: manager)
        let isChanged = corrected.computedBill != order.bill || corrected.minutes != order.minutes
        guard isChanged || order.awaitsMinutes else { return }
        let old = order.bill
        let isRaised = corrected.computedBill.gross > old.gross
        if isRaised, order.billing.payment?.status == .disputed {
            throw DomainError.invalid("/minutes", "invalid", "cannot raise the bill until the disputed cash is decided")
        }
        let event: Order.Event = order.awaitsMinutes ? .billed : .corrected
        order = corrected
        if isRaised { try await reserveHigherDiscount() }
        let difference = abs(order.computedBill.total - old.total)
        try await recordActivity(isRaised ? .orderRaised : .orderCorrected, amount: difference, by: manager)
        if isRaised, order.billing.payment?.status == .awaitingCash {
            // The requester has announced cash only for the lower bill.
            order.billing.payment = nil
            order.billing.bill.tip = 0
        }
        try take(event, by: manager)
        try await settleEnd()
    }

    private mutating func finish(with correction: BillCorrection, by manager: UserID) async throws {
        guard correction.minutes != nil else {
            throw DomainError.invalid("/minutes", "missing", "is required until the work has ended")
        }
        // Otherwise an untrusted seller could bill a request at the moment of accepting it.
        if order.arrivedAt == nil, now < order.arriveBy,
            order.isLimitedToEstimate(hasTrustedSeller: try await txn.hasTrustedSeller(order))
        {
            throw DomainError.invalid("/minutes", "invalid", "cannot be billed until the arrival is made or overdue")
        }
        try take(.finished, by: manager)
        order = try await applying(correction, by: manager)
        try await recordActivity(.orderFinished, amount: order.computedBill.total, by: manager)
        try await settleEnd()
    }

    private func applying(_ correction: BillCorrection, by manager: UserID) async throws -> Order {
        let maxMinutes = order.maxMinutes(at: now, hasTrustedSeller: try await txn.hasTrustedSeller(order))
        var corrected = try correction.applied(to: order, maxMinutes: maxMinutes)
        corrected.billing.correctedBy = manager
        return corrected
    }

    /// Reserves a raised bill's discount in the promo code's budget. The unused reservation was returned when the work
    /// ended, so the discount is limited to what other requests have left.
    private mutating func reserveHigherDiscount() async throws {
        guard let promo = order.billing.promo else { return }
        let discount = order.computedBill.discount
        let reserved = try await txn.raisePromo(promo, of: order.request.rawValue, to: discount)
        guard reserved < discount else { return }
        order.billing.promo = PromoTerms(code: promo.code, promo.reduction, maxDiscount: reserved)
    }
}

extension Order {
    /// Returns the most minutes that a manager can bill: those from the arrival to the end, by the cluster's clock.
    ///
    /// If the arrival is missing or in doubt, the time counts from ``acceptedAt``. The estimate is a further limit if
    /// ``isLimitedToEstimate(hasTrustedSeller:)``.
    package func maxMinutes(at now: Instant, hasTrustedSeller: Bool) -> Int {
        let arrival = doubtsArrival(hasTrustedSeller: hasTrustedSeller) ? nil : arrivedAt
        let elapsed = terms.prices.billedMinutes(from: arrival ?? acceptedAt, to: endedAt ?? now)
        guard isLimitedToEstimate(hasTrustedSeller: hasTrustedSeller) else { return elapsed }
        return min(elapsed, max(details.minutes ?? 0, terms.rules.minimumMinutes))
    }

    /// Returns whether a late or missing arrival may really have been in time, because the phone had no signal. Only
    /// the orders of a trusted seller (the site's own charity) and orders for callers get the benefit of that doubt.
    func doubtsArrival(hasTrustedSeller: Bool) -> Bool {
        !arrivedInTime && (hasTrustedSeller || details.isForCaller)
    }

    /// Returns whether at most the estimate can be billed: the requester's code has not proved the start of the work,
    /// the order is not for a caller, and the seller is not the site's own charity.
    package func isLimitedToEstimate(hasTrustedSeller: Bool) -> Bool {
        startedAt == nil && !details.isForCaller && !hasTrustedSeller
    }

    /// The bill that follows from the record of an order that has ended.
    var computedBill: OrderBill {
        var result = uncorrectedBill
        if let price = billing.correctedPrice {
            result = terms.prices.lowering(result, to: price, promo: isFeeDue ? nil : billing.promo)
        }
        result.tip = bill.tip
        return result
    }

    /// The bill for the order's minutes or its fee, without a corrected price and a tip.
    fileprivate var uncorrectedBill: OrderBill {
        if isFeeDue { return terms.prices.feeBill }
        return minutes.map { terms.prices.bill(minutes: $0, promo: billing.promo) } ?? OrderBill(terms.currency)
    }
}
