import DomainAPIKeys
package import DomainAccounts
public import DomainCore

/// The user account services of the API, and this node's view of revoked tokens.
public struct UserAccounts: Sendable {
    package let accounts: Accounts
    package let organizations: Organizations
    /// Run it as one of the process's services.
    public let revocations: RevocationPoller
    /// Run it as one of the process's services.
    package let securityLog: SecurityMonitor
    let keys: APIKeyVerifier

    package var keyUsage: APIKeyUsage { keys.usage }

    /// - Parameter longestTokenSeconds: The maximum lifetime of an access token on any node.
    public init(_ services: Services, longestTokenSeconds: Int64 = 86_400) {
        self.init(services, longestToken: .seconds(longestTokenSeconds), now: { ContinuousClock.now })
    }

    package init(_ services: Services, policy: SecurityPolicy) {
        self.init(services, longestToken: .days(1), policy: policy, now: { ContinuousClock.now })
    }

    init(
        _ services: Services,
        longestToken: Duration,
        policy: SecurityPolicy = SecurityPolicy(),
        now: @escaping @Sendable () -> ContinuousClock.Instant
    ) {
        let accounts = Accounts(services, secrets: SystemSecrets(), policy: policy, capabilities: Assembly.capabilities)
        self.accounts = accounts
        securityLog = SecurityMonitor(services)
        organizations = Organizations(services)
        revocations = RevocationPoller(
            RevocationLog(services.database),
            accounts,
            longestToken: longestToken,
            now: now
        )
        let start = now()
        keys = APIKeyVerifier(APIKeys(services, secrets: SystemSecrets()), revocations) {
            UInt64(max(0, (now() - start) / .nanoseconds(1)))
        }
    }
}
