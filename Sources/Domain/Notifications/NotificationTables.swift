import DomainAccounts
package import DomainCore

extension Table {
    package static let notifications = Table(0x40)
    static let noticePreferences = Table(0x41)
    static let readMarks = Table(0x42)
    static let devices = Table(0x43)
    static let deliveries = Table(0x44)
    package static let webhooks = Table(0x47)
    static let webhookOwners = Table(0x48)
    static let webhookDeliveries = Table(0x49)
    static let phoneCodes = Table(0x4B)
    static let phoneHolders = Table(0x4D)
    package static let waitingMail = Table(0x50)
    static let pushSubscriptions = Table(0x53)
    static let vapidKey = Table(0x54)
    static let mailboxStatuses = Table(0x90)
    static let mailStatuses = Table.extended(60)
    static let delayedMail = Table.extended(61)
    static let addressDeliveries = Table.extended(64)
}

extension NotificationsCapability {
    package static let tables: [any DeclaredTables] = [
        Delivery.table, Webhook.table,
        TableDeclaration(
            .notifications,
            "notifications",
            key: "user │ newest notification first",
            value: .record(Notification.self),
            personalData: .erased("the user's are deleted; a capability that quotes a user in others removes the quote")
        ),
        TableDeclaration(
            .noticePreferences,
            "notification-preferences",
            key: "user",
            value: .record(NoticePreferences.self),
            personalData: .deleted
        ),
        TableDeclaration(.readMarks, "read-marks", key: "user", value: .record(ReadMarks.self), personalData: .deleted),
        TableDeclaration(
            .devices,
            "devices",
            key: "user │ device",
            value: .record(Device.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .phoneCodes,
            "phone-codes",
            key: "user",
            value: .record(PhoneCode.self),
            personalData: .erased("deleted in the first commit")
        ),
        // Not a `TableIndex`: the preferences that hold the number do not hold the user's id. `PhoneRule` checks it.
        TableDeclaration(
            .phoneHolders,
            "phone-holders",
            key: "confirmed phone number",
            value: .record(UsernameEntry.self),
            personalData: .erased("deleted in the first commit")
        ),
        // Not a `TableIndex`: attempts below feature level 3 left no row, and a row may outlive its delivery.
        TableDeclaration(
            .waitingMail,
            "waiting-mail",
            key: "newest delivery first",
            value: .bytes("1"),
            personalData: .erased("ids of deliveries, deleted with them")
        ),
        TableDeclaration(
            .pushSubscriptions,
            "push-subscriptions",
            key: "user │ subscription",
            value: .record(PushSubscription.self),
            personalData: .deleted
        ),
        TableDeclaration(.vapidKey, "vapid-key", key: "", value: .record(VAPIDKey.self), personalData: .none),
        TableDeclaration(
            .mailboxStatuses,
            "mailbox-statuses",
            key: "fingerprint of an address",
            value: .record(MailboxStatus.self),
            personalData: .retained("opt-outs, complaints and bounces, under a hash of the address")
        ),
        TableDeclaration(
            .mailStatuses,
            "mail-statuses",
            key: "owner │ part",
            value: .record(MailStatus.self),
            personalData: .none
        ),
        TableDeclaration(.delayedMail, "delayed-mail", key: "user │ mail", value: .bytes("1"), personalData: .deleted),
    ]
}

extension Delivery: TableRecord {
    package static let table = RecordTable<Delivery>(
        TableDeclaration(
            .deliveries,
            "deliveries",
            key: "newest delivery first",
            value: .record(Delivery.self),
            personalData: .erased(
                "the user's are deleted; a capability that quotes a user in others removes the quote; one to an address "
                    + "keeps only a hash of it, once it is delivered or has failed"
            )
        ),
        indexes: [ofWebhook, toAddress],
        key: { NotificationKeys.delivery($0.id) }
    )

    /// Each entry is in its delivery's home, so that a batch of emails is written to one partition.
    static let toAddress = TableIndex<Delivery>(
        .addressDeliveries,
        "address-deliveries",
        key: "hash of an address │ newest delivery first",
        entries: { delivery in
            guard case .address(let hash) = delivery.target else { return [] }
            let list = NotificationKeys.deliveries(toAddress: hash, at: Home(namedBy: delivery.id))
            return [IndexEntry(list.appendingNewestFirst(delivery.id))]
        },
        record: { NotificationKeys.delivery(DeliveryID(~(try $0.number(at: 8)))) }
    )

    static let ofWebhook = TableIndex<Delivery>(
        .webhookDeliveries,
        "webhook-deliveries",
        key: "webhook │ newest delivery first",
        value: .record(WebhookDeliveryListing.self),
        entries: { delivery in
            guard case .webhook(let webhook, _) = delivery.target else { return [] }
            let key = NotificationKeys.deliveries(to: webhook).appendingNewestFirst(delivery.id)
            return [IndexEntry(key, WebhookDeliveryListing(delivery.id))]
        },
        record: { NotificationKeys.delivery(try $0.record(WebhookDeliveryListing.self).delivery) }
    )
}

extension Webhook: TableRecord {
    package static let table = RecordTable<Webhook>(
        TableDeclaration(
            .webhooks,
            "webhooks",
            key: "organization │ webhook",
            value: .record(Webhook.self),
            personalData: .erased("those of the personal organization are deleted")
        ),
        indexes: [byID],
        key: { NotificationKeys.webhook($0.id, of: $0.organization) }
    )

    private static let byID = TableIndex<Webhook>(
        .webhookOwners,
        "webhook-owners",
        key: "webhook",
        value: .record(WebhookOwner.self),
        isUnique: true,
        entries: { [IndexEntry(NotificationKeys.owner(of: $0.id), WebhookOwner($0.organization))] },
        record: { entry in
            var key = entry.key
            return try NotificationKeys.webhook(
                WebhookID(key.number()),
                of: entry.record(WebhookOwner.self).organization
            )
        }
    )
}
