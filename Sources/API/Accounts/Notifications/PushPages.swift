import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import NIOCore

/// Turns Web Push on and off for a browser. The buttons are on the settings page.
struct PushPages: PlatformPageGroup {
    private static let settings = "/me/settings#push"

    private let platform: Platform
    private let sessions: PageSessions

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        sessions = services.sessions
    }

    var routes: [PageRoute] {
        [
            PageRoute(sendingTo: "/me/push", performing: [.post("/v1/users/me/push-subscriptions")], subscribe),
            PageRoute(
                sendingTo: "/me/push/{subscription}",
                performing: [.delete("/v1/users/me/push-subscriptions/{subscription}")],
                unsubscribe
            ),
            PageRoute("/push-worker.js", show: worker),
            PageRoute("/manifest.webmanifest", show: manifest),
        ]
    }

    /// Registers a browser. With the field `renewal`, it renews the browser's existing subscription instead.
    @Sendable private func subscribe(_ call: PageCall) async throws -> PageReply {
        let (user, session) = try call.session()
        let address = WebPushAddress(
            endpoint: call.form.text("endpoint") ?? "",
            publicKey: PushSubscriptionRoutes.decode(call.form.text("p256dh") ?? ""),
            secret: PushSubscriptionRoutes.decode(call.form.text("auth") ?? "")
        )
        if call.form.text("renewal") != nil {
            let earlier = sessions.pushSession(in: call.request)
            try await call.repeating {
                try await platform.notifications.webPush.renew(address, of: user, in: earlier ?? session)
            }
            return .redirect(Self.settings)
        }
        try await call.repeating {
            _ = try await platform.notifications.webPush.subscribe(
                address,
                of: user,
                in: session,
                once: nil,
                answer: PushSubscriptionRoutes.created
            )
        }
        return sessions.redirect(to: Self.settings, rememberingPushIn: session)
    }

    @Sendable private func unsubscribe(_ call: PageCall) async throws -> PageReply {
        try await call.repeating {
            try await platform.notifications.webPush.unsubscribe(call.id("subscription"), of: call.user())
        }
        return .redirect(Self.settings)
    }

    /// A service worker needs a URL that stays the same in every release, so it is not served as an asset.
    @Sendable private func worker(_ call: PageCall) async throws -> PageReply {
        let script = BuiltInFiles.text("Assets/push-worker.js") ?? ""
        return Self.file(ByteBuffer(string: script), "text/javascript; charset=utf-8")
    }

    /// iOS offers Web Push only to a site that has a manifest and was added to the home screen.
    @Sendable private func manifest(_ call: PageCall) async throws -> PageReply {
        let icon = JSON.object([
            ("src", .string(PageAssets.root + "icon.svg")), ("sizes", .string("any")),
            ("type", .string("image/svg+xml")),
        ])
        let brand = PageBrand(PageScope.current.site)
        let manifest = JSON.object([
            ("id", .string("/")), ("name", .string(brand.isNamed ? brand.name : platform.name)),
            ("start_url", .string("/")),
            ("display", .string("standalone")), ("theme_color", .string(brand.themeColor)), ("icons", .array([icon])),
        ])
        return Self.file(manifest.text, "application/manifest+json")
    }

    private static func file(_ content: ByteBuffer, _ type: String) -> PageReply {
        let headers: HTTPFields = [.contentType: type, .cacheControl: "no-cache", .noSniff: "nosniff"]
        return .other(Response(status: .ok, headers: headers, body: .init(byteBuffer: content)))
    }
}

/// The part of the settings page about Web Push.
struct PushView: Sendable {
    struct Row: Sendable {
        let address: String
        let endpoint: String
        let since: String
        let isThis: Bool
    }

    let key: String
    let browsers: [Row]

    /// Returns nil if the cluster cannot send Web Push messages.
    init?(_ call: PageCall, _ sessions: PageSessions, _ platform: Platform) async throws {
        let webPush = platform.notifications.webPush
        guard webPush.isAvailable else { return nil }
        let (user, session) = try call.session()
        let ofBrowser = [session, sessions.pushSession(in: call.request)]
        let today = TimeText.parts(platform.services.now)
        key = Base64.encodeForAddresses(try await webPush.publicKey())
        browsers = try await webPush.subscriptions(of: user).map { subscription in
            Row(
                address: "/me/push/\(subscription.id)",
                endpoint: subscription.address.endpoint,
                since: TimeText.parts(subscription.createdAt).day(now: today),
                isThis: ofBrowser.contains(subscription.session)
            )
        }
    }
}
