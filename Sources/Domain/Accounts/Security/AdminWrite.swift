import DomainCore
package import KVStore
import Synchronization  // impure: the tasks of one request share its state

/// Guards and logs a request that writes with the admin role.
///
///     a check of the admin role ──▶ the next writing transaction: check the login, add the entry ──▶ commit
///
/// It is a commit hook that services do not call, so a new service cannot omit it. A request gets one entry in the
/// security log, usually in its first commit, unless that commit has the entry of a ``SensitiveAction``. The API's
/// `AdminWriteException` lists the routes that are exempt or have another ``Mode``.
package final class AdminWrite: CommitHook {
    /// Nil outside a request that may write, from an admin or from an API key of the cluster or a namespace.
    package static var current: AdminWrite? {
        Database.commitHook as? AdminWrite ?? (Database.commitHook as? CommitPrecondition)?.adminWrite
    }

    /// The name of all its entries.
    package static let actionName = "admin-write"
    /// The entry, its index entry, and the reads of its key and of the session.
    private static let addedOperations = 4
    private static let probeTimeout = Duration.seconds(1)

    package enum Mode: Sendable {
        /// The entry is stored in the commit of the write, if possible.
        case usual
        /// The entry is stored in the background.
        case bulk
        /// Like ``bulk``, and the login is not checked while the session's partition has no leader.
        case repair
    }

    private struct State {
        var usesRole = false
        var isAuthorized = false
        var logsInCommit: Bool
        /// Whether an attempt has carried the entry. Even after a timeout, it is stored if the write is.
        var hasAttachedEntry = false
        var isLogged = false
        var hasEnded = false
    }

    private let tally: SecurityLog.Tally
    private let login: ActingLogin
    private let database: Database
    private let mode: Mode
    private let state: Mutex<State>

    /// - Parameter tally: The content of the entry.
    package init(_ tally: SecurityLog.Tally, _ login: ActingLogin, _ database: Database, mode: Mode) {
        self.tally = tally
        self.login = login
        self.database = database
        self.mode = mode
        state = Mutex(State(logsInCommit: mode == .usual))
    }

    /// Notes that the caller has passed a check because they are an admin.
    package func noteUseOfRole() { state.withLock { $0.usesRole = true } }

    /// Checks the login before a handler that is only for admins, since it may have effects outside a transaction.
    ///
    /// - Throws: `recent-login-needed`, or a store error.
    package func authorize() async throws {
        do {
            _ = try await database.transact { try await login.require(.recentLogin, for: nil, $0) }
        } catch TransactionError.noLeader where mode == .repair {
            // The session's partition is unavailable, so the admin could not log in again either.
        }
        await didAuthorize()
    }

    private func didAuthorize() async {
        state.withLock {
            $0.usesRole = true
            $0.isAuthorized = true
        }
        if mode == .usual, !login.isSession, await !isLogAvailable() { state.withLock { $0.logsInCommit = false } }
    }

    /// Operators and API keys must be able to write to one partition while that of the log has no quorum.
    private func isLogAvailable() async -> Bool {
        let keys = [nil, tally.actor].map { tally.list.keys(of: $0).bytes }
        return (try? await database.transact(patience: Self.probeTimeout) { try await $0.get(keys, valueBytes: 0) })
            != nil
    }

    /// Ends the request, and returns its entry if no transaction has carried one.
    package func end() -> SecurityLog.Tally? {
        state.withLock { state in
            state.hasEnded = true
            return state.isAuthorized && !state.hasAttachedEntry ? tally : nil
        }
    }

    // MARK: CommitHook

    package func willCommit(_ txn: Transaction) async throws -> Bool {
        let known = state.withLock { $0 }
        guard known.usesRole, !known.isLogged, !known.hasEnded else { return false }
        if !known.isAuthorized {
            try await login.require(.recentLogin, for: nil, txn)
            await didAuthorize()
        }
        guard try await attachEntry(to: txn) else { return false }
        state.withLock { $0.hasAttachedEntry = true }
        return true
    }

    /// Returns whether the transaction has an entry afterwards.
    private func attachEntry(to txn: Transaction) async throws -> Bool {
        if login.findings.entries.contains(where: { txn.hasChanged($0.key(of: nil).bytes) }) { return true }
        guard state.withLock({ $0.logsInCommit }),
            txn.operationCount + Self.addedOperations <= TransactionLimits.operations
        else {
            return false
        }
        if txn.onlyDeletes { txn.allowDiskReserve() }
        let entry = try await tally.entry(in: txn)
        try await txn.save(entry, replacing: nil)
        login.note(entry)
        return true
    }

    package func didCommit() { state.withLock { $0.isLogged = true } }
}
