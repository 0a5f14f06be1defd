import TestAssertions
import TestTier
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Responses must match the writes despite commits applied out of order, slow scans and memory pressure.
@Suite struct ChangeFeedTests {
    @Test(arguments: 0..<TestTier.choose(short: 50, long: 200))
    func everyResponseHasExactlyTheWritesUpToItsEnd(seed: UInt64) throws {
        var world = FeedWorld(seed: seed)
        for _ in 0..<400 { try world.act() }
        try world.finish()
        expectComparison(world.answers, >, 20)
    }

    private let range = KeyRange(bytes("a"), bytes("c"))

    @Test func aWatcherIsWokenOnlyByTheNextWriteInItsRange() {
        var feed = ChangeFeed()
        expectEqual(feed.watch(1, range, after: 10, until: 100).wakes, [1])
        _ = feed.handleRequest(2, in: range, after: 10, through: 20, safePoint: .zero, at: 0)
        _ = feed.scanned(range, ChangeList(writes: [], through: .max), safePoint: .zero)
        expectEqual(feed.watch(3, range, after: 20, until: 100).wakes, [])
        expectEqual(feed.take([.init(timestamp: 21, key: bytes("c"))]).wakes, [])
        expectEqual(
            feed.take([.init(timestamp: 22, key: bytes("b")), .init(timestamp: 22, key: bytes("d"))]).wakes,
            [3]
        )
        expectEqual(feed.watch(4, range, after: 20, until: 100).wakes, [4])
        expectEqual(feed.watch(5, range, after: 22, until: 100).wakes, [])
        expectEmpty(feed.tidy(at: 99))
        guard case .release(5)? = feed.tidy(at: 100).only else {
            Issue.record("an expired watch was not released")
            return
        }
    }

    @Test func manyPolledRangesOfApplicationsAreDroppedEarly() {
        var feed = ChangeFeed()
        let polled = (0..<300).map { [KeySpace.namespaces] + Array("\($0)".utf8) }.map { KeyRange($0, $0 + [0]) }
        for range in [range] + polled {
            _ = feed.handleRequest(1, in: range, after: 10, through: 20, safePoint: .zero, at: 0)
            _ = feed.scanned(range, ChangeList(writes: [], through: .max), safePoint: .zero)
        }
        _ = feed.watch(2, polled[7], after: 20, until: 100)
        _ = feed.tidy(at: 20)
        expectEqual(Set(feed.ranges), [range, polled[7]])
    }

    @Test func subscribersAtDifferentCursorsKeepTheirScans() {
        var feed = ChangeFeed()
        for start: UInt64 in [10, 50] {
            _ = feed.handleRequest(start, in: range, after: Timestamp(start), through: 100, safePoint: .zero, at: 0)
            _ = feed.scanned(range, ChangeList(writes: [], through: Timestamp(start + 10)), safePoint: .zero)
        }
        for cursor: Timestamp in [12, 52, 14, 54] {
            let actions = feed.handleRequest(1, in: range, after: cursor, through: 100, safePoint: .zero, at: 0)
            if case .respond? = actions.only { continue }
            Issue.record("the range was scanned again for the cursor \(cursor)")
        }
    }

    @Test func expiredCursorsAreRejectedAndARangeWithoutConsumersIsDropped() {
        var feed = ChangeFeed()
        guard case .refuse(1)? = feed.handleRequest(1, in: range, after: 9, through: 20, safePoint: 10, at: 0).only
        else {
            Issue.record("a cursor below the safe point was taken")
            return
        }
        _ = feed.handleRequest(2, in: range, after: 10, through: 20, safePoint: 10, at: 0)
        _ = feed.scanned(range, ChangeList(writes: [], through: .max), safePoint: 10)
        expect(!feed.isIdle)
        _ = feed.tidy(at: 5_999)
        expect(!feed.isIdle)
        _ = feed.tidy(at: 6_000)
        expect(feed.isIdle)
    }
}

/// Changes: recording writes.
@Suite struct ChangeRecorderTests {
    @Test(arguments: 0..<50)
    func onlyWritesInFollowedRangesAreRecorded(seed: UInt64) {
        var random = SplitMix(seed: seed)
        func key() -> [UInt8] {
            (0..<Int.random(in: 0...2, using: &random)).map { _ in .random(in: 0...3, using: &random) }
        }
        let recorder = ChangeRecorder()
        for _ in 0..<20 {
            let followed = (0..<Int.random(in: 0...4, using: &random)).map { _ in
                let ends = [key(), key()].sorted { KeyOrder.compare($0, $1) < 0 }
                return KeyRange(ends[0], ends[1])
            }.sorted { KeyOrder.compare($0.lower, $1.lower) < 0 }
            recorder.follow(followed)
            let keys = (0..<20).map { _ in key() }
            for key in keys { recorder.note(key[...], 1) }
            let expected = keys.filter { key in followed.contains { $0.contains(key) } }
            expectEqual(recorder.isEmpty, expected.isEmpty)
            expectEqual(recorder.take().map(\.key), expected)
        }
    }
}

