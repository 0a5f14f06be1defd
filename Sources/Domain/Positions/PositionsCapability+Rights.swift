package import DomainAccounts
package import DomainCore

/// A position gives no access by itself, and expires two minutes after it was measured.
extension PositionsCapability: RightsProvider {
    package static let grants: [Grant] = []
    package static let unconditionalJobs: [JobKind] = []
}
