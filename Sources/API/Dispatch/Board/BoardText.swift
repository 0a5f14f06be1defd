import APIPageFramework
import APISiteServices
import DomainDispatch
import KVStore

/// Describes requests and orders to their managers.
struct BoardText: Sendable {
    let now: Instant
    private let names: [UserID: String]

    /// Reads the names of the requests' clients and chosen helpers. These helpers have all accepted their engagement
    /// with the organization, so its managers may see their names.
    init(for requests: [DispatchRequest], _ platform: Platform) async throws {
        let ids = requests.flatMap { [$0.requester, $0.assignment?.associate, $0.droppedBy].compactMap(\.self) }
        let users = try await platform.services.database.snapshot().disclose(ids.map(NamedUser.acting))
        names = Dictionary(users.map { ($0.id, $0.label) }) { first, _ in first }
        now = platform.services.now
    }

    func client(of request: DispatchRequest) -> String {
        request.details.isForCaller ? request.details.callerName ?? "A caller" : names[request.requester] ?? ""
    }

    /// Returns a phrase about the helper whom a manager has chosen, even if that helper has dropped out. Nil if there
    /// is none.
    func chosenHelper(of request: DispatchRequest) -> String? {
        guard let assignment = request.assignment, let name = names[assignment.associate] else {
            return request.droppedBy.flatMap { names[$0] }.map { "\($0) will not come" }
        }
        return assignment.isAccepted ? "\(name) has accepted" : "\(name) has not answered yet"
    }

    func state(of request: DispatchRequest) -> (text: String, tone: String) {
        if let concern = request.concern(at: now) { return Self.label(of: concern) }
        if let assignment = request.assignment {
            return assignment.isAccepted ? ("Assigned", "good") : ("Offered", "wait")
        }
        return switch request.status {
        case .scheduled: ("Not assigned", "")
        case .searching: ("Searching", "wait")
        case .matched: ("Helper found", "good")
        case .noAssociate: Self.label(of: .unserved)
        case .cancelled: ("Cancelled", "")
        }
    }

    func row(_ request: DispatchRequest) -> DispatchRow {
        let state = state(of: request)
        let people = [client(of: request), chosenHelper(of: request)]
        return DispatchRow(
            href: request.deskPage,
            leadingTime: Moment(request.neededAt, now: now),
            name: people.compactMap(\.self).joined(separator: ", "),
            detail: Self.work(under: request.terms),
            state: state.text,
            tone: state.tone
        )
    }

    func row(_ item: DispatchBoard.Item) -> DispatchRow {
        switch item.subject {
        case .request(let request): return row(request)
        case .order(let view):
            var row = Self.leading(DispatchRow(view, now: now), with: view, now: now)
            if let label = item.concern.map(Self.label) {
                row.state = label.text
                row.tone = label.tone
            }
            return row
        }
    }

    /// Returns the rows of orders that may be closed.
    static func rows(of views: [OrderView], now: Instant, _ platform: Platform) async throws -> [DispatchRow] {
        zip(try await DispatchRow.rows(of: views, now: now, platform), views).map { leading($0, with: $1, now: now) }
    }

    /// Most rows of a board have the same service, so they lead with the time, the client and the helper.
    private static func leading(_ row: DispatchRow, with view: OrderView, now: Instant) -> DispatchRow {
        DispatchRow(
            href: row.href,
            leadingTime: Moment(view.order.scheduledAt, now: now),
            name: "\(view.requester.name), with \(view.associate.name)",
            detail: work(under: view.order.terms),
            amount: row.amount,
            state: row.state,
            tone: row.tone
        )
    }

    private static func work(under terms: RequestTerms) -> String { "\(terms.serviceName) in \(terms.zone)" }

    private static func label(of concern: DispatchBoard.Concern) -> (text: String, tone: String) {
        switch concern {
        case .unansweredDoor: ("Nobody answered", "bad")
        case .notStarted: ("Not started", "bad")
        case .awaitsMinutes: ("Length unknown", "bad")
        case .awaitsStart: ("Ready to start", "warn")
        case .late: ("Helper is late", "bad")
        case .associateBusy: ("Helper still busy", "warn")
        case .unanswered: ("No helper yet", "warn")
        case .dropped: ("Needs a helper", "warn")
        case .unserved: ("No helper found", "bad")
        case .overrun: ("Running long", "warn")
        case .cashDisputed: ("Cash disputed", "bad")
        case .overdue: ("Payment overdue", "warn")
        }
    }

    static func availability(of associate: EngagedAssociate, isWorking: Bool) -> (text: String, tone: String) {
        if isWorking { return ("On an order", "wait") }
        guard associate.isOnline else { return ("Offline", "") }
        return associate.isReachable ? ("Online", "good") : ("No position", "warn")
    }
}

extension DispatchRequest {
    /// The path of the managers' page.
    var deskPage: String { id.deskPage(in: terms.organization) }
}

extension DispatchRequestID {
    func deskPage(in organization: OrganizationID) -> String {
        "\(DispatchDesk.List.requests.path(organization))/\(self)"
    }
}
