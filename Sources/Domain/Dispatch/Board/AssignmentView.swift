package import DomainCore
package import DomainPositions
import KVStore

/// An assignment as its associate sees it. Only its order reveals the client and their note.
package struct AssignmentView: Hashable, Sendable {
    package let request: DispatchRequestID
    package let terms: RequestTerms
    package let startsAt: Instant?
    package let minutes: Int?
    package let estimate: OrderBill
    /// Nil once the assignment is accepted.
    package let answerBy: Instant?
    /// Like ``address``, it is set from the acceptance until the order begins, so that the associate can plan the trip.
    package let place: GeoPoint?
    package let address: String?
    package let order: OrderID?

    init(_ request: DispatchRequest) {
        let isAccepted = request.assignment?.isAccepted == true
        self.request = request.id
        terms = request.terms
        startsAt = request.details.startsAt
        minutes = request.details.minutes
        estimate = request.estimate
        answerBy = isAccepted ? nil : request.assignment?.answerBy
        place = isAccepted ? request.details.place : nil
        address = isAccepted ? request.details.address : nil
        order = request.order
    }

    package var isAccepted: Bool { answerBy == nil }
}

extension Snapshot {
    /// Returns the requests that are assigned to an associate, earliest first.
    func assignedRequests(of associate: Associate) async throws -> [DispatchRequest] {
        if associate.assignments.isEmpty { return [] }
        let found: [Stored<DispatchRequest>] = try await records(at: associate.assignments.map(MatchingKeys.request))
        return found.map(\.record).sorted { ($0.neededAt, $0.id) < ($1.neededAt, $1.id) }
    }
}
