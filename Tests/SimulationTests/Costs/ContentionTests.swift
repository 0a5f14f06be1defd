import TestAssertions
import Testing

@testable import KVStore

@Suite struct ContentionTests {
    private static let range = KeyRange([KeySpace.namespaces, 1], [KeySpace.namespaces, 2])
    private static let busy = range.lower + [0]
    private static let others = (0..<200).map { [KeySpace.namespaces, 3, $0] }
    private static let domain: [[UInt8]] = [[KeySpace.domain, 0, 0, 1], [KeySpace.domain, 0, 0, 2]]

    /// Runs a transaction whose first attempts conflict on the busy key, and returns the last attempt's locks.
    private static func contended(
        _ database: Database,
        on busy: [UInt8] = busy,
        timeout: Duration = .seconds(5),
        _ read: (Transaction) async throws -> Void
    ) async throws -> [[UInt8]] {
        var attempts = 0
        return try await database.transact(patience: timeout) { transaction in
            try await read(transaction)
            attempts += 1
            if attempts <= Database.lockingAfter { _ = try await database.transact { $0.put([1], at: busy) } }
            transaction.delete(busy)
            return transaction.attempt.locked
        }.value
    }

    @Test func conflictsInARangeLockOnlyThatRange() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        try cluster.run {
            let locked = try await Self.contended(database) { transaction in
                _ = try await transaction.get(Self.others, valueBytes: 0)
                _ = try await transaction.scan(Self.range, limit: 10)
            }
            expectEqual(locked, [Self.range.lower])
        }
    }

    @Test func conflictsOnAKeyLockOnlyThatKey() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        try cluster.run {
            let locked = try await Self.contended(database) { transaction in
                _ = try await transaction.get(Self.others + [Self.busy], valueBytes: 0)
            }
            expectEqual(locked, [Self.busy])
        }
    }

    @Test func manyBusyKeysAreLockedInOneRound() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        try cluster.run {
            var attempts = 0
            let rounds = try await database.transact { transaction in
                _ = try await transaction.get(Self.others, valueBytes: 0)
                // Each attempt meets a writer of another key, until that key is locked.
                attempts += 1
                _ = try? await database.transact(patience: .milliseconds(100)) {
                    $0.put([1], at: Self.others[attempts])
                }
                transaction.put([1], at: Self.busy)
                return transaction.attempt.locked.count
            }.value
            expectEqual(attempts, Database.lockingAfter + 2)
            expectEqual(rounds, 1)
        }
    }

    @Test func aBurstOnOneSequenceNumberRetriesOnceEach() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        try cluster.run {
            try await withThrowingTaskGroup(of: Int.self) { group in
                for _ in 0..<60 { group.addTask { try await Self.increment(in: database) } }
                for try await attempts in group { expectComparison(attempts, <=, 2) }
            }
            try await expectEqual(database.transact { try await $0.bytes(Self.domain[0]) }.value, [60])
        }
    }

    /// Returns the number of attempts.
    private static func increment(in database: Database) async throws -> Int {
        var attempts = 0
        _ = try await database.transact { transaction in
            attempts += 1
            let last = try await transaction.bytes(domain[0])?.first ?? 0
            transaction.put([last + 1], at: domain[0])
        }
        return attempts
    }

    @Test func aQueuedTransactionLocksAfterHalfOfItsTime() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        let key = Self.domain[0]
        try cluster.run {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask {
                    var permit = RetryPermit()
                    try await permit.acquire(for: key, from: cluster, until: cluster.now + .seconds(1))
                    await cluster.sleep(.milliseconds(200))
                    permit.release()
                }
                let start = cluster.now
                _ = try await database.transact(patience: .seconds(2)) { transaction in
                    _ = try await transaction.get(key)
                    if transaction.attempt.locked.isEmpty { _ = try await database.transact { $0.put([1], at: key) } }
                    transaction.delete(key)
                }
                expectComparison(cluster.now, >, start + .seconds(1))
                try await group.waitForAll()
            }
        }
    }

    @Test func aWaiterThatTimesOutLeavesTheRetryQueue() throws {
        let cluster = try MeteredCluster()
        let key = Self.domain[0]
        try cluster.run {
            var first = RetryPermit()
            try await first.acquire(for: key, from: cluster, until: cluster.now + .seconds(1))
            await expectThrows(TransactionError.conflict(key: key)) {
                var second = RetryPermit()
                try await second.acquire(for: key, from: cluster, until: cluster.now + .seconds(1))
            }
            first.release()
            try await first.acquire(for: key, from: cluster, until: cluster.now + .seconds(1))
        }
    }

    @Test func aCommitThatIsOnlyLateIsNoConflict() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        try cluster.run {
            await expectThrows(TransactionError.overloaded) {
                _ = try await database.transact(patience: .seconds(1)) { _ -> Int in
                    await cluster.sleep(.milliseconds(600))
                    throw TransactionError.interrupted
                }
            }
        }
    }

    @Test func noLockIsTakenAfterTheDeadline() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        try cluster.run {
            await expectThrows(TransactionError.conflict(key: Self.domain[1])) {
                try await Self.contended(database, on: Self.domain[0], timeout: .seconds(1)) { transaction in
                    _ = try await transaction.get(Self.domain[0])
                    if !transaction.attempt.locked.isEmpty { await cluster.sleep(.seconds(1)) }
                    _ = try await transaction.get(Self.domain[1])
                }
            }
        }
    }

    @Test func aLockedValueThatWasNotKeptIsReadAgain() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        let key = Self.domain[1]
        let value = [UInt8](repeating: 7, count: 20_000)
        try cluster.run {
            _ = try await database.transact { $0.put(value, at: key) }
            let locked = try await Self.contended(database, on: Self.domain[0]) { transaction in
                try await expectEqual(transaction.get([key, Self.domain[0]], valueBytes: 1)[0]?.content, .bytes([7]))
                try await expectEqual(transaction.bytes(key), value)
            }
            expectEqual(locked, [key, Self.domain[0], key])
        }
    }
}