extension [ChangeFeed.Action] {
    fileprivate var wakes: [UInt64] { compactMap { if case .wake(let number) = $0 { number } else { nil } } }
}

/// One partition's feed and a model of its writes.
private struct FeedWorld {
    struct Wrong: Error, CustomStringConvertible { let description: String }

    private var random: SplitMix
    private var feed = ChangeFeed()
    private var now: UInt64 = 10
    /// Commits that have their timestamps and are not applied yet.
    private var pending: [(timestamp: Timestamp, keys: [[UInt8]])] = []
    private var applied: [ChangeList.Write] = []
    private let recorder = ChangeRecorder()
    private var questions: [UInt64: (range: KeyRange, after: Timestamp, through: Timestamp)] = [:]
    private var scans: [(range: KeyRange, list: ChangeList)] = []
    private var lastNumber: UInt64 = 0
    private(set) var answers = 0

    private static let ranges = [("a", "z"), ("a", "c"), ("b", "e"), ("d", "d")].map {
        KeyRange(bytes($0.0), bytes($0.1))
    }

    init(seed: UInt64) { random = SplitMix(seed: seed) }

    private mutating func pick(_ range: Range<Int>) -> Int { Int.random(in: range, using: &random) }

    mutating func act() throws {
        switch pick(0..<100) {
        case 0..<35:
            now += 1
            let keys = Set((0..<pick(1..<4)).map { _ in bytes(["a", "b", "c", "d", "e"][pick(0..<5)]) })
            pending.append((Timestamp(now), keys.sorted { KeyOrder.compare($0, $1) < 0 }))
        case 35..<70: applyOne()
        case 70..<90: try requestChanges()
        case 90..<97: try endScan()
        case 97: feed.evictSome()
        default: try carryOut(feed.take(recorder.take()))
        }
    }

    mutating func finish() throws {
        while !pending.isEmpty { applyOne() }
        for _ in 0..<4 { try requestChanges() }
        while !scans.isEmpty { try endScan() }
        guard questions.isEmpty else { throw Wrong(description: "\(questions) never get a response") }
    }

    private mutating func applyOne() {
        guard !pending.isEmpty else { return }
        let commit = pending.remove(at: pick(0..<min(3, pending.count)))
        let writes = commit.keys.map { ChangeList.Write(timestamp: commit.timestamp, key: $0) }
        applied += writes
        for write in writes { recorder.note(write.key[...], write.timestamp) }
    }

    /// Requests changes up to a timestamp at which all commits are applied.
    private mutating func requestChanges() throws {
        let settled = pending.map(\.timestamp.rawValue).min().map { $0 - 1 } ?? now
        let range = Self.ranges[pick(0..<Self.ranges.count)]
        let after = UInt64(pick(max(0, Int(settled) - 40)..<Int(settled)))
        try carryOut(feed.take(recorder.take()))
        lastNumber += 1
        questions[lastNumber] = (range, Timestamp(after), Timestamp(settled))
        let actions = feed.handleRequest(
            lastNumber,
            in: range,
            after: Timestamp(after),
            through: Timestamp(settled),
            safePoint: .zero,
            at: 0
        )
        recorder.follow(feed.ranges)
        try carryOut(actions)
    }

    private mutating func endScan() throws {
        guard !scans.isEmpty else { return }
        let scan = scans.remove(at: pick(0..<scans.count))
        try carryOut(feed.take(recorder.take()))
        try carryOut(feed.scanned(scan.range, scan.list, safePoint: .zero))
    }

    private mutating func carryOut(_ actions: [ChangeFeed.Action]) throws {
        for action in actions {
            switch action {
            case .scan(let range, let after):
                var found = written(in: range, after: after, through: .max)
                var end = Timestamp.max
                let maximum = pick(1..<30)
                if found.count > maximum {
                    end = found[maximum - 1].timestamp
                    found.removeAll { $0.timestamp > end }
                }
                scans.append((range, ChangeList(writes: found[...], through: end)))
            case .respond(let number, let list):
                guard let request = questions.removeValue(forKey: number) else {
                    throw Wrong(description: "two responses")
                }
                answers += 1
                let expected = written(in: request.range, after: request.after, through: list.through)
                guard request.after < list.through, list.through <= request.through, Array(list.writes) == expected
                else {
                    throw Wrong(description: "\(request) has \(expected), but the response was \(list)")
                }
            case .refuse, .wake, .release: throw Wrong(description: "unexpected rejection or watch")
            }
        }
    }

    private func written(in range: KeyRange, after: Timestamp, through: Timestamp) -> [ChangeList.Write] {
        applied.filter { range.contains($0.key) && $0.timestamp > after && $0.timestamp <= through }.sorted()
    }
}
