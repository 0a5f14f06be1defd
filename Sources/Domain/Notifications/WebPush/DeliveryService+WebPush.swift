import DomainAccounts
import DomainCore
import KVStore

extension DeliveryService {
    /// How long a push service keeps a message that has no expiry.
    private static let usualTimeToLive = Duration.days(1)

    func push(
        _ notification: Notification,
        _ notice: Notice,
        _ text: NoticeText,
        to id: PushSubscriptionID,
        _ run: JobRun
    ) async throws -> CallResult {
        guard let transport = outside as? any WebPushTransport else {
            return .refusedForNow(reason: "This program sends no Web Push messages.")
        }
        let user = notification.user
        guard
            let subscription = try await run.snapshot.record(
                PushSubscription.self,
                at: PushSubscription.key(id, of: user)
            ),
            let key = try await run.snapshot.record(VAPIDKey.self, at: VAPIDKey.key)
        else { return .refusedForGood(reason: "The subscription was removed.") }
        if try await run.snapshot.isSignedOut(subscription.record.session, of: user) {
            return .refusedForGood(reason: "The browser's session has ended.", isRecipient: true)
        }
        let content = WebPushMessage.Content(
            id: notification.id,
            kind: notice.name,
            title: text.title,
            text: text.text,
            path: notification.path,
            subject: notification.subject
        )
        let now = services.now
        return await transport.push(
            WebPushMessage(
                address: subscription.record.address,
                content: content,
                timeToLive: notice.expiry(of: notification).map { max($0, now).duration(since: now) }
                    ?? Self.usualTimeToLive,
                isUrgent: notice.isUrgent,
                signingKey: key.record.privateKey,
                contact: pushContact,
                sentAt: now
            )
        )
    }

    /// Deletes a subscription that a delivery has found dead, unless it was registered again since.
    func dropSubscription(_ id: PushSubscriptionID, of user: UserID, _ run: JobRun, _ txn: Transaction) async throws {
        let key = PushSubscription.key(id, of: user)
        let used = try await run.snapshot.get(key.bytes)
        if let current = try await txn.get(key.bytes), current.version == used?.version { txn.delete(key) }
    }

    /// Apple's push service refuses a contact at `localhost`, which is the default of both settings.
    private var pushContact: String {
        settings.siteURL.hasPrefix("https:") && settings.sender.address.hasSuffix("@localhost")
            ? settings.siteURL : "mailto:" + settings.sender.address
    }
}

extension Notification {
    /// The page that redirects to the notification's subject.
    var path: String { "/me/inbox/\(id)" }
}
