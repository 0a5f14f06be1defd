import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which a donor reads and cancels their Gift Aid declarations. A cancellation applies from today, and also
/// ends their other declarations to that charity: see ``OwnDeclarations/cancel(_:)``.
struct OwnDeclarationPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    private static let path = "/me/gift-aid"

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                guests: .address,
                performing: [.post("/v1/users/me/gift-aid-declarations/{declaration}/cancel")],
                show: show,
                send: cancel
            )
        ]
    }

    private struct View: Sendable {
        let rows: [DeclarationView]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let own = OwnDeclarations(of: try call.user(), platform.services)
        let page = try await own.page(call.page(limit: GiftAidVisit.pageSize))
        let charities = try await platform.services.database.snapshot().identities(of: page.items.map(\.organization))
        let rows = page.items.map { found in
            let zone = NamedTimeZone(storedOrUTC: charities[found.organization]?.profile.timeZone)
            return DeclarationView(found, today: zone.date(at: platform.services.now))
        }
        let view = View(rows: rows, more: call.next(page))
        return .page("my-gift-aid", view, title: tr("Your Gift Aid declarations"))
    }

    @Sendable private func cancel(_ call: PageCall) async throws -> PageReply {
        guard let id = call.form.text("cancel").flatMap({ GiftAidDeclarationID($0) }) else { throw Problem.notFound() }
        try await call.repeating { _ = try await OwnDeclarations(of: call.user(), platform.services).cancel(id) }
        return .redirect(Self.path)
    }
}
