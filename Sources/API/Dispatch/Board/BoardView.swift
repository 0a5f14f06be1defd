import APIPageFramework
import APISiteServices
import DomainDispatch
import KVStore

/// The live parts of the board, for the templates `dispatch-board-work` and `dispatch-board-team`.
struct BoardView: Sendable {
    struct Section: Sendable {
        let key: String
        let title: String
        let rows: [DispatchRow]
    }

    private static let finishedOrders = 10

    /// Whether nothing needs a manager's attention.
    let isCalm: Bool
    /// False if the organization has more requests or orders than the board reads.
    let isComplete: Bool
    /// The sections that have rows.
    let sections: [Section]
    let helpers: [DispatchRow]
    let allHelpers: String

    /// - Throws: `not-found` unless the actor manages the organization.
    init(of organization: OrganizationID, for actor: Actor, _ platform: Platform) async throws {
        let board = try await platform.dispatchBoards.board(of: organization, for: actor.user)
        var requests: [DispatchRequest] = []
        var working: Set<UserID> = []
        for item in board.items {
            switch item.subject {
            case .request(let request): requests.append(request)
            case .order(let view): if view.order.releasedAt == nil { working.insert(view.order.associate) }
            }
        }
        let text = try await BoardText(for: requests, platform)
        let urgent = board.items.filter { $0.concern != nil }
        let others = board.items.filter { $0.concern == nil }
        let recent = try await platform.orders.list(
            .completed,
            in: organization,
            for: actor,
            PageRequest(limit: Self.finishedOrders)
        )
        let ended = recent.items.filter(\.order.status.isFinal)
        let finished = try await BoardText.rows(of: ended, now: text.now, platform)
        isCalm = urgent.isEmpty
        isComplete = board.isComplete
        sections = [
            Section(key: "attention", title: "Needs attention", rows: urgent.map(text.row)),
            Section(key: "running", title: "In progress", rows: others.filter { !$0.isBooking }.map(text.row)),
            Section(key: "booked", title: "Booked", rows: others.filter(\.isBooking).map(text.row)),
            Section(key: "finished", title: "Recently finished", rows: finished),
        ].filter { !$0.rows.isEmpty }
        helpers = try await Self.helpers(of: organization, working: working, for: actor.user, platform)
        allHelpers = DispatchDesk.List.helpers.path(organization)
    }

    /// Returns the helpers who are online or at work, by name.
    private static func helpers(
        of organization: OrganizationID,
        working: Set<UserID>,
        for manager: UserID,
        _ platform: Platform
    ) async throws -> [DispatchRow] {
        let active = try await ListCursor { try await platform.associates.list(of: organization, for: manager, $0) }
            .collect { $0.isOnline || working.contains($0.engagement.user) }
        let users = try await platform.services.database.snapshot().disclose(active.map(\.engagement.namedUser))
        return zip(active, users).map { associate, user in
            let (state, tone) = BoardText.availability(of: associate, isWorking: working.contains(user.id))
            let page = "\(DispatchDesk.List.helpers.path(organization))/\(user.id)"
            return DispatchRow(href: page, name: user.label, state: state, tone: tone)
        }
        .sorted { $0.name.searchable < $1.name.searchable }
    }
}
