import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// The organization in the path of a dispatch page for managers. Creating a desk checks the caller's role.
struct DispatchDesk: Sendable {
    enum List: String, CaseIterable {
        case board, services, helpers, requests, orders, invoices

        /// The router's path pattern.
        var pattern: String { "/dispatch/{organization}/\(rawValue)" }

        func path(_ organization: OrganizationID) -> String { "/dispatch/\(organization)/\(rawValue)" }
    }

    let organization: OrganizationID
    let name: String
    /// The year in which the organization was created, where the list of invoices begins its filters.
    let firstYear: Int
    let path: String

    /// - Throws: 404 unless the caller manages the organization in the path.
    init(_ list: List, _ call: PageCall, _ platform: Platform) async throws {
        let id: OrganizationID = try call.id("organization")
        let actor: Actor = try call.actor()
        let organizations = Organizations(platform.services)
        let role = try await organizations.role(of: actor.user, in: id, platform.services.database.snapshot())
        guard let role, role >= .manager else { throw Problem.notFound() }
        organization = id
        let record: Organization?
        do {
            record = try await organizations.organization(id, actor).record
        } catch let error as DomainError where error.code == DomainError.notFound.code && id == .personal(actor.user) {
            // An operator's account has no user record.
            record = nil
        }
        name = record?.name ?? "Personal"
        firstYear = TimeText.parts(record?.createdAt ?? platform.services.now).date.year
        path = list.path(id)
    }

    /// Returns the request in the path.
    ///
    /// - Throws: 404 unless it belongs to the organization in the path, and the caller manages that.
    static func request(_ call: PageCall, _ platform: Platform) async throws -> DispatchRequest {
        let desk = try await DispatchDesk(.requests, call, platform)
        let request = try await platform.dispatchRequests.request(call.id("request"), for: call.user()).request
        guard request.terms.organization == desk.organization else { throw Problem.notFound() }
        return request
    }

    /// Returns the services that no admin has hidden, oldest first.
    func visibleServices(_ platform: Platform) async throws -> [DispatchService] {
        try await ListCursor { try await platform.dispatchServices.list(of: organization, $0) }
            .collect().map(\.record).filter { !$0.isHidden }
    }
}

/// A manager's list of services, requests, orders or invoices, for the template `dispatch-list`.
struct DispatchListView: Sendable {
    let desk: DispatchDesk
    let heading: String
    var filters: [MenuLink] = []
    let rows: [DispatchRow]
    /// Shown if there are no rows.
    let none: String
    let more: String?
    var action: ResultView.Link?

    var reply: PageReply { .page("dispatch-list", self, title: "\(heading) of \(desk.name)") }
}
