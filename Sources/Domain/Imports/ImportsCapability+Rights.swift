package import DomainAccounts
package import DomainCore

/// Imports grant no rights. Their jobs continue even if the user who started them has since lost their role.
extension ImportsCapability: RightsProvider {
    package static let grants: [Grant] = []
    package static let unconditionalJobs: [JobKind] = [ImportJob.kind, ImportExpiry.kind]
}
