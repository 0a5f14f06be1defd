import DomainAccounts
package import DomainCore
import KVStore

/// Orders that end while Gala cannot know how long the work took, because a step was late or missing, or
/// because their associate was replaced.
///
/// A closed or cancelled order can never be billed. Such an order therefore stays `unpaid` with a total of 0, until a
/// manager states the minutes or waives it.
///
/// Only an order that was ongoing at level 8 or above (``endsOnlyByHand``) can wait in this way. A *trusted seller* is
/// the site's own charity.
///
/// Closing such an order and reopening it later would withdraw a final status that webhooks have already published.
extension Order {
    /// Whether the order waits for a manager to state its minutes. Nobody can pay it, and it is not a debt of its
    /// requester.
    package var awaitsMinutes: Bool { endsOnlyByHand && status == .unpaid && closedAt == nil && bill.total == 0 }

    fileprivate func hasOverdueStep(at now: Instant, hasTrustedSeller: Bool) -> Bool {
        guard let startBy else { return now > arriveBy && doubtsArrival(hasTrustedSeller: hasTrustedSeller) }
        guard let startedAt else { return now >= startBy }
        return startedAt >= startBy || doubtsArrival(hasTrustedSeller: hasTrustedSeller)
    }
}

extension RecordView {
    /// Returns whether an overdue step of an order may hide work whose price is higher than `gross`.
    package func mayHideWork(_ order: Order, worthMoreThan gross: Int64, at now: Instant) async throws -> Bool {
        // The first test avoids a read for orders whose steps all came in time.
        guard order.hasOverdueStep(at: now, hasTrustedSeller: true) else { return false }
        let isTrusted = try await hasTrustedSeller(order)
        let maxMinutes = order.maxMinutes(at: now, hasTrustedSeller: isTrusted)
        return order.hasOverdueStep(at: now, hasTrustedSeller: isTrusted)
            && order.terms.prices.bill(minutes: maxMinutes).gross > gross
    }
}

extension OrderEditor {
    /// Ends an order whose work has not started, if an overdue step may hide work that is worth more than the fee.
    ///
    /// - Parameter fee: The cancellation fee that is due if no work was done. A manager can bill it instead of minutes.
    /// - Returns: Whether the order has ended. Its request must then be cancelled separately.
    mutating func interrupt(fee: OrderBill?, by actor: UserID?) async throws -> Bool {
        guard order.endsOnlyByHand, order.needsCode,
            try await txn.mayHideWork(order, worthMoreThan: fee?.gross ?? 0, at: now)
        else { return false }
        try take(.interrupted, by: actor)
        order.isFeeDue = fee != nil
        order.billing.correctedPrice = 0
        order.billing.bill = order.computedBill
        return true
    }

    /// Returns whether an order that has ended with nothing to pay must wait for a manager instead of closing.
    func mustAwaitMinutes() async throws -> Bool {
        guard order.awaitsMinutes, order.billing.correctedBy == nil, order.unansweredDoor == nil else { return false }
        return try await txn.mayHideWork(order, worthMoreThan: order.bill.gross, at: now)
    }
}
