package import DomainAccounts
package import DomainCore

/// Declares the lasting access that this capability grants. Only tests read the list; it enforces nothing.
extension AnalyticsCapability: RightsProvider {
    package static let grants = [
        Grant("dashboard-feeds", endsWith: [.removal])
    ]

    package static let unconditionalJobs: [JobKind] = []
}
