import DomainAPIKeys
import KVService
import KVStore

/// One call of Leader or Observe, which report the oldest key of an election.
struct ElectionReader: Sendable {
    private struct Reading {
        /// Both are nil if the election has no key.
        var key: [UInt8]?
        var reply: EtcdAPI.Reply?
        let timestamp: Timestamp
    }

    private let etcd: EtcdAPI
    private let contest: Contest

    init(_ etcd: EtcdAPI, _ call: EtcdAPI.Call, _ body: Body) async throws {
        let name = try body.read { try $0.bytes(1, "name") }
        self.etcd = etcd
        contest = try await Contest(named: name, etcd, call, scopes: [.read])
    }

    /// Returns nil if the election has no key.
    func leader() async throws -> EtcdAPI.Reply? { try await read().reply }

    /// Sends the leader and each of its proclamations, until it fails or is cancelled. After a leader's deletion it reads
    /// the present, as etcd does, so it may miss a leader that has already resigned.
    func observe(_ send: (Answer) async throws -> Void) async throws {
        while true {
            let present = try await sendPresentLeader(send)
            var leader = present.key
            try await contest.watch(KeySelection(prefix: contest.prefix), after: present.timestamp) { change in
                guard leader == nil || leader == change.key else { return false }
                guard let entry = change.entry else { return true }
                leader = change.key
                let record = try KeyRecord(key: change.key, entry)
                let holding = Holding(contest.view)
                try await retryingDuringOutage {
                    holding.release()
                    try holding.add([record])
                }
                try await send(answer(record, at: change.timestamp))
                withExtendedLifetime(holding) {}
                return false
            }
        }
    }

    /// Returns its key, and the timestamp of the read. The response's memory is freed before the caller waits.
    private func sendPresentLeader(
        _ send: (Answer) async throws -> Void
    ) async throws -> (key: [UInt8]?, timestamp: Timestamp) {
        let reading = try await retryingDuringOutage { try await read() }
        if let reply = reading.reply { try await send(reply.answer) }
        withExtendedLifetime(reading) {}
        return (reading.key, reading.timestamp)
    }

    private func read() async throws -> Reading {
        let request = RangeRequest(oldestKeyWithPrefix: contest.prefix)
        return try await retryingDuringContention {
            try await Holding.waiting(in: contest.view) { holding in
                try await contest.view.read(at: nil) { source, revision in
                    guard let snapshot = source.snapshot else { preconditionFailure("a read must have a snapshot") }
                    let found = try await RangeReader(request: request, source: source, holding: holding).read()
                    guard let record = found.records.first else { return Reading(timestamp: snapshot.timestamp) }
                    let reply = EtcdAPI.Reply(answer: answer(record, at: revision), memory: holding.memory)
                    return Reading(key: record.key, reply: reply, timestamp: snapshot.timestamp)
                }
            }
        }
    }

    private func answer(_ leader: KeyRecord, at revision: Timestamp) -> Answer {
        etcd.header(revision).with(2, "kv", record: leader)
    }
}
