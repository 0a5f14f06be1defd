import DomainAPIKeys
import KVService
import KVStore

extension EtcdAPI {
    /// etcd raises shorter TTLs to this.
    private static let minSeconds: Int64 = 2

    func grant(_ call: Call, _ body: Body) async throws -> Answer {
        let (seconds, id) = try body.read { (try $0.integer(1, "TTL"), try $0.integer(2, "ID")) }
        // The id of a lease tells whether it is from before a restore.
        guard id == 0 else { throw EtcdError.unimplemented("choosing the ID of a lease") }
        let view = try await open(call, for: [.write]).view
        let longest = view.namespace.maxLeaseSeconds
        guard seconds <= longest else { throw EtcdError.leaseTooLong }
        // First, so that its failure leaves no lease behind.
        let revision = try await view.present().revision
        let lease = try await view.grantLease(ttlSeconds: min(max(seconds, Self.minSeconds), longest))
        return header(revision).with(2, "ID", integer: lease.id.rawValue).with(3, "TTL", integer: lease.ttlSeconds)
    }

    /// Renews leases together, and responds in their order. One that has ended is no error: its response has no `TTL`.
    func keepAlive(_ call: Call, _ bodies: [Body]) async throws -> [Answer] {
        let ids = try bodies.map { body in try body.read { try $0.integer(1, "ID") } }
        let view = try await open(call, for: [.write]).view
        async let pendingHeader = promptHeader(of: view)
        let seconds = try await withThrowingTaskGroup(of: (Int64, Lease?).self) { renewals in
            for id in Set(ids) {
                renewals.addTask { (id, try await Self.unlessEnded { try await view.renewLease(LeaseID(number: id)) }) }
            }
            var seconds: [Int64: Int64] = [:]
            for try await (id, lease) in renewals { seconds[id] = lease?.ttlSeconds }
            return seconds
        }
        let header = await pendingHeader
        return ids.map { header.with(2, "ID", integer: $0).with(3, "TTL", integer: seconds[$0] ?? 0) }
    }

    func timeToLive(_ call: Call, _ body: Body) async throws -> Reply {
        let (id, listsKeys) = try body.read { (try $0.integer(1, "ID"), try $0.flag(2, "keys")) }
        let view = try await open(call, for: [.read]).view
        let found = try await Self.unlessEnded { try await view.lease(LeaseID(number: id)) }
        let present = try await view.present()
        var answer = header(present.revision).with(2, "ID", integer: id)
        guard let (lease, keys) = found else { return Reply(answer: answer.with(3, "TTL", integer: -1)) }
        // Zero during the margin by which the lease outlives its TTL.
        let now = present.snapshot.timestamp
        let left = (max(lease.expiresAt, now).rawValue - now.rawValue) / Timestamp(milliseconds: 1_000).rawValue
        answer = answer.with(3, "TTL", integer: left).with(4, "grantedTTL", integer: lease.ttlSeconds)
            .with(5, "keys", keys: listsKeys ? keys : [])
        return Reply(answer: answer, memory: [try view.shares.reserve(bytes: 3 * answer.sizeBytes)])
    }

    func revoke(_ call: Call, _ body: Body) async throws -> Answer {
        let id = try body.read { try $0.integer(1, "ID") }
        let view = try await open(call, for: [.write]).view
        let revoked = try await view.revokeLease(LeaseID(number: id))
        // Any other error would tell the client that the lease still exists.
        guard let revision = try? await view.revision(at: revoked) else { throw EtcdError.timedOut }
        return header(revision)
    }

    func leases(_ call: Call, _ body: Body) async throws -> Reply {
        try body.read { _ in }
        let view = try await open(call, for: [.read]).view
        let leases = try await view.leases(after: nil, limit: ServiceLimits.leases).leases
        let answer = header(try await view.present().revision)
            .with(2, "leases", messages: leases.map { Answer().with(1, "ID", integer: $0.id.rawValue) })
        return Reply(answer: answer, memory: [try view.shares.reserve(bytes: 3 * answer.sizeBytes)])
    }

    private static func unlessEnded<Value>(_ body: () async throws -> Value) async throws -> Value? {
        do { return try await body() } catch let error as ServiceError where error.code == .leaseNotFound { return nil }
    }
}
