import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// Garbage collection removes expired request records and nothing else.
@Suite struct RequestGarbageCollectorTests {
    private let platform = TestDomain()

    /// Runs one full pass.
    @discardableResult
    private func collect() async throws -> (removed: Int, steps: Int) {
        let collect = RequestGarbageCollector(platform.services.database)
        var removed: Int = 0
        var steps: Int = 0
        var place: RequestGarbageCollector.Place?
        repeat {
            let step = try await collect.step(from: place)
            removed += step.removed
            steps += 1
            place = step.next
        } while place != nil
        return (removed, steps)
    }

    private var records: Int { platform.model.contents.filter { $0.key[3] == Table.requests.rawValue }.count }

    @Test func anIdempotencyKeyExpiresAfterTwoDays() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        let first = try await platform.give([(cause, 7)], key: "g")
        platform.model.advance(by: RequestGarbageCollector.kept - .seconds(60))
        try await expectEqual(collect().removed, 0)
        let replay = try await platform.give([(cause, 7)], key: "g")
        expect(replay.isReplay)
        expectEqual(replay.conclusion, first.conclusion)
        platform.model.advance(by: .seconds(120))
        try await expectEqual(collect().removed, 2)
        expectEqual(records, 0)
        expect(try await !platform.give([(cause, 7)], key: "g").isReplay)
        try await expectEqual(platform.available(), 86)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func onlyExpiredRecordsAreRemoved() async throws {
        let cause = try await platform.cause()
        for user in 1...300 as ClosedRange<UInt64> {
            try await platform.take(10, by: UserID(user), key: "a")
            try await platform.give([(cause, 1)], from: UserID(user), key: "g")
        }
        try await expectEqual(platform.give([(cause, 100)], from: UserID(1), key: "poor").refusal, "insufficient-funds")
        platform.model.advance(by: RequestGarbageCollector.kept + .seconds(1))
        try await platform.give([(cause, 1)], from: UserID(2), key: "young")
        let others = platform.model.contents.filter { $0.key[3] != Table.requests.rawValue }
        let collected = try await collect()
        expectEqual(collected.removed, 601)
        expectComparison(collected.steps, >, 10)
        expectEqual(records, 1)
        expectEqual(platform.model.contents.filter { $0.key[3] != Table.requests.rawValue }, others)
        try await expectEqual(collect().removed, 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func manyRecordsOfOneUserAreRemovedPageByPage() async throws {
        let cause = try await platform.cause()
        try await platform.take(1_000, key: "a")
        for number in 0..<250 { try await platform.give([(cause, 1)], key: "\(number)") }
        platform.model.advance(by: RequestGarbageCollector.kept + .seconds(1))
        try await expectEqual(collect().removed, 251)
        expectEqual(records, 0)
    }

    @Test func anUnfinishedRequestKeepsItsRecord() async throws {
        let silent = TestDomain(
            platform.model,
            gateway: StoreFailingGateway(model: platform.model, result: .processing)
        )
        await expectThrows(TransactionError.unknown) { try await silent.take(500, key: "a") }
        platform.model.failures = .none
        platform.model.advance(by: RequestGarbageCollector.kept + RequestGarbageCollector.kept)
        try await expectEqual(collect().removed, 0)
        // The retry finds the original charge.
        try await expectEqual(platform.take(500, key: "a").status, 201)
        try await expectEqual(platform.wallets.entries(of: TestDomain.donor, PageRequest()).items.count, 1)
    }

    @Test func concurrentCollectorsKeepUnexpiredRecordsDespiteFailures() async throws {
        let cause = try await platform.cause()
        for user in 1...50 as ClosedRange<UInt64> { try await platform.take(10, by: UserID(user), key: "a") }
        platform.model.advance(by: RequestGarbageCollector.kept + .seconds(1))
        for user in 1...50 as ClosedRange<UInt64> {
            try await platform.give([(cause, 1)], from: UserID(user), key: "g")
        }
        platform.model.failures = .each(perMille: 40)
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<4 { group.addTask { for _ in 0..<4 { _ = try? await collect() } } }
        }
        platform.model.failures = .none
        platform.model.settle()
        try await collect()
        expectEqual(records, 50)
        for user in 1...50 as ClosedRange<UInt64> {
            expect(try await platform.give([(cause, 1)], from: UserID(user), key: "g").isReplay)
        }
    }

    @Test func unreadableRecordsAreKept() async throws {
        platform.model.damage(TestDomain.key("odd").place.bytes, .bytes([9]))
        platform.model.advance(by: RequestGarbageCollector.kept + .seconds(1))
        try await expectEqual(collect().removed, 0)
    }
}
