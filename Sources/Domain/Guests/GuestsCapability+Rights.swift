package import DomainAccounts
package import DomainCore

extension GuestsCapability: RightsProvider {
    /// A guest's token opens only the guest's own records, so it depends on nobody's role.
    package static let grants: [Grant] = []

    package static let unconditionalJobs: [JobKind] = [UnusedGuestCheck.kind]
}
