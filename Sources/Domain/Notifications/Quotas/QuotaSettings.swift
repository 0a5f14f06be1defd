package import DomainAccounts
package import DomainConfiguration
import DomainCore

extension Setting where Value == Int {
    package static let unconfirmedMailQuota = Setting(
        "quotas.unconfirmedMailsPerDay",
        default: Quotas().unconfirmed.mailsPerDay,
        in: 0...10_000_000,
        summary: "Mails to others that an account with an unconfirmed address can cause in a day."
    )
    package static let unconfirmedStorageQuota = Setting(
        "quotas.unconfirmedStorageMiB",
        default: Quotas().unconfirmed.storageMiB,
        in: 0...10_000_000,
        summary: "MiB of files that an account with an unconfirmed address can store."
    )
    package static let confirmedMailQuota = Setting(
        "quotas.confirmedMailsPerDay",
        default: Quotas().confirmed.mailsPerDay,
        in: 0...10_000_000,
        summary: "Mails to others that an account with a confirmed address can cause in a day."
    )
    package static let confirmedStorageQuota = Setting(
        "quotas.confirmedStorageMiB",
        default: Quotas().confirmed.storageMiB,
        in: 0...10_000_000,
        summary: "MiB of files that an account with a confirmed address can store."
    )
    package static let approvedMailQuota = Setting(
        "quotas.approvedMailsPerDay",
        default: Quotas().approved.mailsPerDay,
        in: 0...10_000_000,
        summary: "Mails to others that a manager of an approved organization can cause in a day."
    )
    package static let approvedStorageQuota = Setting(
        "quotas.approvedStorageMiB",
        default: Quotas().approved.storageMiB,
        in: 0...10_000_000,
        summary: "MiB of files that a manager of an approved organization can store."
    )
    package static let mailsPerRecipient = Setting(
        "quotas.mailsPerRecipient",
        default: Quotas().mailsPerRecipient,
        in: 0...10_000_000,
        summary: "Mails a day to one mailbox from an account that manages no approved organization."
    )
    package static let mailsPerMinute = Setting(
        "mail.perMinute",
        default: 0,
        in: 0...1_000_000,
        summary: "Emails that each node sends in a minute at most. With 0, only the mail server's throttling limits it."
    )
}

extension NotificationsCapability: SettingsProvider {
    package static let settings: [any AnySetting] = [
        Setting.unconfirmedMailQuota, Setting.unconfirmedStorageQuota, Setting.confirmedMailQuota,
        Setting.confirmedStorageQuota, Setting.approvedMailQuota, Setting.approvedStorageQuota,
        Setting.mailsPerRecipient, Setting.mailsPerMinute,
    ]
}

extension Quotas {
    package init(following settings: ClusterSettings) {
        self.init()
        unconfirmed.$mailsPerDay.follow { settings[ifSet: .unconfirmedMailQuota] }
        unconfirmed.$storageMiB.follow { settings[ifSet: .unconfirmedStorageQuota] }
        confirmed.$mailsPerDay.follow { settings[ifSet: .confirmedMailQuota] }
        confirmed.$storageMiB.follow { settings[ifSet: .confirmedStorageQuota] }
        approved.$mailsPerDay.follow { settings[ifSet: .approvedMailQuota] }
        approved.$storageMiB.follow { settings[ifSet: .approvedStorageQuota] }
        $mailsPerRecipient.follow { settings[ifSet: .mailsPerRecipient] }
    }
}
