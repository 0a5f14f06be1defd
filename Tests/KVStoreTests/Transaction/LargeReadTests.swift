import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Reads that exceed the size limit of one response between nodes.
@Suite struct LargeReadTests {
    private static let keys = (0..<6).map { OperatorKeys.stored(Array("large/\($0)".utf8)) }

    private let started: StartedCluster
    private let responses: Responses

    /// Tracks the largest response between nodes.
    private final class Responses {
        var longest = 0
    }

    init() throws {
        let started = try StartedCluster(partitions: 1)
        let responses = Responses()
        started.cluster.loses = { message in
            if case .forwarded(let forwarded) = message, case .response(let response) = forwarded.content {
                responses.longest = max(responses.longest, response.count)
            }
            return false
        }
        self.started = started
        self.responses = responses
    }

    /// A node that does not lead the keys' partition.
    private func caller() throws -> UInt64 {
        let loop = started.cluster.loop(1)
        let home = try require(loop.routing.partition(of: Self.keys[0]))
        let leader = try require(loop.store.leader(of: home))
        return try require(started.cluster.ids.first { $0 != leader }).rawValue
    }

    private static func value(_ number: Int) -> [UInt8] {
        [UInt8](repeating: UInt8(number), count: TransactionLimits.valueBytes)
    }

    private func write(_ value: (Int) -> [UInt8]) throws {
        for (number, key) in Self.keys.enumerated() {
            _ = try started.committed([.init(key: key, .put(value(number)))])
        }
    }

    private func scan(at timestamp: Timestamp) throws -> [EntryPage.Entry] {
        var found: [EntryPage.Entry] = []
        var range = KeyRange(Self.keys[0], Self.keys[Self.keys.count - 1] + [0])
        let loop = started.cluster.loop(try caller())
        while true {
            var result: Result<EntryPage, TransactionError>?
            loop.scan(range, at: timestamp, limit: ScanLimit(), patience: .seconds(5)) { result = $0 }
            started.cluster.run(milliseconds: 20_000) { result != nil }
            let page = try require(result).get()
            found += page.entries
            guard let next = page.next else { return found }
            range = KeyRange(next, range.upper)
        }
    }

    @Test func keysThatDoNotFitInAResponseAreRequestedAgain() throws {
        try write(Self.value)
        let moment = try started.timestamp()
        // Absent keys are interleaved with present ones.
        let nothing = OperatorKeys.stored(Array("large/nothing".utf8))
        let requested = Self.keys.flatMap { [$0, nothing] }
        let found = try started.read(requested, at: moment, node: caller())
        expectEqual(found.count, requested.count)
        for (place, entry) in found.enumerated() {
            let expected: StoredEntry.Content? = place % 2 == 0 ? .bytes(Self.value(place / 2)) : nil
            expectEqual(entry?.content, expected, "key \(place)")
        }
        expectComparison(responses.longest, >, WireLimits.readBytes)
        expectComparison(responses.longest, <=, WireLimits.responseBytes)
        started.cluster.end()
    }

    enum ReadKind: CaseIterable { case point, scan, changes, stalePoint, staleScan }

    /// A loop that served them all at once would send no heartbeats meanwhile.
    @Test(arguments: ReadKind.allCases) func aBurstOfLargeReadsIsSpreadOverTime(kind: ReadKind) throws {
        let before = try started.timestamp()
        try write(Self.value)
        let moment = try started.timestamp()
        let cluster = started.cluster
        let key = Self.keys[1]
        let count = 40
        let loop = cluster.loop(try caller())
        var arrivals: [UInt64] = []
        let receive = { (content: StoredEntry.Content?) in
            expectEqual(content, .bytes(Self.value(1)))
            arrivals.append(cluster.nanoseconds)
        }
        for number in 0..<count {
            switch kind {
            case .scan:
                let limit = ScanLimit(entries: 1, valueBytes: nil, isReversed: number % 2 == 0)
                loop.scan(KeyRange(key, key + [0]), at: moment, limit: limit, patience: .seconds(5)) {
                    receive(try? $0.get().entries.first?.entry.content)
                }
            case .changes:
                loop.changes(in: [KeyRange(key, key + [0])], after: before, limit: 1, wait: .zero) {
                    receive(try? $0.get().entries.first?.entry?.content)
                }
            case .stalePoint:
                loop.value(of: Array("large/1".utf8), .stale) { receive(try? $0.get().map { .bytes($0.bytes) }) }
            case .staleScan:
                loop.page(prefix: Array("large/1".utf8), from: nil, at: nil, limit: 1, .stale) {
                    receive(try? $0.get().entries.first.map { .bytes($0.value.bytes) })
                }
            case .point:
                loop.entries(of: [key], at: moment, patience: .seconds(5)) { receive(try? $0.get()[0]?.content) }
            }
        }
        cluster.run(milliseconds: 5_000) { arrivals.count == count }
        expectEqual(arrivals.count, count)
        let mostAtOnce = Dictionary(grouping: arrivals, by: \.self).values.map(\.count).max() ?? 0
        expectComparison(mostAtOnce, <=, count / 4)
        cluster.end()
    }

    @Test func onlySmallValuesAreReadOnALoopThatHasSpentItsBudget() throws {
        try write { $0 == 0 ? [7] : Self.value($0) }
        let cluster = started.cluster
        let moment = try started.timestamp()
        let home = try require(cluster.loop(1).routing.partition(of: Self.keys[0]))
        let leader = cluster.loop(try require(cluster.loop(1).store.leader(of: home)).rawValue)
        let contents = try require(leader.transactions.contents(of: home))
        let count = ScanLimit.counting
        for _ in 0..<2 { _ = contents.scan(KeyRange(Self.keys[0], Self.keys[5]), at: moment, limit: count) }
        for timestamp in [moment, nil] {
            guard case .entries(let entries) = contents.read(Self.keys, at: timestamp, valueBytes: nil) else {
                throw StateMachineError.engine(.notCached)
            }
            expectEqual(entries.map { $0?.content }, [.bytes([7])])
        }
        cluster.end()
    }

    /// The limit applies to the returned versions, not to the keys' current values.
    @Test func aHistoricalPageHasTheSameSizeLimitAsACurrentOne() throws {
        try write(Self.value)
        let moment = try started.timestamp()
        try write { _ in [] }
        let found = try scan(at: moment)
        expectEqual(found.map(\.key), Self.keys)
        for (number, entry) in found.enumerated() { expectEqual(entry.entry.content, .bytes(Self.value(number))) }
        expectComparison(responses.longest, >, WireLimits.readBytes)
        expectComparison(responses.longest, <=, WireLimits.responseBytes)
        let now = try scan(at: started.timestamp())
        expectEqual(now.count, Self.keys.count)
        expectAll(now) { $0.entry.content == .bytes([]) }
        started.cluster.end()
    }
}
