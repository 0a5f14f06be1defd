package import DomainCore

extension Table {
    /// user │ newest notification first → ``Notification``
    package static let notifications = Table(0x40)
    /// user → ``NoticePreferences``
    static let noticePreferences = Table(0x41)
    /// user → ``ReadMarks``
    static let readMarks = Table(0x42)
    /// user │ device → ``Device``
    static let devices = Table(0x43)
    /// newest delivery first → ``Delivery``; in the first bucket of its home
    static let deliveries = Table(0x44)
    /// organization │ webhook → ``Webhook``
    package static let webhooks = Table(0x47)
    /// webhook → ``WebhookOwner``, in the bucket derived from the id
    static let webhookOwners = Table(0x48)
    /// webhook │ newest delivery first → ``WebhookDeliveryListing``, in the bucket derived from the webhook's id
    static let webhookDeliveries = Table(0x49)
}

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
