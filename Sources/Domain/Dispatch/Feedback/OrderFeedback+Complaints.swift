import DomainCore
import KVStore

/// A *complaint* is a rating of 1 or 2. The rated party cannot read it, so that its author need not fear revenge. A
/// rated party who also manages the organization is the exception.
extension OrderFeedback {
    private static let complaints = 1...2

    var isComplaint: Bool { rating.map(Self.complaints.contains) ?? false }
}

extension Snapshot {
    /// Returns whether a party may read feedback on their order. They never read the other party's complaint, and any
    /// other rating only once they can no longer answer it with their own.
    func shows(_ feedback: OrderFeedback, on order: Order, to party: Order.Role) async throws -> Bool {
        guard let author = feedback.role, author != party else { return true }
        if feedback.isComplaint { return false }
        if let end = order.feedbackUntil, timestamp.instant > end { return true }
        return try await get(OrderFeedback.key(of: order.id, by: party).bytes) != nil
    }
}

extension Transaction {
    /// Notifies the managers, and keeps later searches from matching the two parties, whichever of them complained and
    /// at every organization. A requester's list keeps the latest 100 such associates.
    func fileComplaint(_ feedback: OrderFeedback, on order: Order) async throws {
        var event = DispatchEvent(.complaint, order, by: feedback.author)
        event.sequence = try await startTimestamp().rawValue
        try announce(event, due: feedback.createdAt)
        var ratings = try await dispatchRating(of: order.requester, as: .requester)
        ratings.avoid(order.associate)
        put(ratings, at: DispatchRating.key(of: order.requester, as: .requester))
    }

    /// Returns the associates whom a requester's searches skip.
    func avoidedAssociates(of requester: UserID) async throws -> [UserID] {
        try await dispatchRating(of: requester, as: .requester).avoided
    }
}
