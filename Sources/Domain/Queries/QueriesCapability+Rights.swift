package import DomainAccounts
package import DomainCore

/// Nothing of a query outlives its request.
extension QueriesCapability: RightsProvider {
    package static let grants: [Grant] = []
    package static let unconditionalJobs: [JobKind] = []
}
