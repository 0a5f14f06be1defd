import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations

@Suite struct SharedCommitsTests {
    private let time = VirtualTime()

    /// Lets 32 homes of a busy node add 1 to a counter at once. Returns the timestamps of those that succeed.
    private func commit(failing: UInt8? = nil, odds: FailureOdds = .none) throws -> [Timestamp] {
        // One of them has the operators' keys.
        time.model.divide(into: 5)
        let services = Services(database: Database(time.model), ids: CountingIDs())
        let shared = SharedCommits(services, permits: 32) { try await time.sleep($0) }
        return try time.run(within: .seconds(5)) {
            for _ in 0..<8 { _ = try await shared.transact(at: Home(0)) { _ in 0 } }
            time.model.failures = odds
            return await withTaskGroup(of: Timestamp?.self) { group in
                for number in stride(from: UInt8(0), to: 64, by: 2) {
                    group.addTask {
                        let result = try? await shared.transact(at: Home(number)) { txn -> UInt8 in
                            try txn.add(1, to: JobTests.Count.key)
                            if number == failing { throw RecordError("this job fails") }
                            return number
                        }
                        return result?.value == number ? result?.timestamp : nil
                    }
                }
                var timestamps: [Timestamp] = []
                for await case let timestamp? in group { timestamps.append(timestamp) }
                return timestamps
            }
        }
    }

    private var counter: StoredEntry.Content? {
        time.model.contents.first { $0.key == JobTests.Count.key }?.entry.content
    }

    @Test func theHomesOfAPartitionShareOneCommit() throws {
        let timestamps = try commit()
        expectEqual(timestamps.count, 32)
        expectEqual(Set(timestamps).count, 4)
        expectEqual(counter, .counter(32))
    }

    @Test func aFailingJobDoesNotFailTheOthers() throws {
        try expectEqual(commit(failing: 6).count, 31)
        expectEqual(counter, .counter(31))
    }

    @Test func anUnknownOutcomeIsNotRepeated() throws {
        var odds = FailureOdds.none
        odds.unknownWithEffect = 1_000
        expect(try commit(odds: odds).isEmpty)
        expectEqual(counter, .counter(32))
    }

    @Test(arguments: [false, true])
    func aLoneCommitReadsAgainOnlyIfAKnownKeyHasChanged(isChanged: Bool) throws {
        let database = Database(time.model)
        let shared = SharedCommits(Services(database: database, ids: CountingIDs()), permits: 32) { _ in }
        let key = JobTests.Count.key
        let (seen, trips) = try time.run(within: .seconds(5)) {
            _ = try await database.transact { $0.put([1], at: key) }
            let known = try await database.snapshot().remembering()
            _ = try await known.get(key)
            if isChanged { _ = try await database.transact { $0.put([2], at: key) } }
            var seen: StoredEntry.Content?
            let trips = try await time.model.trips {
                seen = try await shared.transact(at: Home(0), knownAt: known) { txn in
                    let content = try await txn.get(key)?.content
                    txn.put([3], at: key)
                    return content
                }.value
            }
            return (seen, trips.count)
        }
        expectEqual(seen, .bytes(isChanged ? [2] : [1]))
        expectEqual(trips, isChanged ? 2 : 1)
    }

    @Test func theReceiptsOfABusyPartitionShareCommits() throws {
        time.model.divide(into: 1)
        let platform = TestDomain(time.model)
        let outside = TestTransport()
        let node = MoneyNode(time.model, platform.services.ids, outside: outside, pacer: time.pacer {}) {
            try await time.sleep($0)
        }
        let donors = (100..<140 as Range<UInt64>).map { UserID($0) }
        let mailed = try time.run(within: .seconds(60)) {
            let cause = try await platform.cause()
            return try await time.running(node.workers) {
                for donor in donors {
                    try await time.sleep(.milliseconds(50))
                    try await node.createUser(donor)
                    _ = try await platform.take(100, by: donor, key: "top-up")
                    _ = try await platform.give([(cause, 100)], from: donor, key: "gift")
                }
                try await time.sleep(.seconds(5))
                return await outside.mails.count
            }
        }
        expectEqual(mailed, 40)
        let prefixes = donors.map { IssuedReceipt.keys(of: $0).bytes }
        let receipts = time.model.contents.filter { row in prefixes.contains { row.key.starts(with: $0) } }
        expectEqual(receipts.count, 40)
        expectComparison(Set(receipts.map(\.entry.version)).count, <=, 20)
    }
}
