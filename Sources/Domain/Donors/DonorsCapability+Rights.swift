package import DomainAccounts
package import DomainCore

extension DonorsCapability: RightsProvider {
    package static let grants = [
        Grant(
            "organizer-messages",
            endsWith: [.block, .removal, .hiding, .recovery],
            jobs: [OrganizerMessageJob.kind]
        ),
        Grant("offline-receipts", endsWith: [.hiding], jobs: [OfflineReceiptJob.kind]),
    ]

    package static let unconditionalJobs: [JobKind] = [GiftsReceived.kind, DonorRenamed.kind]
}
