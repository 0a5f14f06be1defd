import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// `/o/{slug}`: an organization's causes and events, and its legal texts. The id works in place of the slug, and the
/// logo and the pictures accept only the id.
///
/// The legal pages of the site itself are those of its owner.
struct PublicOrganizationPages: PlatformPageGroup {
    private let platform: Platform
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/o/{slug}", show: show),
            PageRoute("/o/{slug}/logo", show: showLogo),
            PageRoute("/o/{slug}/pictures/{name}", show: showPicture).inEnglish,
            PageRoute("/contact", show: showContact),
        ] + texts(under: "/o/{slug}") { try await identity($0) } + texts(under: "") { _ in try await siteOwner() }
    }

    private func texts(
        under root: String,
        of owner: @escaping @Sendable (PageCall) async throws -> OrganizationIdentity
    ) -> [PageRoute] {
        [
            PageRoute(root + "/privacy") { try await showText(\.privacyNotice, tr("Privacy notice"), of: owner($0)) },
            PageRoute(root + "/terms") { try await showText(\.terms, tr("Terms"), of: owner($0)) },
            PageRoute(root + "/refunds") { try await showText(\.refundPolicy, tr("Refund policy"), of: owner($0)) },
        ]
    }

    private func siteOwner() async throws -> OrganizationIdentity {
        guard let owner = try await platform.services.database.snapshot().site().owner else { throw Problem.notFound() }
        return owner
    }

    private func identity(_ call: PageCall) async throws -> OrganizationIdentity {
        guard let identity = try await platform.profiles.find(call.part("slug")) else { throw Problem.notFound() }
        try await platform.profiles.requireVisible(identity.id, to: try? call.actor())
        PageScope.update { $0.host = OrganizerByline(identity) }
        return identity
    }

    private struct View: Sendable {
        let organization: OrganizerByline
        /// Nil until the organization has saved a start page.
        let welcome: StartPageView?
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
        let start = try await platform.services.database.snapshot().startPage(of: identity.id)
        let view = View(
            organization: OrganizerByline(identity),
            welcome: start == StartPage() ? nil : try await StartPageView(start, of: identity, platform.events),
            lines: identity.lines(in: PageLanguage.current),
            contact: contact,
            mailto: contact.map(Self.mailto),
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

    private static func mailto(_ address: String) -> String { URLText.encoded(address).replacing("%40", with: "@") }

    private struct Contact: Sendable {
        let lines: [String]
        let email: String?
        let mailto: String?
    }

    @Sendable private func showContact(_ call: PageCall) async throws -> PageReply {
        let identity = try await siteOwner()
        let email = identity.profile.contactEmail
        return .page(
            "contact",
            Contact(lines: identity.lines(in: PageLanguage.current), email: email, mailto: email.map(Self.mailto)),
            title: tr("Contact")
        )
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
        of owner: OrganizationIdentity
    ) async throws -> PageReply {
        let details = try await platform.profiles.details(of: owner.id)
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

    /// The URL changes with the picture, but shared caches must drop the pictures of an organization that an admin has
    /// hidden.
    @Sendable private func showPicture(_ call: PageCall) async throws -> PageReply {
        let name = call.part("name")
        try await platform.profiles.requireVisible(call.id("slug"), to: nil)
        let content = ByteBuffer(bytes: try await platform.profiles.startPageFile(name, of: call.id("slug")))
        let headers: HTTPFields = [
            .contentType: name.hasSuffix(".png") ? "image/png" : "image/jpeg", .noSniff: "nosniff",
            .cacheControl: "public, max-age=86400",
        ]
        return .other(Response(status: .ok, headers: headers, body: try .counted(content, against: budget)))
    }

    @Sendable private func showLogo(_ call: PageCall) async throws -> PageReply {
        try await platform.profiles.requireVisible(call.id("slug"), to: nil)
        let png = try await platform.profiles.logo(of: call.id("slug"), version: call.query["v"].flatMap { UInt64($0) })
        let caching = call.query["v"] == nil ? "no-cache" : "public, max-age=31536000, immutable"
        return .other(try Response(logo: png, cacheControl: caching, budget))
    }
}
