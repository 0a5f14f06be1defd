import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import Hummingbird
import KVStore

/// Lists, creates and changes an organization's services.
struct ServicePages: DispatchPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        let path = DispatchDesk.List.services.pattern
        return [
            PageRoute("/dispatch/{organization}", for: .users, show: showDesk),
            PageRoute(path, for: .users, show: showAll),
            PageRoute(path + "/new", for: .users, performing: [.createService], show: showNew, send: create),
            PageRoute(
                path + "/{service}",
                for: .users,
                performing: [.patch("/v1/organizations/{id}/services/{service}")],
                show: showEditor,
                send: change
            ),
        ]
    }

    @Sendable private func showDesk(_ call: PageCall) async throws -> PageReply {
        .redirect(try await DispatchDesk(.board, call, platform).path)
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.services, call, platform)
        let page = try await platform.dispatchServices.list(of: desk.organization, call.page(limit: 50))
        let rows = page.items.map(\.record).map { service in
            let zones = CountText.of(Int64(service.details.zones.count), "zone")
            let detail = "\(DispatchText.price(service.details.terms)), \(zones)"
            return DispatchRow(
                href: "\(desk.path)/\(service.id)",
                name: service.details.name,
                detail: detail,
                state: service.isHidden ? "Hidden by an admin" : service.details.isPaused ? "Paused" : nil,
                tone: service.isHidden ? "bad" : "warn"
            )
        }
        let mayCreate = try await database.snapshot().mayCreateServices(desk.organization)
        return DispatchListView(
            desk: desk,
            heading: "Services",
            rows: rows,
            none: mayCreate
                ? "There are no services yet. A service defines what helpers do, where, and at what price."
                : "Only the charity that owns this site can create services.",
            more: call.next(page),
            action: mayCreate ? .init(desk.path + "/new", "New service") : nil
        ).reply
    }

    private struct Editor: Sendable {
        let heading: String
        let isSaved: Bool
        let commission: String
        let ownsSite: Bool
        let editor: ServiceForm.View
    }

    private var commission: String {
        DispatchText.percent(basisPoints: platform.registry[ClusterSettings.self][.dispatchCommission])
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.services, call, platform)
        try await database.snapshot().requireMayCreateServices(desk.organization)
        var form = call.form
        ServiceForm.suggest(nil, in: &form, for: call.form)
        let view = Editor(
            heading: "New service",
            isSaved: false,
            commission: commission,
            ownsSite: try await database.snapshot().siteCharity() == desk.organization,
            editor: .init(form, zones: [], sent: call.form)
        )
        return .page("dispatch-service", view, title: view.heading, form: form)
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.services, call, platform)
        let user = try call.user()
        let details = try call.read { ServiceForm.read(&$0, known: []) }
        return try await call.submit(Endpoint.createService.with(desk.organization)) { key in
            try await platform.dispatchServices.create(
                details,
                in: desk.organization,
                by: user,
                once: key,
                answer: DispatchServiceSchemas.created
            )
        } then: { _ in
            desk.path
        }
    }

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.services, call, platform)
        let stored = try await platform.dispatchServices.service(call.id("service"), in: desk.organization)
        let details = stored.record.details
        let form = call.form.editing(version: stored.version) { ServiceForm.suggest(details, in: &$0, for: call.form) }
        let view = Editor(
            heading: details.name,
            isSaved: true,
            commission: commission,
            ownsSite: try await database.snapshot().siteCharity() == desk.organization,
            editor: .init(form, zones: details.zones, sent: call.form)
        )
        return .page("dispatch-service", view, title: "Edit " + details.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let desk = try await DispatchDesk(.services, call, platform)
        let user = try call.user()
        let id: DispatchServiceID = try call.id("service")
        let services: DispatchServices = platform.dispatchServices
        try await call.savingChanges {
            let stored = try await services.service(id, in: desk.organization)
            let known = stored.record.details
            let fill = { (form: inout Form) in ServiceForm.suggest(known, in: &form, for: call.form) }
            let details = try call.read(over: known, merging: fill) { form in
                var details = ServiceForm.read(&form, known: known.zones)
                // The editor has no field for pausing, which is done on the board.
                details.isPaused = known.isPaused
                return details
            }
            guard details != known else { return }
            try await call.repeating {
                _ = try await services.change(id, in: desk.organization, seen: stored.version, by: user) {
                    $0 = details
                }
            }
        }
        return .redirect(desk.path)
    }
}
