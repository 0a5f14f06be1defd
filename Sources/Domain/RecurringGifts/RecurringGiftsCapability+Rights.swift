package import DomainAccounts
package import DomainCore

/// While its donor is blocked or one of its events is hidden, a recurring gift stays active and skips its dates. It
/// resumes afterwards, and the skipped dates are not charged.
extension RecurringGiftsCapability: RightsProvider {
    package static let grants = [
        Grant("recurring-gifts", endsWith: [.block, .hiding], jobs: [WalletPayer.kind, CardPayer.kind])
    ]

    package static let unconditionalJobs: [JobKind] = [
        CardChangeJob.kind, GiftOfClosedCause.kind, GiftOfClosedCause.fanOut, CardDeletion.kind,
        RecurringGiftNotification.kind,
    ]
}
