import Domain
import KVStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import DomainCore
@testable import DomainDonations

@Suite struct TotalsBatcherTests {
    private static let usd = Currency("USD") ?? { preconditionFailure("the dollar is a currency") }()

    @Test func callersDuringAReadShareTheNextBatch() async throws {
        let reads = NIOLockedValueBox<[[EventID]]>([])
        let (gate, opener) = AsyncStream<Void>.makeStream()
        let batcher = TotalsBatcher { events in
            let isFirst = reads.withLockedValue { reads in
                reads.append(events)
                return reads.count == 1
            }
            if isFirst { for await _ in gate { break } }
            let totals = events.filter { $0 != EventID(9) }.map { event in
                (event, Causes.Totals(raised: Money(Int64(event.rawValue), Self.usd), count: 1, at: .zero))
            }
            return Dictionary(uniqueKeysWithValues: totals)
        }
        async let first = batcher.totals(of: EventID(1))
        while reads.withLockedValue({ $0.isEmpty }) { await Task.yield() }
        try await withThrowingTaskGroup(of: Int64.self) { group in
            for number in 0..<20 as Range<UInt64> {
                group.addTask { try await batcher.totals(of: EventID(number % 3 + 1)).raised.amount }
            }
            group.addTask {
                await expectThrows(DomainError.notFound) { try await batcher.totals(of: EventID(9)) }
                return 0
            }
            // Lets all callers enqueue while the first read is blocked.
            for _ in 0..<1_000 { await Task.yield() }
            opener.finish()
            let sum = try await group.reduce(0, +)
            let expected: Int = 7 + 7 * 2 + 6 * 3
            expectEqual(Int(sum), expected)
        }
        try await expectEqual(first.raised.amount, 1)
        let all = reads.withLockedValue { $0 }
        expectEqual(all.first, [EventID(1)])
        expectComparison(all.count, <, 5)
    }

    @Test func aFailedReadDoesNotBlockLaterOnes() async throws {
        let count = NIOLockedValueBox(0)
        let batcher = TotalsBatcher { events in
            let number = count.withLockedValue { count in
                count += 1
                return count
            }
            if number == 1 { throw TransactionError.noLeader }
            return [events[0]: Causes.Totals(raised: Money(5, Self.usd), count: 1, at: .zero)]
        }
        await expectThrows(TransactionError.noLeader) { try await batcher.totals(of: EventID(1)) }
        try await expectEqual(batcher.totals(of: EventID(1)).raised.amount, 5)
    }
}
