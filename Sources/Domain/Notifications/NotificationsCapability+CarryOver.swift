import DomainAccounts
package import DomainCore

/// Carries preferences, opt-outs and the mail server's OAuth grant from a rehearsal into the live cluster.
extension NotificationsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        let phones = CarriedTable("phone-holders") { row, live in
            if live.keeps(try row.record(UsernameEntry.self).user) { try live.keep(row) }
        }
        // The live cluster has the same email settings, whose refresh token may be used up.
        let grants = CarriedTable("operator-settings") { row, live in
            if row.keyBytes.starts(with: MailGrant.keys.bytes) { try live.keep(row) }
        }
        return [phones, grants] + CarriedTable.ofUsers("notification-preferences")
            + CarriedTable.unchanged("mailbox-statuses")
    }

    package static let tablesToSetUpAgain = [
        "devices": "push notifications on phones", "webhooks": "webhooks",
        "push-subscriptions": "push notifications on phones",
    ]

    package static let droppedTables = [
        "notifications", "read-marks", "deliveries", "phone-codes", "waiting-mail", "vapid-key", "mail-statuses",
        "delayed-mail",
    ]
}
