import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Change-feed consumers on three real loops.
@Suite struct ChangesLoopTests {
    /// Keys of different partitions.
    private static let a = OperatorKeys.stored(Array("1/a".utf8))
    private static let b = OperatorKeys.stored(Array("z/b".utf8))
    private static let c = [KeySpace.domain, 0x20, 0x00, 1]

    private func changes(
        _ started: StartedCluster,
        after cursor: Timestamp,
        limit: Int = 100,
        wait: Duration = .zero,
        at node: UInt64 = 1,
        in ranges: [KeyRange] = [KeySpace.everything],
        meanwhile: () throws -> Void = {}
    ) throws -> Result<Changes, TransactionError> {
        var response: Result<Changes, TransactionError>?
        started.cluster.loop(node).changes(in: ranges, after: cursor, limit: limit, wait: wait) {
            response = $0
        }
        try meanwhile()
        started.cluster.run(milliseconds: 60_000) { response != nil }
        return try require(response)
    }

    @Test func writesToSeveralPartitionsAreReportedInOneOrder() throws {
        let started = try StartedCluster()
        let start = try started.timestamp()
        let first = try started.committed([.init(key: Self.c, .put([1])), .init(key: Self.a, .put([1]))])
        let second = try started.committed([.init(key: Self.b, .add(.init(5)))], at: 2)
        let third = try started.committed([.init(key: Self.a, .delete)], at: 3)
        for node in 1...3 as ClosedRange<UInt64> {
            let all = try changes(started, after: start, at: node).get()
            expectEqual(all.entries.map(\.key), [Self.c, Self.b, Self.a])
            expectEqual(all.entries.map(\.timestamp), [first, second, third])
            expectEqual(all.entries.map(\.entry?.content), [.bytes([1]), .counter(5), nil])
            expect(all.isComplete)
            expectComparison(all.next, >, third)
            try expectEqual(changes(started, after: all.next, at: node).get().entries, [])
        }
        // With the smallest pages, commits stay whole and no change is reported early.
        var cursor = start
        var reported: [[StoredEntry.Content?]] = []
        for _ in 0..<3 {
            let part = try changes(started, after: cursor, limit: 1).get()
            reported.append(part.entries.map(\.entry?.content))
            cursor = part.next
        }
        expectEqual(reported, [[.bytes([1]), .bytes([1])], [.counter(5)], [nil]])
        started.cluster.end()
    }

    @Test func aConsumerOfSeveralRangesSeesOnlyTheirChanges() throws {
        let started = try StartedCluster()
        let start = try started.timestamp()
        let ranges = [Self.c, Self.a].map { KeyRange($0, $0 + [0]) }
        _ = try started.committed([.init(key: Self.b, .put([1]))])
        let first = try started.committed([.init(key: Self.c, .put([1])), .init(key: Self.a, .put([1]))])
        let second = try started.committed([.init(key: Self.a, .put([2]))])
        let all = try changes(started, after: start, in: ranges).get()
        expectEqual(all.entries.map(\.key), [Self.c, Self.a])
        expectEqual(all.entries.map(\.timestamp), [first, second])
        // Only a write in one of the ranges wakes the consumer.
        let change = try changes(started, after: all.next, wait: .seconds(20), in: ranges) {
            _ = try started.committed([.init(key: Self.b, .put([2]))])
            started.cluster.run(milliseconds: 500)
            _ = try started.committed([.init(key: Self.c, .put([2]))])
        }.get()
        expectEqual(change.entries.map(\.key), [Self.c])
        started.cluster.end()
    }

    @Test func aLongPollReturnsOnAChangeOrTimeout() throws {
        let started = try StartedCluster()
        let start = try started.timestamp()
        let before = started.cluster.nanoseconds
        let nothing = try changes(started, after: start, wait: .seconds(3)).get()
        expectEqual(nothing.entries, [])
        expectComparison(nothing.next, >, start)
        expect(
            (2_900...3_500).contains((started.cluster.nanoseconds - before) / 1_000_000),
            "\((started.cluster.nanoseconds - before) / 1_000_000)"
        )
        var version: Timestamp?
        let something = try changes(started, after: nothing.next, wait: .seconds(30)) {
            started.cluster.run(milliseconds: 2_000)
            version = try started.committed([.init(key: Self.b, .put([1]))], at: 2)
        }
        try expectEqual(something.get().entries.map(\.timestamp), [version])
        expectComparison(started.cluster.nanoseconds - before, <, 7_000_000_000)
        started.cluster.end()
    }

    @Test func aFailoverLosesNothing() throws {
        let started = try StartedCluster()
        var cursor = try started.timestamp()
        for round in 0..<4 as Range<UInt8> {
            let home = try require(started.cluster.loop(1).routing.partition(of: Self.c))
            let version = try started.committed([.init(key: Self.c, .put([round]))])
            let leader = try require(started.cluster.loop(1).store.leader(of: home))
            started.cluster.node(leader.rawValue).kill()
            try started.cluster.node(leader.rawValue).start(TransactionLoopTests.options)
            let reported = try changes(started, after: cursor, at: UInt64(round % 3 + 1)).get()
            expectEqual(reported.entries.map(\.timestamp), [version])
            cursor = reported.next
        }
        started.cluster.end()
    }

