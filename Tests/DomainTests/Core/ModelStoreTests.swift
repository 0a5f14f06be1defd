import KVStore
import ModelStore
import Raft
import TestAssertions
import Testing

/// The model must follow the store's contract, because all tests that use it rely on that.
@Suite struct ModelStoreTests {
    private let backend = ModelBackend()
    private var database: Database { Database(backend) }
    private let a: [UInt8] = [1]
    private let b: [UInt8] = [2]

    @Test func snapshotsAreImmutable() async throws {
        let first = try await database.transact { try $0.insert([1], at: a) }.timestamp
        _ = try await database.transact { $0.put([2], at: a) }
        _ = try await database.transact { $0.delete(a) }
        try await expectEqual(database.snapshot(at: first).get(a)?.content, .bytes([1]))
        try await expectNil(database.snapshot().get(a))
    }

    @Test func batchReadsAreLimited() async throws {
        let snapshot = try await database.snapshot()
        let keys = (0...TransactionLimits.operations).map { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
        try await expectEqual(snapshot.get(Array(keys.dropLast())).count, TransactionLimits.operations)
        await expectThrows(TransactionError.self) { try await snapshot.get(keys) }
        await expectThrows(TransactionError.self) { try await snapshot.get([[UInt8]]()) }
    }

    @Test func concurrentIncrementsAreSerialized() async throws {
        await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<20 {
                group.addTask {
                    _ = try await database.transact { transaction in
                        let value = try await transaction.bytes(a)?[0] ?? 0
                        await Task.yield()
                        transaction.put([value + 1], at: a)
                    }
                }
            }
        }
        try await expectEqual(database.snapshot().get(a)?.content, .bytes([20]))
    }

    @Test func anInsertIntoAScannedRangeConflicts() async throws {
        let range = KeyRange([1], [9])
        var runs = 0
        let committed = try await database.transact { transaction in
            runs += 1
            let count = try await transaction.scan(range, limit: 10).entries.count
            if runs == 1 { _ = try await database.transact { try $0.insert([], at: b) } }
            transaction.put([UInt8(count)], at: [10])
        }
        expectEqual(runs, 2)
        try await expectEqual(database.snapshot(at: committed.timestamp).get([10])?.content, .bytes([1]))
    }

    @Test func changesAreReturnedInWholeCommits() async throws {
        let range = KeyRange([0], [9])
        let start = try await database.snapshot().timestamp
        let first = try await database.transact { ($0.put([1], at: a), $0.put([1], at: b)) }.timestamp
        let second = try await database.transact { $0.delete(b) }.timestamp
        let part = try await database.changes(in: range, after: start, limit: 1)
        expectEqual(part.entries.map(\.key), [a, b])
        expectEqual(part.next, first)
        expect(!part.isComplete)
        let rest = try await database.changes(in: range, after: first)
        expectEqual(rest.entries, [.init(key: b, timestamp: second, entry: nil)])
        expect(rest.isComplete)
        let all = try await database.changes(in: range, after: start)
        expectEqual(all.entries.map(\.timestamp), [first, second])
        expectComparison(all.next, >, second)
        backend.forget(before: all.next)
        await expectThrows(TransactionError.snapshotTooOld) { try await database.changes(in: range, after: start) }
    }

