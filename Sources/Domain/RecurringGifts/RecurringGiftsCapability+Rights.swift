package import DomainAccounts
package import DomainCore

extension RecurringGiftsCapability: RightsProvider {
    package static let grants = [
        Grant("recurring-gifts", endsWith: [.block, .hiding], jobs: [WalletPayer.kind, CardPayer.kind])
    ]

    package static let unconditionalJobs: [JobKind] = [
        CardChangeJob.kind, GiftOfClosedCause.kind, GiftOfClosedCause.fanOut, CardDeletion.kind,
        RecurringGiftNotification.kind,
    ]
}
