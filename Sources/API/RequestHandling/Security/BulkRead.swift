import DomainAccounts
import DomainCore

/// A sensitive action that only reads, and that programs or pages repeat often.
///
/// It needs a recent login, like the download of a report. API keys are exempt. Unlike a `SensitiveAction`, it waits
/// for no commit, so it works on full disks, and ``SecurityMonitor`` logs its repetitions at most once an hour.
package enum BulkRead: Sendable {
    case query
    case namespaceExport
    case ledgerExport
    /// Anybody who has an invitation's token can take its role.
    case invitationTokens

    var activity: ActivityAction {
        switch self {
        case .query: ActivityAction("query-run", "ran queries")
        case .namespaceExport: ActivityAction("namespace-exported", "exported the keys of a namespace")
        case .ledgerExport: ActivityAction("ledger-exported", "exported the ledger")
        case .invitationTokens: ActivityAction("invitations-read", "read the links of open invitations")
        }
    }
}

extension Sessions {
    /// Checks the caller's login, runs `body`, and logs the read if it has succeeded.
    ///
    /// - Parameter source: The organization's id, the namespace's name, or `ledger`.
    /// - Throws: `recent-login-needed`, a store error, or the error of `body`.
    package func perform<Value>(
        _ read: BulkRead,
        of source: String,
        _ context: APIContext,
        _ body: () async throws -> Value
    ) async throws -> Value {
        guard let caller = context.caller else { throw Problem.unauthenticated }
        try await users?.accounts.services.requireLogin(for: .reportExported)
        let value = try await body()
        securityLog.bulkRead(read, of: source, by: caller, client: context.remoteAddress)
        return value
    }
}