    @Test func aWaitForChangesEndsOnAWriteOrATimeout() async throws {
        let range = KeyRange(a, [1, 0])
        let start = try await database.snapshot().timestamp
        async let change = database.changes(in: range, after: start, wait: .seconds(10))
        _ = try await database.transact { $0.put([1], at: b) }
        let version = try await database.transact { $0.put([1], at: a) }.timestamp
        let told = try await change
        expectEqual(told.entries.map(\.timestamp), [version])
        let nothing = try await withThrowingTaskGroup(of: Changes?.self) { group in
            group.addTask { try await database.changes(in: range, after: told.next, wait: .seconds(10)) }
            group.addTask {
                while !Task.isCancelled {
                    backend.advance(by: .seconds(1))
                    await Task.yield()
                }
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
        expectEqual(nothing?.entries, [])
        let waiting = Task { try await database.changes(in: range, after: told.next, wait: .seconds(10)) }
        waiting.cancel()
        try await expectEqual(waiting.value.entries, [])
    }

    @Test func boundsAndTypesAreEnforced() async throws {
        _ = try await database.transact { try $0.add(5, to: a, floor: 0) }
        await expectThrows(TransactionError.refused(.boundReached, key: a)) {
            try await database.transact { try $0.add(-6, to: a, floor: 0) }
        }
        await expectThrows(TransactionError.refused(.boundReached, key: a)) {
            try await database.transact { try $0.add(.max, to: a) }
        }
        await expectThrows(TransactionError.refused(.wrongType, key: a)) {
            try await database.transact { $0.put([1], at: a) }
        }
        await expectThrows(TransactionError.refused(.checkFailed, key: a)) {
            try await database.transact { try $0.insert([1], at: a) }
        }
        await expectThrows(TransactionError.refused(.checkFailed, key: b)) {
            try await database.transact { $0.check(b, .exists) }
        }
        try await expectEqual(database.snapshot().get(a)?.content, .counter(5))
    }

    @Test func repeatedConflictsSwitchToLockingReads() async throws {
        var runs = 0
        _ = try await database.transact { transaction in
            runs += 1
            let value = try await transaction.bytes(a)
            // A younger transaction interferes until the key is locked.
            _ = try? await database.transact(patience: .milliseconds(1)) { $0.put([9], at: a) }
            transaction.put((value ?? []) + [1], at: b)
        }
        expectEqual(runs, Database.lockingAfter + 1)
    }

    /// After a failed lock request, both the lock's existence and its number are unknown. The attempt must not commit,
    /// even if the closure ignores the error.
    @Test func nothingCommitsAfterAFailedLock() async throws {
        let a = [KeySpace.domain, 1]
        var runs = 0
        await expectThrows(TransactionError.noLeader) {
            try await database.transact { transaction in
                runs += 1
                let isLocking = runs > Database.lockingAfter
                if isLocking { backend.failures = FailureOdds(noLeader: 1_000) }
                _ = try? await transaction.bytes(a)
                backend.failures = .none
                if !isLocking { _ = try? await database.transact(patience: .milliseconds(1)) { $0.put([9], at: a) } }
                transaction.put([1], at: b)
            }
        }
        expectEqual(runs, Database.lockingAfter + 1)
        try await expectNil(database.snapshot().get(b))
    }

    @Test func anUnknownCommitMayTakeEffectLate() async throws {
        backend.failures = FailureOdds(unknownWithLateEffect: 1_000)
        await expectThrows(TransactionError.unknown) { try await database.transact { try $0.insert([1], at: a) } }
        backend.failures = .none
        backend.settle()
        try await expectEqual(database.snapshot().get(a)?.content, .bytes([1]))
    }

    @Test func anInsertMakesRetriesIdempotent() async throws {
        backend.failures = .each(perMille: 100)
        var committed = 0
        for number in 0..<300 {
            let key: [UInt8] = [7, UInt8(number >> 8), UInt8(number & 0xFF)]
            var isDone = false
            while !isDone {
                do {
                    _ = try await database.transact { transaction in
                        try transaction.insert([], at: key)
                        try transaction.add(1, to: a)
                    }
                    isDone = true
                } catch TransactionError.refused(.checkFailed, _) {
                    isDone = true
                } catch is TransactionError {}
            }
            committed += 1
        }
        backend.failures = .none
        backend.settle()
        try await expectEqual(database.snapshot().get(a)?.content, .counter(Int64(committed)))
    }

    @Test func aGarbageCollectedSnapshotCannotBeRead() async throws {
        let first = try await database.transact { try $0.insert([1], at: a) }.timestamp
        backend.forget(before: first.next)
        await expectThrows(TransactionError.snapshotTooOld) { try await database.snapshot(at: first).get(a) }
    }
}
