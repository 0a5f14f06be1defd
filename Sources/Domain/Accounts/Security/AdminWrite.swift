internal import DomainCore
package import KVStore
internal import Synchronization  // impure: the tasks of one request share its state

/// Guards and logs a request that writes with the admin role, under `security.staffLogins: strict`.
///
///     a check of the admin role ──▶ the next writing transaction: check the login, add the entry ──▶ commit
///
/// Services do not call it, so a new one cannot omit it. A request has one entry, in its first commit. If that commit has
/// the entry of a ``SensitiveAction``, it gets no other.
package final class AdminWrite: CommitHook {
    /// Nil unless an admin's request that may write is running.
    package static var current: AdminWrite? { Database.commitHook as? AdminWrite }

    /// The name of all its entries.
    package static let actionName = "admin-write"
    /// The entry, its index entry, and the read of the session.
    private static let addedOperations = 3
    private static let probeTimeout = Duration.seconds(1)

    private struct State {
        var usesRole = false
        var isAuthorized = false
        var logsInCommit: Bool
        var isLogged = false
        var hasEnded = false
    }

    private let tally: SecurityLog.Tally
    private let login: ActingLogin
    private let database: Database
    private let isRepair: Bool
    private let state: Mutex<State>

    /// - Parameters:
    ///   - tally: The content of the entry.
    ///   - isRepair: Whether the request must not depend on the partitions of the log and of the session.
    package init(_ tally: SecurityLog.Tally, _ login: ActingLogin, _ database: Database, isRepair: Bool) {
        self.tally = tally
        self.login = login
        self.database = database
        self.isRepair = isRepair
        state = Mutex(State(logsInCommit: !isRepair))
    }

    /// Notes that the caller has passed a check because they are an admin.
    package func noteUseOfRole() { state.withLock { $0.usesRole = true } }

    /// Checks the login before a handler that is only for admins, since it may have effects outside a transaction.
    ///
    /// - Throws: `recent-login-needed`, or a store error.
    package func authorize() async throws {
        do {
            _ = try await database.transact { try await login.require(.recentLogin, for: nil, $0) }
        } catch is TransactionError where isRepair {
            // The session's partition is unavailable, so the admin could not log in again either.
        }
        state.withLock { ($0.usesRole, $0.isAuthorized) = (true, true) }
        if !isRepair, !login.isSession, await !isLogAvailable() { state.withLock { $0.logsInCommit = false } }
    }

    /// Operators and API keys must be able to write to one partition while that of the log has no quorum.
    private func isLogAvailable() async -> Bool {
        let keys = [nil, tally.actor].map { tally.list.keys(of: $0).bytes }
        return (try? await database.transact(patience: Self.probeTimeout) { try await $0.get(keys, valueBytes: 0) })
            != nil
    }

    /// Ends the request, and returns its entry if no commit has stored one.
    package func end() -> SecurityLog.Tally? {
        state.withLock { state in
            state.hasEnded = true
            return state.isAuthorized && !state.isLogged ? tally : nil
        }
    }

    // MARK: CommitHook

    package func willCommit(_ txn: Transaction) async throws -> Bool {
        let known = state.withLock { $0 }
        guard known.usesRole, !known.isLogged, !known.hasEnded else { return false }
        if !known.isAuthorized {
            try await login.require(.recentLogin, for: nil, txn)
            state.withLock { $0.isAuthorized = true }
        }
        if login.findings.entries.contains(where: { txn.hasChanged($0.key(of: nil).bytes) }) { return true }
        guard known.logsInCommit, txn.operationCount + Self.addedOperations <= TransactionLimits.operations else {
            return false
        }
        if txn.onlyDeletes { txn.allowDiskReserve() }
        let entry = SecurityEntry(tally, at: try await txn.startTimestamp())
        try await txn.save(entry, replacing: nil)
        login.note(entry)
        return true
    }

    package func didCommit() { state.withLock { $0.isLogged = true } }
}
