import DomainAPIKeys
import KVService
import KVStore

/// etcd's Election service. An election is a lock whose keys have values: see ``Contest``.
///
/// - A repeated Campaign always writes its key, so observers may see the same value twice, and its header has the
///   revision of that write.
/// - Proclaim never creates a key, even with `rev` 0.
/// - As in etcd, rejections such as "election: no leader" have code 2, and status 500 in JSON. Gala's metrics and logs
///   count them as 409.
extension EtcdAPI {
    func campaign(_ call: Call, _ body: Body) async throws -> Answer {
        let (name, number, value) = try body.read {
            (try $0.bytes(1, "name"), try $0.integer(2, "lease"), try $0.bytes(3, "value"))
        }
        let contest = try await Contest(named: name, self, call, scopes: [.read, .write])
        let lease = try await contest.view.contenderLease(number: number)
        let attempt = LockAttempt(contest: contest, lease: lease, value: value)
        let revisions = try await withElectionErrors { try await attempt.acquire() }
        let leader = Answer().with(1, "name", bytes: name).with(2, "key", bytes: attempt.key)
            .with(3, "rev", integer: revisions.created.rawValue).with(4, "lease", integer: lease.rawValue)
        return header(revisions.written).with(2, "leader", message: leader)
    }

    /// Like etcd, it checks only that the key has not been deleted since its campaign, and not that it is the oldest.
    func proclaim(_ call: Call, _ body: Body) async throws -> Answer {
        let (leader, value) = try body.read { (try LeaderKey(in: &$0), try $0.bytes(2, "value")) }
        let view = try await open(call, for: [.read, .write]).view
        let lease = try await view.contenderLease(number: leader.lease)
        let committed = try await withElectionErrors {
            try await retryingDuringContention {
                try await view.transact(bytes: body.sizeBytes) { transaction in
                    let record = try await transaction.records(at: nil).get(leader.key, .metadata)
                    guard let record, leader.matches(record) else { throw EtcdError.notElected }
                    _ = try await transaction.put(value, at: leader.key, lease: lease)
                }
            }
        }
        return header(committed.timestamp)
    }

    func resign(_ call: Call, _ body: Body) async throws -> Answer {
        let leader = try body.read { try LeaderKey(in: &$0) }
        let view = try await open(call, for: [.read, .write]).view
        return header(try await view.deleteContender(leader.key, if: leader.matches))
    }

    func leader(_ call: Call, _ body: Body) async throws -> Reply {
        guard let reply = try await ElectionReader(self, call, body).leader() else { throw EtcdError.nobodyElected }
        return reply
    }

    private func withElectionErrors<Value>(_ request: () async throws -> Value) async throws -> Value {
        do { return try await request() } catch let error where EtcdError(error) == .leaseNotFound {
            throw EtcdError.leaseNotFound.inElection
        }
    }
}

/// The result of `Campaign`. It identifies the leader's key in later calls.
private struct LeaderKey {
    let key: [UInt8]
    let created: Int64
    let lease: Int64

    func matches(_ record: KeyRecord) -> Bool { record.created.rawValue == created }
}

extension LeaderKey {
    init(in request: inout Message) throws {
        let leader = try request.message(1, "leader") { message in
            _ = try message.bytes(1, "name")
            return LeaderKey(
                key: try message.bytes(2, "key"),
                created: try message.integer(3, "rev"),
                lease: try message.integer(4, "lease")
            )
        }
        guard let leader else { throw EtcdError.noLeaderKey }
        guard !leader.key.isEmpty else { throw EtcdError.emptyKey.inElection }
        self = leader
    }
}
