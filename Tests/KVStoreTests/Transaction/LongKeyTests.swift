import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The longest user key is stored after a key-space byte. If it can be written, it must be readable.
@Suite struct LongKeyTests {
    private static let key = [UInt8](repeating: UInt8(ascii: "k"), count: KeyValueLimits.keyBytes)

    private let started: StartedCluster

    init() throws { started = try StartedCluster(partitions: 2) }

    private func value(_ key: [UInt8], _ consistency: ReadConsistency, at node: UInt64) throws -> [UInt8]? {
        var response: Result<VersionedValue?, KeyValueError>?
        started.cluster.loop(node).value(of: key, consistency) { response = $0 }
        started.cluster.run(milliseconds: 20_000) { response != nil }
        return try require(response).get()?.bytes
    }

    private func write(_ value: [UInt8]?, at key: [UInt8]) throws -> KeyVersion {
        var response: Result<KeyVersion, KeyValueError>?
        started.cluster.loop(1).write(value, at: key, if: .none, patience: .seconds(5)) { response = $0 }
        started.cluster.run(milliseconds: 20_000) { response != nil }
        return try require(response).get()
    }

    private func lockingRead(_ key: [UInt8]) throws -> StoredEntry? {
        var response: Result<(StoredEntry?, TransactionAttempt), TransactionError>?
        let loop = started.cluster.loop(1)
        loop.readLocking(key, loop.transactionAttempt(age: nil), patience: .seconds(5)) { response = $0 }
        started.cluster.run(milliseconds: 20_000) { response != nil }
        let (entry, attempt) = try require(response).get()
        loop.abandon(attempt)
        return entry
    }

    @Test func theLongestKeyIsWrittenReadAndRemoved() throws {
        let stored = OperatorKeys.stored(Self.key)
        let before = try started.timestamp()
        for node in started.cluster.ids.map(\.rawValue) {
            try expectNil(value(Self.key, .linearizable, at: node))
            try expectNil(value(Self.key, .stale, at: node))
        }
        for text in ["one", "two"] {
            let version = try write(Array(text.utf8), at: Self.key)
            let moment = try require(version.timestamp)
            for node in started.cluster.ids.map(\.rawValue) {
                try expectEqual(value(Self.key, .linearizable, at: node), Array(text.utf8))
                try expectEqual(
                    started.read([stored], at: moment, node: node).first??.content,
                    .bytes(Array(text.utf8))
                )
                try expectEqual(started.read([stored], at: before, node: node), [nil])
            }
            try expectEqual(lockingRead(stored)?.content, .bytes(Array(text.utf8)))
        }
        // Lets all nodes catch up.
        started.cluster.run(milliseconds: 1_000)
        for node in started.cluster.ids.map(\.rawValue) {
            try expectEqual(value(Self.key, .stale, at: node), Array("two".utf8))
        }
        let start = try started.timestamp()
        let draft = TransactionDraft(start: start, reads: [stored], changes: [.init(key: stored, .put([3]))])
        expect(try started.commit(draft)?.get() != nil)
        _ = try write(nil, at: Self.key)
        try expectNil(value(Self.key, .linearizable, at: 2))
        started.cluster.end()
    }

    @Test func aLongerKeyIsRejectedOnSubmission() throws {
        let longer = Self.key + [1]
        for consistency in [ReadConsistency.linearizable, .stale] {
            let error = expectThrows(KeyValueError.self) { try value(longer, consistency, at: 1) }
            guard case .invalid(field: "key", rule: _)? = error else {
                Issue.record("refused with \(String(describing: error))")
                continue
            }
        }
        expectThrows(KeyValueError.self) { try write([1], at: longer) }
        started.cluster.end()
    }
}
