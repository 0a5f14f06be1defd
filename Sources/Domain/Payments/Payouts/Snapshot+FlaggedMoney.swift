import DomainCore
import KVStore

extension Snapshot {
    /// Returns the part of an event's balance that must not be refunded to a card.
    ///
    /// *Flagged* money is wallet money that no card money backs: a card payment that was taken back, or a refund that
    /// overdrew an event. See ``RefundTrace``. Once a card's money has been paid out, refunding that card with flagged
    /// money is a payout without a review. The result is therefore 0 for an event without an open or paid payout.
    /// If the trace is incomplete, any of the event's money may be flagged, so the result exceeds every balance.
    func flaggedMoney(
        of event: EventID,
        maxTracedPages: Int = RefundTrace.maxPages
    ) async throws(TransactionError) -> Int64 {
        let paidOut = try await counters(Fund.allCases.map { EventFunds.spent(.paidOut, from: $0, of: event) })
        guard paidOut.contains(where: { $0 > 0 }) else { return 0 }
        let origins = try await eventShortfalls().filter(\.exceedsFees).map(\.event)
        let trace = try await RefundTrace(from: origins, in: self, maxPages: maxTracedPages)
        guard trace.isComplete else { return .max }
        let kept = trace.amount(keptBy: event)
        guard kept > 0 else { return 0 }
        // Payouts with an override count as having released flagged money first.
        let released = try await allRecords(Payout.self, under: PayoutKeys.payouts(of: event)).map(\.record)
            .filter { $0.status == .paid && $0.hasAcceptedFlaggedMoney }
        return max(0, released.reduce(kept) { $0 - $1.money.amount })
    }
}
