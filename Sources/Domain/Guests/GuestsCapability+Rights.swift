package import DomainAccounts
package import DomainCore

extension GuestsCapability: RightsProvider {
    /// A pass opens only the guest's own records, and acts for nobody.
    package static let grants: [Grant] = []

    package static let unconditionalJobs: [JobKind] = [UnusedGuestCheck.kind]
}
