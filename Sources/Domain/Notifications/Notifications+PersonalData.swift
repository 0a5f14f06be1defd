import DomainAccounts
package import DomainCore
import KVStore

extension NotificationsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] =
        inbox + AccountPhones.personalData + PushSubscriptions.personalData + webhooks + jobs + [.erasureNotice]

    private static let inbox: [PersonalDataPart] = [
        .export("notificationPreferences", at: NotificationKeys.preferences(of:)) { (chosen: NoticePreferences) in
            let topics = Topic.allCases.map { topic in
                let channels = Channel.ofUsers.filter(chosen.channels(of: topic).contains)
                return (topic.name, ExportValue.list(channels.map { .text($0.name) }))
            }
            return [
                "language": .text(chosen.language.rawValue), "phone": .init(chosen.phone),
                "bouncedAddress": .init(chosen.bouncedAddress), "topics": .object(topics),
            ]
        },
        .export("devices", under: NotificationKeys.devices(of:)) { (device: Device) in
            ["id": .text(String(device.id)), "token": .text(device.token)]
        },
        .export("notifications", exportNotifications),
        // A delivery must not outlive its notification, and its errors may quote the address.
        .each("notifications", under: NotificationKeys.inbox(of:)) { (stored: Stored<Notification>, context) in
            // Its email may still be waiting for the corrected address.
            if context.withheld.records.contains(stored.record.subject.id) { return }
            for address in stored.record.deliveries {
                context.delete(NotificationKeys.delivery(address.delivery))
                if address.channel == .email { context.delete(WaitingMail.key(address.delivery)) }
                context.homes.insert(Home(namedBy: address.delivery))
            }
            context.delete(NotificationKeys.notification(stored.record.id, of: context.user))
        },
        .delete(under: NotificationKeys.preferences(of:)),
        .delete(under: NotificationKeys.readMarks(of:)),
        .delete(under: NotificationKeys.devices(of:)),
    ]

    /// The webhooks of the user's personal organization.
    private static let webhooks: [PersonalDataPart] = [
        .export("webhooks", under: personalWebhooks(of:)) { (webhook: Webhook) in
            [
                "id": .init(webhook.id), "url": .text(webhook.url), "status": .text(webhook.status.name),
                "createdAt": .init(webhook.createdAt),
            ]
        },
        .each("webhooks", under: personalWebhooks(of:)) {
            (stored: Stored<Webhook>, context) in
            context.replace(stored, with: nil)
        },
        // Not through the webhooks' lists: the deliveries of a deleted webhook remain.
        .step("webhook-deliveries") { context in
            let prefix = NotificationKeys.deliveries(at: Home(of: context.user))
            return try await context.visit(under: prefix, after: context.cursor) { item, context in
                let stored = try Stored<Delivery>(item.entry, at: item.key)
                if case .webhook(_, .personal(context.user)) = stored.record.target {
                    context.replace(stored, with: nil)
                }
            }
        },
    ]

    private static let jobs: [PersonalDataPart] = [
        dropOrphans(AccountMailLane.self), dropOrphans(MailLane.self), dropOrphans(TextMessageLane.self),
        dropOrphans(PushLane.self), dropOrphans(WebPushLane.self), dropOrphans(UrgentLane.self),
        dropOrphans(UrgentWebPushLane.self), dropOrphans(WebhookLane.self), dropOrphans(BulkMailLane.self),
        .dropJobs(MailAdmission.self) { job, context in job.payer.user == context.user && job.isDelayed },
        .delete(under: Table.delayedMail.rows(of:)),
        .dropJobs(WebhookDispatch.self) { job, context in job.organization == .personal(context.user) },
        .dropJobs(WebhookDisabled.self) { job, context in job.organization == .personal(context.user) },
        .dropJobs(WebhookDisabledNotification.self) { job, context in job.owner == context.user },
        .dropJobs(OwnerNotification.self) { job, context in job.owner == context.user },
    ]

    @Sendable private static func personalWebhooks(of user: UserID) -> DomainKey {
        NotificationKeys.webhooks(of: .personal(user))
    }

    /// Drops the jobs of deleted deliveries. Their last error may quote an address.
    private static func dropOrphans<Lane: DeliveryLane>(_ lane: Lane.Type) -> PersonalDataPart {
        .dropJobs(DeliveryJob<Lane>.self) { job, context in
            try await context.snapshot.get(NotificationKeys.delivery(job.delivery).bytes) == nil
        }
    }

    @Sendable private static func exportNotifications(
        _ context: ExportContext
    ) async throws -> ([ExportValue], [UInt8]?) {
        let user = context.user
        let snapshot = context.snapshot
        let page: Page<Stored<Notification>> =
            try await snapshot.records(under: NotificationKeys.inbox(of: user), context.page)
        let chosen = try await snapshot.record(NoticePreferences.self, at: NotificationKeys.preferences(of: user))
        let marks = try await snapshot.record(ReadMarks.self, at: NotificationKeys.readMarks(of: user))?.record
        let withheld = context.withheld.organizations.map { NoticeArgument(organization: $0) }
        let open = page.items.map(\.record).filter { !$0.facts.contains(where: withheld.contains) }
        let keys = open.flatMap(\.deliveries).map { NotificationKeys.delivery($0.delivery) }
        var deliveries: [DeliveryID: ExportValue] = [:]
        for case (let key, let entry?) in zip(keys, try await snapshot.entries(at: keys)) {
            let delivery = try Stored<Delivery>(entry, at: key.bytes).record
            // A mail server's error may quote the corrected address.
            let attempts = delivery.tries.map { attempt -> ExportValue in
                ["at": .init(attempt.at), "error": .init(context.withheld.isEmpty ? attempt.error : nil)]
            }
            deliveries[delivery.id] = [
                "channel": .text(delivery.channel.name), "status": .text(delivery.status.name),
                "attempts": .list(attempts),
            ]
        }

        let templates = TemplateCatalog(context.registry.capabilities)
        let language = chosen?.record.language ?? .english
        let lookups = snapshot.remembering()
        var rows: [ExportValue] = []
        for notification in open {
            let notice = templates[notification.notice]
            var text: NoticeText?
            if let notice { text = try await templates.text(of: notification, notice, in: language, lookups) }
            rows.append([
                "id": .init(notification.id), "kind": .init(notice?.name), "title": .init(text?.title),
                "text": .init(text?.text),
                "about": ["type": .text(notification.subject.type), "id": .text(String(notification.subject.id))],
                "createdAt": .init(notification.createdAt),
                "readAt": .init(marks?.readAt(notification.id)),
                "deliveries": .list(notification.deliveries.compactMap { deliveries[$0.delivery] }),
            ])
        }
        return (rows, page.next)
    }
}

