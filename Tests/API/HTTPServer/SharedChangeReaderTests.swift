import Domain
import KVStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import APIGiving

@Suite(.timeLimit(.minutes(1))) struct SharedChangeReaderTests {
    private typealias Reader = SharedChangeReader<String, UInt64>

    /// The numbers from 1 to `last`, each committed at its own value. A read returns at most ten.
    private final class Numbers: Sendable {
        let last: NIOLockedValueBox<UInt64>
        private let log = NIOLockedValueBox<[String]>([])

        init(last: UInt64) { self.last = NIOLockedValueBox(last) }

        var steps: [String] { log.withLockedValue { $0 } }

        func read(after cursor: Timestamp) -> ChangeBatch<UInt64> {
            log.withLockedValue { $0.append("read") }
            let last = last.withLockedValue { $0 }
            let end = min(last, cursor.rawValue + 10)
            let entries = (cursor.rawValue..<end).map { Self.entry($0 + 1) }
            return ChangeBatch(entries, next: Timestamp(end), isComplete: end == last)
        }

        static func entry(_ number: UInt64) -> ChangeBatch<UInt64>.Entry { .init(at: Timestamp(number), item: number) }

        /// A pause outlasts the test, and a read that waits for it runs `meanwhile` instead.
        func reader(meanwhile: @escaping @Sendable () async -> Void = {}) -> Reader {
            Reader(
                interval: .seconds(3_600),
                sleep: { _ in
                    self.log.withLockedValue { $0.append("pause") }
                    await meanwhile()
                },
                read: { _, cursor, _ in self.read(after: cursor) }
            )
        }
    }

    @Test func changesDuringThePauseArriveInOneUpdateAfterIt() async throws {
        let numbers = Numbers(last: 1)
        let reader = numbers.reader { numbers.last.withLockedValue { $0 = 4 } }
        let first = try await reader.news(in: "gifts", after: .zero)
        let second = try await reader.news(in: "gifts", after: first.next)
        expectEqual(first.entries.map(\.item), [1])
        expectEqual(second.entries.map(\.item), [2, 3, 4])
        expectEqual(numbers.steps, ["read", "pause", "read"])
    }

    @Test func aThousandViewersShareOneRead() async throws {
        let numbers = Numbers(last: 1)
        let (pause, end) = AsyncStream.makeStream(of: Void.self)
        let reader = numbers.reader { for await _ in pause {} }
        let first = try await reader.news(in: "gifts", after: .zero)
        var reads: [SharedResult<ChangeBatch<UInt64>>] = []
        for _ in 0..<1_000 { reads.append(await reader.sharedRead(of: "gifts", after: first.next)) }
        end.finish()
        for read in reads { _ = try await read.value }
        expectEqual(numbers.steps, ["read", "pause", "read"])
    }

    @Test func neitherAnEmptyReadNorAnotherListDelaysAnUpdate() async throws {
        let numbers = Numbers(last: 1)
        let reader = numbers.reader()
        _ = try await reader.news(in: "other", after: .zero)
        for _ in 0..<2 { _ = try await reader.news(in: "gifts", after: Timestamp(1)) }
        expectEqual(numbers.steps, ["read", "read", "read"])
    }

    @Test func aBacklogIsReadWithoutPauses() async throws {
        let numbers = Numbers(last: 25)
        let reader = numbers.reader()
        var cursor = Timestamp.zero
        for _ in 0..<4 { cursor = try await reader.news(in: "gifts", after: cursor).next }
        expectEqual(numbers.steps, ["read", "read", "read", "pause", "read"])
    }

    @Test func aViewerWhoLeavesStopsWaitingWhileTheReadGoesOn() async throws {
        let (gate, open) = AsyncStream.makeStream(of: Void.self)
        let result = SharedResult {
            for await _ in gate {}
            return 7
        }
        let leaving = Task { try await result.value }
        leaving.cancel()
        await expectThrows(CancellationError.self) { try await leaving.value }
        open.finish()
        try await expectEqual(result.value, 7)
    }
}
