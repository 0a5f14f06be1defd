package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Web Push subscriptions.
package struct PushSubscriptionRoutes: PlatformRouteGroup {
    package static let title = "Web Push"
    package static let about = """
        A browser subscribes with the key from `/v1/push-key`, and registers the result. It then receives the topics \
        that have the channel `push`, until the session that registered it is signed out or revoked. The expiry of \
        that session does not end it. Messages are encrypted (RFC 8291) and carry `{id, kind, title, text, url, about}`.
        """
    package static let problems = [unavailable]

    private static let unavailable = ProblemKind("push-unavailable", 409, "This site sends no Web Push messages.")
    private static let path = "/v1/users/me/push-subscriptions"

    private let subscriptions: PushSubscriptions

    package init(_ services: APIServices, _ platform: Platform) {
        subscriptions = platform.notifications.webPush
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/push-key"),
                "Returns the key for `PushManager.subscribe`. It is the same on all nodes, and never changes.",
                for: .users,
                reply: .value(Self.key),
                problems: [Self.unavailable]
            ) { _ in
                try await subscriptions.publicKey()
            },
            Route(
                .get(Self.path),
                "Lists the caller's subscriptions, oldest first.",
                for: .sessions,
                reply: .value(Self.collection)
            ) { call in
                try await subscriptions.subscriptions(of: call.user())
            },
            Route(
                .post(Self.path),
                "Registers a browser, and sends it a first message. The body is `PushSubscription.toJSON()`.",
                details: """
                    A known endpoint keeps its id, and gets no first message. The 11th subscription replaces the \
                    oldest. If no topic has the channel `push`, a new subscription adds it to all.
                    """,
                for: .sessions,
                key: .optional,
                body: Self.address,
                reply: .recorded(Self.subscription),
                problems: [Self.unavailable]
            ) { call in
                let (user, session) = try call.session()
                return try await subscriptions.subscribe(
                    call.body,
                    of: user,
                    in: session,
                    once: call.key,
                    answer: Self.created
                )
            },
            Route(
                .get(Self.path + "/{subscription}"),
                "Returns a subscription.",
                for: .sessions,
                reply: .value(Self.subscription)
            ) { call in
                let id: PushSubscriptionID = try call.id("subscription")
                guard let found = try await subscriptions.subscriptions(of: call.user()).first(where: { $0.id == id })
                else { throw DomainError.notFound }
                return found
            },
            Route(.delete(Self.path + "/{subscription}"), "Removes a subscription.", for: .sessions, reply: .nothing) {
                call in
                try await subscriptions.unsubscribe(call.id("subscription"), of: call.user())
            },
        ]
    }

    package static func created(_ value: PushSubscription) -> RecordedResponse {
        subscription.recorded(value, location: "\(path)/\(value.id)")
    }

    private static let key = ResponseSchema<[UInt8]>(
        "PushKey",
        [.text("publicKey", "An uncompressed P-256 point in base64url.") { Base64.encodeForAddresses($0) }]
    )

    private static let subscription = ResponseSchema<PushSubscription>(
        "PushSubscription",
        about: "A browser that receives notifications.",
        [
            .id("id") { $0.id },
            .text("endpoint") { $0.address.endpoint },
            .time("createdAt") { $0.createdAt },
        ]
    )

    private static let collection = ResponseSchema<[PushSubscription]>(
        "PushSubscriptions",
        [.member("items", ResponseSchema<[PushSubscription]>.list(of: Self.subscription)) { $0 }]
    )

    @Sendable private static func address(_ body: inout Body) -> WebPushAddress {
        let endpoint = body.required("endpoint", .bytes(1...2_000, example: "https://push.example.org/a1"))
        let milliseconds: ClosedRange<Int64> = 0...9_999_999_999_999
        _ = body.optional("expirationTime", .integer(milliseconds), "Ignored: the push service reports the end.")
        let keys = body.required("keys", .object(Self.keys))
        return WebPushAddress(endpoint: endpoint, publicKey: keys.publicKey, secret: keys.secret)
    }

    @Sendable private static func keys(_ body: inout Body) -> (publicKey: [UInt8], secret: [UInt8]) {
        let point: StaticString =
            "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"
        return (
            decode(body.required("p256dh", .bytes(1...100, example: point), "The browser's public key in base64url.")),
            decode(body.required("auth", .bytes(1...100, example: "BTBZMqHH6r4Tts7J_aSIgg"), "16 bytes in base64url."))
        )
    }

    /// Decodes either Base64 alphabet, with or without padding. Other text yields no bytes, which is not a valid key.
    package static func decode(_ text: String) -> [UInt8] {
        var bare = text[...]
        while bare.last == "=" { bare.removeLast() }
        return Base64.decodeForAddresses(bare) ?? Base64.decodeWithoutPadding(bare) ?? []
    }
}
