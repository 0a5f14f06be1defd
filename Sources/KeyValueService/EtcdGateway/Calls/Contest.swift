import APIRequestHandling
import DomainAPIKeys
import KVService
import KVStore

/// The keys of one lock or election, as one call sees them. They are those of the Go client's `Mutex` and `Election`.
///
/// Each contender creates `NAME/LEASE` with its lease. The oldest key holds the lock, or leads the election.
struct Contest: Sendable {
    let view: NamespaceView
    /// The name and a slash.
    let prefix: [UInt8]
    private let etcd: EtcdAPI
    private let caller: Caller?

    init(named name: [UInt8], _ etcd: EtcdAPI, _ call: EtcdAPI.Call, scopes: [APIKeyScope]) async throws {
        self.etcd = etcd
        (view, caller) = try await etcd.open(call, for: scopes)
        prefix = name + "/".utf8
        // A range that is cut to the API key's prefix could hide the oldest key.
        try view.scope.check(prefix)
    }

    /// Passes each later change of the keys to `isDone`, until that returns true.
    ///
    /// It also returns if the history is gone. The caller then reads the present, which needs no history.
    func watch(
        _ keys: KeySelection,
        after timestamp: Timestamp,
        until isDone: (Changes.Change) async throws -> Bool
    ) async throws {
        do {
            var watch = try await retryingDuringOutage { try await view.watch(keys, after: view.cursor(at: timestamp)) }
            while true {
                let page = try await etcd.nextPage(of: &watch, in: view, for: caller)
                defer { withExtendedLifetime(page) {} }
                for commit in page.commits {
                    for change in commit.events where try await isDone(change) { return }
                }
            }
        } catch let error where EtcdError(error) == .compacted {
            return
        }
    }
}

extension NamespaceView {
    /// The TTL of the lease that etcd grants for a contender without one. Nothing renews it.
    private static let defaultContenderSeconds: Int64 = 60

    /// Returns the lease that a request names, or a new one for zero.
    func contenderLease(number: Int64) async throws -> LeaseID {
        guard number == 0 else { return LeaseID(number: number) }
        return try await grantLease(ttlSeconds: min(Self.defaultContenderSeconds, namespace.maxLeaseSeconds)).id
    }

    /// Deletes a contender's key if it exists and meets the condition.
    ///
    /// - Returns: The revision of the deletion, or else the namespace's.
    func deleteContender(_ key: [UInt8], if condition: (KeyRecord) -> Bool) async throws -> Timestamp {
        let (isDeleted, timestamp) = try await retryingDuringContention {
            try await transact(bytes: key.count) { transaction in
                let record = try await transaction.records(at: nil).get(key, .metadata)
                guard let record, condition(record) else { return false }
                try transaction.delete(record)
                return true
            }
        }
        return isDeleted ? timestamp : try await revision(at: timestamp)
    }
}