/// For capabilities that quote a user in others' notifications or in webhook bodies.
extension ErasureContext {
    /// Visits one page of a user's notifications, and returns the cursor of the next.
    package mutating func visitNotifications(
        of user: UserID,
        after cursor: [UInt8]?,
        _ body: (Stored<Notification>, inout ErasureContext) async throws -> Void
    ) async throws -> [UInt8]? {
        try await visit(under: NotificationKeys.inbox(of: user), after: cursor) { item, context in
            try await body(Stored(item.entry, at: item.key), &context)
        }
    }

    /// Rewrites the bodies among one page of the webhook deliveries in ``homes``, and returns the cursor of the next.
    ///
    /// - Parameter rewrite: Returns the new body, or nil to keep it.
    package mutating func rewriteWebhookBodies(
        of type: WebhookEvent,
        _ rewrite: ([UInt8]) async throws -> [UInt8]?
    ) async throws -> [UInt8]? {
        let deliveries = { NotificationKeys.deliveries(at: $0).range }
        return try await visit(inHomes: deliveries) { item, context in
            let stored = try Stored<Delivery>(item.entry, at: item.key)
            var delivery = stored.record
            guard delivery.kind == type.name, let body = delivery.body, let new = try await rewrite(body) else {
                return
            }
            delivery.body = new
            context.replace(stored, with: delivery)
        }
    }
}

extension Notification {
    /// Replaces the name of an erased user.
    package static let erasedName = "[deleted]"

    package var key: DomainKey { NotificationKeys.notification(id, of: user) }

    package static func keys(of user: UserID) -> DomainKey { NotificationKeys.inbox(of: user) }

    /// Returns the notification with ``erasedName`` in the selected arguments, or nil if that changes nothing.
    package func erasing(where isSelected: (NoticeArgument) -> Bool) -> Notification? {
        var erased = self
        erased.facts = facts.map { isSelected($0) ? NoticeArgument($0.name, .text(Self.erasedName)) : $0 }
        return erased == self ? nil : erased
    }
}
