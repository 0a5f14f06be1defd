package import DomainCore

/// The keys of notifications and deliveries, which are stored with the receiving user or organization.
package enum NotificationKeys {
    package static func inbox(of user: UserID) -> DomainKey {
        DomainKey(.notifications, in: Bucket(of: user)).appending(user)
    }

    package static func notification(_ id: NotificationID, of user: UserID) -> DomainKey {
        inbox(of: user).appendingNewestFirst(id)
    }

    package static func preferences(of user: UserID) -> DomainKey {
        DomainKey(.noticePreferences, in: Bucket(of: user)).appending(user)
    }

    static func readMarks(of user: UserID) -> DomainKey {
        DomainKey(.readMarks, in: Bucket(of: user)).appending(user)
    }

    static func devices(of user: UserID) -> DomainKey { DomainKey(.devices, in: Bucket(of: user)).appending(user) }

    static func deliveries(at home: Home) -> DomainKey { DomainKey(.deliveries, in: home.firstBucket) }

    static func delivery(_ id: DeliveryID) -> DomainKey {
        deliveries(at: Home(namedBy: id)).appendingNewestFirst(id)
    }

    static func deliveries(toAddress hash: UInt64, at home: Home) -> DomainKey {
        DomainKey(.addressDeliveries, in: home.firstBucket).appending(hash)
    }

    static func webhooks(of organization: OrganizationID) -> DomainKey {
        DomainKey(.webhooks, in: Bucket(of: organization)).appending(organization)
    }

    static func webhook(_ id: WebhookID, of organization: OrganizationID) -> DomainKey {
        webhooks(of: organization).appending(id)
    }

    package static func owner(of id: WebhookID) -> DomainKey { DomainKey(.webhookOwners, in: id.bucket).appending(id) }

    static func deliveries(to webhook: WebhookID) -> DomainKey {
        DomainKey(.webhookDeliveries, in: webhook.bucket).appending(webhook)
    }
}
