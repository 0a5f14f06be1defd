internal import DomainAccounts
internal import DomainCore
internal import KVStore

/// A sensitive action that copies much data, and that programs repeat often.
///
/// It needs the same login as the download of a report. Unlike a `SensitiveAction`, it waits for no commit, so it works
/// on full disks, and ``SecurityMonitor`` logs its repetitions at most once an hour.
package enum BulkRead: Sendable {
    case query
    case namespaceExport

    var activity: ActivityAction {
        switch self {
        case .query: ActivityAction("query-run", "ran queries")
        case .namespaceExport: ActivityAction("namespace-exported", "exported the keys of a namespace")
        }
    }
}

extension Sessions {
    /// Checks the caller's login, runs `body`, and logs the read if it has succeeded.
    ///
    /// - Parameter source: The organization's id, or the namespace's name.
    /// - Throws: `recent-login-needed`, a store error, or the error of `body`.
    package func perform<Value>(
        _ read: BulkRead,
        of source: String,
        _ context: APIContext,
        _ body: () async throws -> Value
    ) async throws -> Value {
        guard let caller = context.caller else { throw Problem.unauthenticated }
        if isStrict, caller.key == nil { try await requireLoginForExports(of: caller) }
        let value = try await body()
        securityLog.bulkRead(read, of: source, by: caller, client: context.remoteAddress)
        return value
    }

    /// Applies the rule for reports in a transaction that never commits, so that there is only one such rule.
    private func requireLoginForExports(of caller: Caller) async throws {
        struct Passed: Error {}
        guard let services = users?.accounts.services else { return }
        // Not the request's own, which would report the discarded entry.
        let login = ActingLogin(credential(of: caller), isStrict: true, client: nil)
        do {
            try await ActingLogin.$current.withValue(login) {
                _ = try await services.database.transact { txn -> Void in
                    try await services.recordSensitive(.reportExported, by: caller.user ?? UserID(0), in: txn)
                    throw Passed()
                }
            }
        } catch is Passed {}
    }
}
