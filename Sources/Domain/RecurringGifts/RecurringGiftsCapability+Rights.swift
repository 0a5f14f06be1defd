package import DomainAccounts
package import DomainCore

/// A recurring gift skips its dates while its donor is blocked, and the share of an event while that is hidden. It
/// stays active, and what it has skipped is not charged later.
extension RecurringGiftsCapability: RightsProvider {
    package static let grants = [
        Grant("recurring-gifts", endsWith: [.block, .hiding], jobs: [WalletPayer.kind, CardPayer.kind])
    ]

    package static let unconditionalJobs: [JobKind] = [
        CardChangeJob.kind, GiftOfClosedCause.kind, GiftOfClosedCause.fanOut, CardDeletion.kind,
        RecurringGiftNotification.kind, RecurringGiftChanged.kind,
    ]
}
