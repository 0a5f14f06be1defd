package import DomainCore
import KVStore

/// Reads what managers need in order to dispatch.
///
/// The board's feed reads again at a fixed interval, because lateness and positions change without a commit.
package struct DispatchBoards: Sendable {
    /// The limit for each of: open requests, unserved requests, ongoing orders, unfinished orders and unanswered
    /// doors.
    private static let maxItems = 200

    private let context: DispatchContext

    init(_ context: DispatchContext) { self.context = context }

    /// - Throws: `not-found` unless the user manages the organization, or a store error.
    package func board(of organization: OrganizationID, for manager: UserID) async throws -> DispatchBoard {
        let snapshot = try await context.services.database.snapshot()
        try await context.services.requireManager(manager, of: organization, snapshot)
        let requests = try await unmatchedRequests(to: organization, snapshot)
        let orders = try await unfinishedOrders(of: organization, snapshot)
        let doorList = OrderKeys.index(.unansweredDoors, of: .organization(organization))
        let doors = try await first(Order.lists, doorList, snapshot)
        let others = orders.items.filter { $0.unansweredDoor != .unseen }
        return DispatchBoard(
            requests.items.map { DispatchRequestView($0, for: manager).request },
            try await snapshot.orderViews(of: doors.items + others) { _ in .manager },
            isComplete: requests.isComplete && orders.isComplete && doors.isComplete,
            at: snapshot.timestamp.instant
        )
    }

    /// Returns once an organization has a new request, or one of its orders has begun or finished, or after `wait`. It
    /// checks no access.
    package func waitForChange(in organization: OrganizationID, wait: Duration) async throws {
        let database = context.services.database
        let lists = [MatchingKeys.requests(to: organization), OrderKeys.index(.open, of: .organization(organization))]
        _ = try await database.changes(
            in: lists.map(\.range),
            after: database.snapshot().timestamp,
            limit: 1,
            wait: wait
        )
    }

    private func unmatchedRequests(
        to organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> (items: [DispatchRequest], isComplete: Bool) {
        let now = snapshot.timestamp.instant
        let open = try await first(DispatchRequest.unmatched, MatchingKeys.openRequests(to: organization), snapshot)
        let oldest = now.advanced(by: .zero - MatchingLimits.reopeningTime)
        let unserved = try await first(
            DispatchRequest.unmatched,
            MatchingKeys.unservedRequests(to: organization),
            after: withUnsafeBytes(of: oldest.milliseconds.bigEndian) { Array($0) },
            snapshot
        )
        return (open.items + unserved.items.filter { $0.isAssignable(at: now) }, open.isComplete && unserved.isComplete)
    }

    private func unfinishedOrders(
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> (items: [Order], isComplete: Bool) {
        let owner = OrderKeys.Owner.organization(organization)
        let open = try await first(Order.lists, OrderKeys.index(.open, of: owner), snapshot)
        if open.isComplete { return open }
        // Newer unpaid bills must not displace work that is going on.
        let ongoing = try await first(Order.lists, OrderKeys.index(.list(.ongoing), of: owner), snapshot)
        return (ongoing.items + open.items.filter { $0.endedAt != nil }, false)
    }

    private func first<R>(
        _ index: TableIndex<R>,
        _ prefix: DomainKey,
        after start: [UInt8]? = nil,
        _ snapshot: Snapshot
    ) async throws -> (items: [R], isComplete: Bool) {
        var items = [R]()
        var cursor = start
        repeat {
            let request = PageRequest(limit: Self.maxItems - items.count, after: cursor)
            let page = try await snapshot.page(index, under: prefix, request)
            items += page.items.map(\.record)
            cursor = page.next
        } while cursor != nil && items.count < Self.maxItems
        return (items, cursor == nil)
    }

    // MARK: Choosing an associate

    package struct Candidate: Sendable {
        package let associate: EngagedAssociate
        package let obstacle: AssignmentObstacle?
        /// Whether the associate is on an order of this organization.
        package let isWorking: Bool
        /// The start of another assignment of this organization that would overlap.
        package let overlap: Instant?
        /// Whether a complaint keeps the automatic search from matching the associate with this requester.
        package let isAvoided: Bool
    }

    /// Returns how each associate suits a request. Checks no access: both must have been read as a manager.
    package func candidates(_ associates: [EngagedAssociate], for request: DispatchRequest) async throws -> [Candidate]
    {
        let snapshot = try await context.services.database.snapshot()
        let remembering = snapshot.remembering()
        let organization = request.terms.organization
        let avoided = try await snapshot.dispatchRating(of: request.requester, as: .requester).avoided
        let now = snapshot.timestamp.instant
        let period = WorkPeriod(of: request, at: now)
        var candidates: [Candidate] = []
        for engaged in associates {
            guard let associate = try await remembering.associate(engaged.engagement.user)?.record else { continue }
            var isWorking = false
            if let id = associate.order {
                isWorking = try await snapshot.order(id)?.record.organization == organization
            }
            let overlapping = try await snapshot.assignedRequests(of: associate).first {
                $0.id != request.id && $0.terms.organization == organization && period.overlaps($0, at: now)
            }
            let obstacle = try await remembering.obstacle(toAssigning: request, to: associate.user, context)
            candidates.append(
                Candidate(
                    associate: engaged,
                    obstacle: obstacle,
                    isWorking: isWorking,
                    overlap: overlapping?.neededAt,
                    isAvoided: avoided.contains(associate.user)
                )
            )
        }
        return candidates
    }
}
