package import DomainAccounts
package import DomainCore

extension ImportsCapability: RightsProvider {
    package static let grants: [Grant] = []
    package static let unconditionalJobs: [JobKind] = [ImportJob.kind, ImportExpiry.kind]
}
