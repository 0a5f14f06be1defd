import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// The pages and files for sharing a cause: its short URL, its picture, its QR code, the box for other sites, and the
/// screen for a projector.
struct SharedCausePages: PlatformPageGroup {
    private let platform: Platform
    private let states: CauseStates
    private let feed: CauseFeed
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        states = services.causeStates(platform)
        feed = CauseFeed(platform, states, isScreen: true)
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/c/{slug}") { call in .redirect(try await named(call).pagePath + Self.query(call)) },
            PageRoute("/c/{slug}/give") { call in .redirect("/causes/\(try await named(call).id)" + Self.query(call)) },
            PageRoute("/causes/{event}/pictures/{name}", show: showPicture).inEnglish,
            PageRoute("/causes/{event}/qr.svg", show: showCode),
            PageRoute("/embed/causes/{event}", show: showBox),
            PageRoute("/causes/{event}/screen", show: showScreen),
            PageRoute("/causes/{event}/screen/live") { call in
                .feed(try await feed.follow(call.id("event"), for: try? call.actor()))
            },
        ]
    }

    private func named(_ call: PageCall) async throws -> Event {
        try await platform.events.event(slug: call.part("slug").lowercased(), visibleTo: try? call.actor()).record
    }

    private func event(_ call: PageCall) async throws -> Event {
        try await platform.events.event(call.id("event"), visibleTo: try? call.actor()).record
    }

    /// Keeps a preselected amount or language across the redirect.
    private static func query(_ call: PageCall) -> String {
        let kept = ["amount", "interval", PageLanguage.parameter].compactMap { name in
            call.query[name].map { name + "=" + URLText.encoded($0) }
        }
        return kept.isEmpty ? "" : "?" + kept.joined(separator: "&")
    }

    // MARK: Files

    @Sendable private func showPicture(_ call: PageCall) async throws -> PageReply {
        let event = try await event(call)
        guard let picture = event.picture,
            let size = EventPicture.Size.allCases.first(where: { EventCover.fileName(picture, $0) == call.part("name") }
            )
        else { throw Problem.notFound() }
        let content = ByteBuffer(bytes: try await platform.events.picture(size, of: event))
        // The URL changes with the picture, but shared caches must drop the picture of an event that an admin has
        // hidden.
        let headers: HTTPFields = [
            .contentType: "image/jpeg", .noSniff: "nosniff",
            .cacheControl: event.isHidden ? "private, no-store" : "public, max-age=86400",
        ]
        return .other(Response(status: .ok, headers: headers, body: try .counted(content, against: budget)))
    }

    @Sendable private func showCode(_ call: PageCall) async throws -> PageReply {
        let picture = QRCode(platform.site + (try await event(call)).sharedPath).svg(label: "QR code")
        let headers: HTTPFields = [
            .contentType: "image/svg+xml", .noSniff: "nosniff", .cacheControl: "private, no-cache",
        ]
        return .other(Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(string: picture))))
    }

    // MARK: Embedding

    private struct Box: Sendable {
        struct Amount: Sendable {
            let value: String
            let text: String
        }

        let id: String
        let name: String
        let cover: EventCover
        let progress: CauseProgress
        let amounts: [Amount]
        let isOpen: Bool
    }

    /// The only page that other sites may frame. It is the same for every visitor and changes nothing: its links open
    /// the donation form in a new tab, where cookies are first-party.
    @Sendable private func showBox(_ call: PageCall) async throws -> PageReply {
        let event = try await platform.events.event(call.id("event"), visibleTo: nil).record
        let box = Box(
            id: event.id.description,
            name: event.details.name,
            cover: EventCover(event),
            progress: CauseProgress(event, try await platform.causes.totals(of: event.id)),
            amounts: event.offeredAmounts.map { .init(value: MoneyText.plain($0), text: MoneyText.short($0)) },
            isOpen: event.acceptsDonations
        )
        let frame = PageFrame(
            PageContent(template: "cause-box", view: box, title: box.name, style: "bare"),
            brand: PageBrand(PageScope.current.site, host: try await OrganizerByline(event, platform))
        )
        var headers = PageDispatcher.headers
        headers[.pagePolicy] = headers[.pagePolicy]?.replacing("; frame-ancestors 'none'", with: "")
        headers[.cacheControl] = "public, max-age=30"
        return .other(Response(status: .ok, headers: headers, body: .init(byteBuffer: frame.text)))
    }

    // MARK: Screen

    private struct Screen: Sendable {
        let name: String
        let progress: CauseProgress
        let matching: MatchingView
        let count: String
        let gifts: String
        /// The QR code as SVG markup; nil unless the cause accepts gifts.
        let code: String?
        let isDraft: Bool
        let link: String
        let withoutScript: ScriptlessReload
    }

    @Sendable private func showScreen(_ call: PageCall) async throws -> PageReply {
        let cause = try await states.refresh(call.id("event"))
        let event = cause.event
        try await platform.events.requireVisible(event, to: try? call.actor())
        PageScope.update { $0.host = cause.organizer }
        let state = try await CauseFeed.State(cause, isScreen: true, platform)
        // The link leads to the gift form, because the guests in the room already have their tickets.
        let path = event.details.slug.map { "/c/\($0)" + (event.details.starts == nil ? "" : "/give") }
        let url = platform.site + (path ?? "/causes/\(event.id)")
        let view = Screen(
            name: event.details.name,
            progress: state.progress,
            matching: cause.matching,
            count: cause.count,
            gifts: state.rows,
            code: event.acceptsDonations ? QRCode(url).svg(label: "QR") : nil,
            isDraft: event.isDraft,
            link: url.replacing("https://", with: ""),
            withoutScript: ScriptlessReload(address: "/causes/\(event.id)/screen", seconds: 10)
        )
        return .page(
            "cause-screen",
            view,
            title: view.name,
            feed: "/causes/\(event.id)/screen/live",
            style: "bare screen"
        )
    }
}