    /// A constantly written range is scanned for the first request, not for every request.
    @Test func aHotRangeIsScannedOnce() throws {
        let started = try StartedCluster()
        let old = (0..<300).map {
            TransactionDraft.Change(key: Self.c + [UInt8($0 >> 8), UInt8($0 & 0xFF)], .put([1]))
        }
        var cursor = try started.committed(old)
        for round in 0..<40 as Range<UInt8> {
            let version = try started.committed([.init(key: Self.c, .put([round])), .init(key: Self.a, .add(.init(1)))])
            let reported = try changes(started, after: cursor, at: UInt64(round % 3 + 1)).get()
            expectEqual(reported.entries.map(\.timestamp), [version, version])
            cursor = reported.next
        }
        let scans = started.cluster.ids.reduce(0) {
            $0 + started.cluster.loop($1.rawValue).transactionCounts.changeScans
        }
        // Leadership may move at first, and a new leader has to scan again.
        expectComparison(scans, <=, 3 * started.cluster.loop(1).routing.descriptors.count)
        started.cluster.end()
    }

    /// Hundreds of idle long polls cost only a few messages over many seconds.
    @Test func idleLongPollsSendFewMessages() throws {
        let started = try StartedCluster()
        let cluster = started.cluster
        var requests = 0
        cluster.loses = { message in
            guard case .forwarded(let forwarded) = message, case .request(_, let bytes) = forwarded.content else {
                return false
            }
            switch try? PartitionRequest(encoded: bytes) {
            case .changes?, .watch?: requests += 1
            default: break
            }
            return false
        }
        let start = try started.timestamp()
        var reported: [Timestamp] = []
        for number in 0..<90 as Range<UInt64> {
            let loop = cluster.loop(number % 3 + 1)
            loop.changes(in: [KeySpace.everything], after: start, limit: 10, wait: .seconds(60)) { result in
                if case .success(let changes) = result { reported.append(contentsOf: changes.entries.map(\.timestamp)) }
            }
        }
        cluster.run(milliseconds: 5_000)
        requests = 0
        cluster.run(milliseconds: 25_000)
        // Each node renews its watch of each partition every ten seconds.
        expectComparison(requests, <=, 3 * 2 * cluster.loop(1).routing.descriptors.count)
        let version = try started.committed([.init(key: Self.c, .put([1]))])
        cluster.run(milliseconds: 200)
        expectEqual(reported, Array(repeating: version, count: 90))
        cluster.end()
    }

    /// A long poll returns ten times per second, whatever the write rate.
    @Test func aHotRangeIsReportedTenTimesPerSecond() throws {
        let started = try StartedCluster()
        let cluster = started.cluster
        var cursor = try started.timestamp()
        var responses = 0
        var entries = 0
        func follow() {
            cluster.loop(2).changes(in: [KeySpace.everything], after: cursor, limit: 1_000, wait: .seconds(10)) {
                result in
                guard case .success(let changes) = result else { return }
                responses += 1
                entries += changes.entries.count
                cursor = changes.next
                follow()
            }
        }
        follow()
        let end = cluster.nanoseconds + 3_000_000_000
        var commits = 0
        while cluster.nanoseconds < end {
            _ = try started.committed([.init(key: Self.c + [UInt8(commits & 0xFF)], .put([1]))])
            commits += 1
        }
        cluster.run(milliseconds: 300)
        expectEqual(entries, commits)
        expect((20...34).contains(responses), "\(responses)")
        cluster.end()
    }

    @Test func aCancelledLongPollReturnsImmediately() throws {
        let started = try StartedCluster()
        let start = try started.timestamp()
        for delay in [0, 1_000] as [UInt64] {
            let ticket = ChangesTicket()
            var response: Result<Changes, TransactionError>?
            if delay == 0 { started.cluster.loop(1).stopWaiting(ticket) }
            started.cluster.loop(1).changes(
                in: [KeySpace.everything],
                after: start,
                limit: 1,
                wait: .seconds(30),
                ticket: ticket
            ) { response = $0 }
            started.cluster.run(milliseconds: delay)
            expectEqual(response == nil, delay > 0)
            started.cluster.loop(1).stopWaiting(ticket)
            try expectEqual(response?.get().entries, [])
        }
        started.cluster.end()
    }

    @Test func invalidCursorsAreRejected() throws {
        let started = try StartedCluster()
        let now = try started.timestamp()
        let future = try changes(started, after: now.advanced(by: .seconds(60)))
        expectEqual(future, .failure(.invalid(FieldError("cursor", "must not lie in the future"))))
        started.cluster.end()
    }

    @Test func oneNodeKnowsThatItLeadsAKeyAndAllKnowTheTime() throws {
        let started = try StartedCluster()
        let cluster = started.cluster
        for key in [Self.a, Self.b, Self.c] {
            let leaders = cluster.ids.filter { cluster.loop($0.rawValue).view.leads(key) }
            let home = try require(cluster.loop(1).routing.partition(of: key))
            expectEqual(leaders, [try require(cluster.loop(1).store.leader(of: home))])
        }
        let before = try started.timestamp()
        cluster.run(milliseconds: 5_000)
        for id in cluster.ids {
            let reported = cluster.loop(id.rawValue).view.clusterTime(
                at: MonotonicTime(nanoseconds: cluster.nanoseconds)
            )
            expect(
                (4_000...6_000).contains(reported.milliseconds - before.milliseconds),
                "\(reported.milliseconds - before.milliseconds)"
            )
        }
        cluster.end()
    }
}
