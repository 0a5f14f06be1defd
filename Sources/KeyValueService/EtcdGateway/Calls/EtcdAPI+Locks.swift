import DomainAPIKeys
import KVService
import KVStore

/// etcd's Lock service. See ``Contest``.
extension EtcdAPI {
    func lock(_ call: Call, _ body: Body) async throws -> Answer {
        let (name, number) = try body.read { (try $0.bytes(1, "name"), try $0.integer(2, "lease")) }
        let contest = try await Contest(named: name, self, call, scopes: [.read, .write])
        let attempt = LockAttempt(contest: contest, lease: try await contest.view.contenderLease(number: number))
        return header(try await attempt.acquire().held).with(2, "key", bytes: attempt.key)
    }

    func unlock(_ call: Call, _ body: Body) async throws -> Answer {
        let key = try body.read { try $0.bytes(1, "key") }
        guard !key.isEmpty else { throw EtcdError.emptyKey }
        let view = try await open(call, for: [.write]).view
        return header(try await view.deleteContender(key) { _ in true })
    }
}
