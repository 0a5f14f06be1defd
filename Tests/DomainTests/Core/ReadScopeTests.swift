import KVStore
import ModelStore
import TestAssertions
import Testing

@Suite struct ReadScopeTests {
    private struct Rejected: Error {}

    private let model = ModelBackend()
    private let database: Database
    private let a: [UInt8] = [1]
    private let b: [UInt8] = [2]

    init() { database = Database(model) }

    private func request(_ body: () async throws -> Void) async throws {
        try await ReadScope.run(on: database, body)
    }

    private func read(_ key: [UInt8]) async throws -> StoredEntry.Content? {
        try await database.snapshot().get(key)?.content
    }

    /// Commits as another request would.
    private func write(_ value: UInt8, at key: [UInt8]) async throws {
        _ = try await ReadScope.outside { try await database.transact { $0.put([value], at: key) } }
    }

    private func copy(_ txn: Transaction) async throws { txn.put(try await txn.bytes(a) ?? [], at: b) }

    @Test func expectedKeysShareATripAndNoKeyIsReadTwice() async throws {
        try await request {
            ReadScope.expect([b])
            _ = try await (read(a), read(b), read(a))
            _ = try await database.transact(copy)
        }
        expectEqual(model.reads, 1)
    }

    @Test(arguments: [false, true]) func aFullCacheDropsEntriesAndKeepsItsTimestamp(scans: Bool) async throws {
        let large = (0..<50).map { [9, UInt8($0)] }
        for key in large { _ = try await database.transact { $0.put([UInt8](repeating: 0, count: 100_000), at: key) } }
        try await write(1, at: a)
        try await request {
            _ = try await read(a)
            try await write(2, at: a)
            let snapshot = try await database.snapshot()
            for key in large {
                if scans {
                    try await expectEqual(snapshot.scan(KeyRange(key, key + [0]), limit: 1).entries.count, 1)
                } else {
                    // The read that fills the cache also needs a key that it drops.
                    try await expectEqual(snapshot.get([b, key]).map { $0 != nil }, [false, true])
                }
            }
            let before = model.reads
            for _ in 0..<2 { try await expectEqual(read(a), .bytes([1])) }
            expectEqual(model.reads, before + 1)
        }
    }

    @Test func aCommitRenewsTheSnapshotAndKeepsWhatItProves() async throws {
        let counter: [UInt8] = [3]
        try await request {
            _ = try await (read(a), read(counter))
            try await write(7, at: a)
            let committed = try await database.transact { txn in
                txn.put([8], at: b)
                try txn.add(2, to: counter)
            }
            let before = model.reads
            try await expectEqual(database.snapshot().get(b), StoredEntry(.bytes([8]), version: committed.timestamp))
            expectEqual(model.reads, before)
            try await expectEqual(read(a), .bytes([7]))
            try await expectEqual(read(counter), .counter(2))
        }
    }

    enum Renewal: CaseIterable {
        case changeFeed, failedTransaction, age, explicit
    }

    @Test(arguments: Renewal.allCases) func theSnapshotIsRenewed(after renewal: Renewal) async throws {
        try await request {
            let first = try await database.snapshot()
            _ = try await first.get(a)
            try await write(7, at: a)
            try await expectNil(read(a))
            switch renewal {
            case .changeFeed: _ = try await database.changes(in: KeyRange(a, b), after: first.timestamp)
            case .failedTransaction: _ = try? await database.transact { _ in throw Rejected() }
            case .age: model.advance(by: .seconds(5))
            case .explicit: ReadScope.renew()
            }
            try await expectEqual(read(a), .bytes([7]))
        }
    }

    @Test(arguments: [false, true]) func aCachedReadEntersTheReadSet(isOutdated: Bool) async throws {
        try await request {
            _ = try await read(a)
            try await write(7, at: a)
            if isOutdated { ReadScope.renew() }
            _ = try await database.transact(copy)
        }
        try await expectEqual(read(b), .bytes([7]))
    }

    @Test func anExpectedKeyThatIsNotReadCausesNoConflict() async throws {
        var runs = 0
        _ = try await database.transact { txn in
            runs += 1
            txn.expect([[3]])
            try await copy(txn)
            try await write(7, at: [3])
        }
        expectEqual(runs, 1)
    }

    @Test func anOutdatedSnapshotSavesTheReadsOfATransactionThatCommits() async throws {
        try await request {
            _ = try await read(a)
            ReadScope.renew()
            _ = try await database.transact(copy)
        }
        expectEqual(model.reads, 1)
    }

    enum Decision: CaseIterable {
        case writeNothing, reject, beRefused, askTheTime
    }

    @Test(arguments: Decision.allCases) func anOutdatedSnapshotDecidesNothingElse(_ decision: Decision) async throws {
        try await request {
            _ = try await read(a)
            let key = decision == .askTheTime ? b : a
            try await write(7, at: key)
            let written = try require(try await database.snapshot(at: model.timestamp(patience: .zero)).get(key))
            ReadScope.renew()
            let isCurrent = try await database.transact { txn in
                if try await txn.get(a) != nil { return true }
                switch decision {
                case .writeNothing: break
                case .reject: throw Rejected()
                case .beRefused: txn.check(b, .exists)
                case .askTheTime:
                    txn.put([], at: [3])
                    return try await txn.startTimestamp() > written.version
                }
                return false
            }
            expect(isCurrent.value)
        }
    }

    @Test func workForOthersAndTasksThatOutliveTheRequestReadAfresh() async throws {
        let (ended, end) = AsyncStream.makeStream(of: Void.self)
        var later: Task<StoredEntry.Content?, any Error>?
        try await request {
            _ = try await read(a)
            try await write(7, at: a)
            try await expectEqual(ReadScope.outside { try await read(a) }, .bytes([7]))
            later = Task {
                for await _ in ended {}
                return try await read(a)
            }
        }
        end.finish()
        try await expectEqual(later?.value, .bytes([7]))
    }
}
