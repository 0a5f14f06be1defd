package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for notifications, deliveries and webhooks.
package enum NotificationSchemas {
    static let subject = ResponseSchema<NoticeSubject>(
        "Subject",
        about: "The resource that a notification refers to.",
        [
            .text("type", "For example `donation`.") { $0.type },
            .member("id", .id) { $0.id },
        ]
    )

    package static let notification = ResponseSchema<Inbox.Item>(
        "Notification",
        about: "A notification, in the user's language.",
        [
            .id("id") { $0.id },
            .text("kind", "For example `donation-receipt`.") { $0.kind },
            .text("title") { $0.title },
            .text("text") { $0.text },
            .member("about", subject) { $0.subject },
            .time("createdAt") { $0.createdAt },
            .time("readAt", .orAbsent) { $0.readAt },
        ]
    )

    @Sendable static func upTo(_ body: inout Body) -> NotificationID {
        body.required("upTo", .id(), "The newest notification to mark as read.")
    }

    @Sendable static func deviceToken(_ body: inout Body) -> String {
        body.required("token", .text(1...1_000), "The push provider's device token.")
    }

    // MARK: Deliveries

    static let attempt = ResponseSchema<Delivery.Try>(
        "DeliveryTry",
        [
            .time("at") { $0.at },
            .text("error", .orAbsent, "Why the attempt failed. Absent if the message was accepted.") { $0.error },
        ]
    )

    static let delivery = ResponseSchema<Delivery>(
        "Delivery",
        about: "The delivery of one message to one address.",
        [
            .id("id") { $0.id },
            .choice("channel", Channel.allCases.map(\.name)) { $0.channel.name },
            .text("kind", "The notification kind or webhook event type.") { $0.kind },
            .choice(
                "status",
                Delivery.Status.allCases.map(\.name),
                "`delivered` means that the next server has accepted it. A carrier can still block a text message."
            ) { $0.status.name },
            .flag("repeat", "Whether it was redelivered, or an unanswered attempt may have arrived.") { $0.isRepeat },
            .member("tries", .list(of: attempt), "The latest attempts, oldest first.") { $0.redactedTries },
            .time("nextTryAt", .orAbsent) { $0.nextTry },
            .time("createdAt") { $0.createdAt },
        ]
    )

    // MARK: Webhooks

    static let webhook = webhook("Webhook", [])
    static let webhookWithSecret = webhook(
        "WebhookWithSecret",
        [.text("secret", "The key that signs requests. It is shown only here.") { $0.secret }]
    )
    static let secret = ResponseSchema<Webhook>(
        "WebhookSecret",
        [.text("secret", "The key that signs requests. The previous key also signs for 24 hours.") { $0.secret }]
    )

    private static let aboutEnd = """
        Present if it is disabled because its author's account was recovered. Set `status` to `active`, and it gets \
        the events that it has missed.
        """

    private static func webhook(_ name: String, _ more: [ResponseSchema<Webhook>.Member]) -> ResponseSchema<Webhook> {
        ResponseSchema<Webhook>(
            name,
            about: "An endpoint that is notified of activity in an organization's events.",
            [
                .id("id") { $0.id },
                .text("url") { $0.url },
                .member("events", .list(of: .text), .orAbsent, "The subscribed event types. Absent for all.") {
                    $0.events?.map(\.name)
                },
                .choice("status", Webhook.Status.allCases.map(\.name)) { $0.effectiveStatus.name },
                .time("pausedAt", .orAbsent, "Present if it was disabled because its author stopped being a manager.") {
                    $0.pausedAt
                },
                .time("endedAt", .orAbsent, aboutEnd) { $0.endedAt },
                .time("createdAt") { $0.createdAt },
            ] + more
        )
    }

    struct WebhookDraft: Sendable {
        let url: String
        let events: [WebhookEvent]?
    }

    private static let defaultTypes = "The subscribed types. If null, all types, including those of later releases."

    @Sendable static func webhookDraft(_ body: inout Body) -> WebhookDraft {
        WebhookDraft(
            url: body.required("url", .text(1...2_000), "The endpoint: `https://…`"),
            events: body.optional("events", .list(of: .choice(WebhookEvent.self), 1...50), defaultTypes)
        )
    }

    @Sendable static func webhookChange(_ body: inout Body) -> Webhooks.Change {
        var change = Webhooks.Change()
        change.url = body.change("url", .text(1...2_000))
        switch body.removableChange("events", .list(of: .choice(WebhookEvent.self), 1...50), defaultTypes) {
        case .keep: break
        case .remove: change.events = .some(nil)
        case .set(let events): change.events = events
        }
        change.status = body.change("status", .choice(Webhook.Status.self))
        return change
    }

    // MARK: Settings

    static let settings = ResponseSchema<Inbox.Preferences>(
        "NotificationSettings",
        about: "A user's notification settings.",
        [
            .choice("language", Language.allCases.map(\.rawValue)) { $0.chosen.language.rawValue },
            .text("phone", .orAbsent, "The number for text messages.") { $0.chosen.phone },
            .flag("phoneConfirmed") { $0.isPhoneConfirmed },
            .flag("phoneEnded", "Whether a recovery of the account has ended the number. Confirm it again.") {
                $0.hasPhoneEnded
            },
            .flag("phoneOptedOut", "Whether the number has replied STOP. It gets only codes until it is confirmed.") {
                $0.chosen.hasStoppedTexts
            },
            .choice("emailStatus", ["active", "bounced"], "`bounced`: the mailbox is unknown; only resets are sent.") {
                $0.isBounced ? "bounced" : "active"
            },
            .member("topics", topics, "The channels of each topic. `account` and `receipts` always have `email`.") {
                $0.chosen
            },
        ]
    )

    private static let topics = ResponseSchema<NoticePreferences>(
        "Topics",
        Topic.allCases.map { topic in
            .member(topic.name, .list(of: .choice(Channel.ofUsers.map(\.name)))) { preferences in
                let channels = preferences.channels(of: topic)
                return Channel.ofUsers.filter(channels.contains).map(\.name)
            }
        }
    )

    @Sendable static func settingsChange(_ body: inout Body) -> PreferencesChange {
        var change = PreferencesChange()
        change.language = body.change("language", .choice(Language.self))
        switch body.removableChange("phone", .phone) {
        case .keep: break
        case .remove: change.phone = .some(nil)
        case .set(let phone): change.phone = phone.number
        }
        change.topics = body.optional("topics", .object(topicsChange), or: [:])
        return change
    }

    @Sendable private static func topicsChange(_ body: inout Body) -> [Topic: Set<Channel>] {
        var topics: [Topic: Set<Channel>] = [:]
        for topic in Topic.allCases {
            let channels = body.change(topic.name, .list(of: .choice(UserChannel.self), 0...Channel.ofUsers.count))
            if let channels { topics[topic] = Set(channels.map(\.channel)) }
        }
        return topics
    }

    /// A channel that a user may choose.
    enum UserChannel: NamedCase {
        case inbox, email, sms, push

        var name: String { channel.name }
        var channel: Channel {
            switch self {
            case .inbox: .inbox
            case .email: .email
            case .sms: .sms
            case .push: .push
            }
        }
    }
}

extension WebhookEvent: NamedCase {}
extension Webhook.Status: NamedCase {}
extension Delivery.Status: NamedCase {}
extension Channel: NamedCase {}
