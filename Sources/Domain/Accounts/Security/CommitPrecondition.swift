package import KVStore
import Synchronization  // impure: the tasks of one request share its state

/// Makes the first write of an operation conditional, whichever service runs the transaction.
///
/// The check runs after the transaction's reads and before its commit. If it finds a record unchanged that the
/// transaction has read, any later change to that record makes the commit conflict, and both run again.
package final class CommitPrecondition: CommitHook {
    private struct State {
        var isPending = true
        var notifiesAdminWrite = false
    }

    /// The request's own hook, which still applies.
    let adminWrite = AdminWrite.current
    private let check: @Sendable () async throws -> Void
    private let state = Mutex(State())

    private init(_ check: @escaping @Sendable () async throws -> Void) { self.check = check }

    /// Runs `operation`, whose transactions must not overlap. An error of `check` fails the current one.
    package static func require<Value>(
        _ check: @escaping @Sendable () async throws -> Void,
        during operation: () async throws -> Value
    ) async throws -> Value {
        let hook = CommitPrecondition(check)
        defer { hook.state.withLock { $0.isPending = false } }
        return try await Database.$commitHook.withValue(hook) { try await operation() }
    }

    package func willCommit(_ txn: Transaction) async throws -> Bool {
        if state.withLock({ $0.isPending }) { try await ReadScope.outside { try await check() } }
        let notifies = try await adminWrite?.willCommit(txn) ?? false
        state.withLock { $0.notifiesAdminWrite = notifies }
        return true
    }

    package func didCommit() {
        let notifies = state.withLock { state in
            state.isPending = false
            return state.notifiesAdminWrite
        }
        if notifies { adminWrite?.didCommit() }
    }
}
