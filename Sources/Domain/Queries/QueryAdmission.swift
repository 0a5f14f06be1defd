import DomainCore
import KVStore
import Synchronization  // impure: a briefly held lock around two counts

/// Limits the queries that a node runs at once for waiting callers.
///
/// A query can scan for seconds, so the limit on requests per second does not bound their load on the store.
final class QueryAdmission: Sendable {
    static let maxPerUser = 16
    static let maxPerNode = 64

    /// The user of each running query.
    private let running = Mutex<[UserID]>([])

    /// Each successful call must be followed by ``leave(_:)``.
    func enter(_ user: UserID) throws(TransactionError) {
        let isAdmitted = running.withLock { running in
            guard running.count < Self.maxPerNode, running.count(where: { $0 == user }) < Self.maxPerUser else {
                return false
            }
            running.append(user)
            return true
        }
        guard isAdmitted else { throw .overloaded }
    }

    func leave(_ user: UserID) {
        running.withLock { running in
            if let index = running.firstIndex(of: user) { running.remove(at: index) }
        }
    }
}
