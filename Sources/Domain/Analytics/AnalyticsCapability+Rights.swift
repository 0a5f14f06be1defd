package import DomainAccounts
package import DomainCore

extension AnalyticsCapability: RightsProvider {
    package static let grants = [
        Grant("dashboard-feeds", endsWith: [.removal])
    ]

    package static let unconditionalJobs: [JobKind] = []
}
