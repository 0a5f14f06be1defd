internal import APIKit
internal import APIRoutes
internal import Domain
internal import HTTPTypes
internal import Hummingbird
internal import KVStore

/// `/o/{slug}`: an organization's causes and events, and its legal texts. The id works in place of the slug.
struct PublicOrganizationPages: PageGroup {
    private let platform: Platform
    private let budget: MemoryBudget

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/o/{slug}", show: show),
            PageRoute("/o/{slug}/privacy") { try await showText(\.privacyNotice, tr("Privacy notice"), $0) },
            PageRoute("/o/{slug}/terms") { try await showText(\.terms, tr("Terms"), $0) },
            PageRoute("/o/{slug}/logo", show: showLogo),
        ]
    }

    private func identity(_ call: PageCall) async throws -> OrganizationIdentity {
        guard let identity = try await platform.profiles.find(call.part("slug")) else { throw Problem.notFound() }
        try await platform.profiles.requireVisible(identity.id, to: try? call.actor())
        return identity
    }

    private struct View: Sendable {
        let organization: OrganizerByline
        let lines: [String]
        let contact: String?
        let mailto: String?
        let causes: [CauseCard]
        let events: [AgendaRow]
        let isEmpty: Bool
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let identity = try await identity(call)
        if identity.path != "/o/" + call.part("slug") { return .redirect(identity.path) }
        var filter = Events.Filter()
        filter.organizations = [identity.id]
        filter.status = .open
        let now = platform.services.now
        let page = try await call.page(
            limit: 60,
            of: { try await platform.events.list($0, filter).map(\.record) },
            sorted: { Self.comingFirst($0, now) }
        )
        let events = page.items
        let causes = events.filter { $0.details.starts == nil }
        let totals = try await platform.causes.totals(of: causes.map(\.id))
        let contact = identity.profile.contactEmail
        let view = View(
            organization: OrganizerByline(identity),
            lines: identity.lines,
            contact: contact,
            mailto: contact.map { URLText.encoded($0).replacing("%40", with: "@") },
            causes: causes.map { CauseCard($0, totals[$0.id]) },
            events: events.compactMap { event in event.details.starts.map { AgendaRow(event, $0, now: now) } },
            isEmpty: events.isEmpty && page.next == nil,
            more: call.next(page)
        )
        let about = tr("The causes and events of \(identity.name).")
        return .page("organization-public", view, title: identity.name, about: about)
    }

    /// Returns coming events by date, then causes, and then events that are over, latest first.
    private static func comingFirst(_ events: [Event], _ now: Instant) -> [Event] {
        func order(_ event: Event) -> (Instant, EventID) { (event.details.starts ?? .latest, event.id) }
        let dated = events.filter { $0.details.starts != nil }.sorted { order($0) < order($1) }
        let coming = dated.filter { !$0.details.isOver(at: now) }
        let over = dated.filter { $0.details.isOver(at: now) }
        let causes = events.filter { $0.details.starts == nil }
        return coming + causes + over.reversed()
    }

    private struct Text: Sendable {
        let organization: OrganizerByline
        let headline: String
        /// Set if the text is only a URL. It is shown as a link, so that this site redirects nowhere.
        let link: String?
        let paragraphs: [String]
    }

    private func showText(
        _ part: KeyPath<OrganizationTexts, String?>,
        _ headline: String,
        _ call: PageCall
    ) async throws -> PageReply {
        let details = try await platform.profiles.details(of: identity(call).id)
        guard let text = details.texts[keyPath: part] else { throw Problem.notFound() }
        let isLink = (text.hasPrefix("https://") || text.hasPrefix("http://")) && !text.contains(where: \.isWhitespace)
        let view = Text(
            organization: OrganizerByline(details.identity),
            headline: headline,
            link: isLink ? text : nil,
            paragraphs: isLink ? [] : text.paragraphs
        )
        return .page("organization-text", view, title: "\(headline) · \(details.identity.name)")
    }

    @Sendable private func showLogo(_ call: PageCall) async throws -> PageReply {
        try await platform.profiles.requireVisible(call.id("slug"), to: nil)
        let png = try await platform.profiles.logo(of: call.id("slug"))
        let caching = call.query["v"] == nil ? "no-cache" : "public, max-age=31536000, immutable"
        return .other(try Response(logo: png, cacheControl: caching, budget))
    }
}
