package import DomainAccounts
package import DomainCore

extension DonationsCapability: RightsProvider {
    package static let grants = [
        Grant("open-causes", endsWith: [.hiding])
    ]

    package static let unconditionalJobs: [JobKind] = [DonationRevised.kind, DonationSettled.kind, GiftMatching.kind]
}
