import DomainAPIKeys
import KVService
import KVStore

/// etcd's Lock service. See ``LockAttempt``.
extension EtcdAPI {
    /// The TTL of the lease that etcd grants for a request without one. Nothing renews it.
    private static let defaultLockSeconds: Int64 = 60

    func lock(_ call: Call, _ body: Body) async throws -> Answer {
        let (name, number) = try body.read { (try $0.bytes(1, "name"), try $0.integer(2, "lease")) }
        let (view, caller) = try await open(call, for: [.read, .write])
        let prefix = name + "/".utf8
        // A range that is cut to the API key's prefix could hide the holder.
        try view.scope.check(prefix)
        var lease = LeaseID(number: number)
        if number == 0 {
            let seconds = min(Self.defaultLockSeconds, view.namespace.maxLeaseSeconds)
            lease = try await view.grantLease(ttlSeconds: seconds).id
        }
        let attempt = LockAttempt(etcd: self, view: view, caller: caller, prefix: prefix, lease: lease)
        return header(try await attempt.acquire()).with(2, "key", bytes: attempt.key)
    }

    func unlock(_ call: Call, _ body: Body) async throws -> Answer {
        let key = try body.read { try $0.bytes(1, "key") }
        guard !key.isEmpty else { throw EtcdError.emptyKey }
        let view = try await open(call, for: [.write]).view
        let (existed, timestamp) = try await retryingDuringContention {
            try await view.transact(bytes: key.count) { transaction in
                guard let record = try await transaction.records(at: nil).get(key, .metadata) else { return false }
                try transaction.delete(record)
                return true
            }
        }
        return header(existed ? timestamp : try await view.revision(at: timestamp))
    }
}
