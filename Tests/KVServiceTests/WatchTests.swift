import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite(.timeLimit(.minutes(5))) struct WatchTests {
    @Test(arguments: [Duration.zero, .seconds(5)])
    func everyWriteArrivesOnceInOrderAndInWholeTransactions(wait: Duration) async throws {
        let (_, shop) = try await World.make()
        try await shop.put("a0")
        let listed = try await shop.keys.list(KeySelection())
        for value in ["1", "2"] { try await shop.put("a1", value) }
        try await shop.put("b")
        try await shop.run { $0.writes = [.init(key: b("a2"), .add(.init(3))), .init(key: b("a1"), .delete)] }
        var watch = try await shop.limited(to: b("a")).watch(KeySelection(), after: shop.cursor(at: listed.at))
        let page = try await watch.next(wait: wait)
        expectEqual(
            page.plainCommits,
            [
                [.put(key: "a1", value: "1")], [.put(key: "a1", value: "2")],
                [.delete(key: "a1"), .put(key: "a2", value: .counter(3))],
            ]
        )
        let cursor = WatchCursor(watch.cursor(after: page.commits[0]).description)
        var resumed = try await shop.watch(KeySelection(key: b("a1")), after: cursor)
        try await expectEqual(
            resumed.next(wait: wait).plainCommits,
            [[.put(key: "a1", value: "2")], [.delete(key: "a1")]]
        )
        try await expectEqual(watch.next(wait: .zero).plainCommits, [])
    }

    @Test(arguments: [Duration.zero, .seconds(5)])
    func aCursorWithoutHistoryOrFromTheFutureIsRefused(wait: Duration) async throws {
        let (world, shop) = try await World.make()
        var watch = try await shop.watch(KeySelection(), after: nil)
        try await shop.put("a")
        world.model.forget(before: try await shop.put("a"))
        try await expectEqual(code { try await watch.next(wait: wait) }, .cursorExpired)
        watch = try await shop.watch(KeySelection(), after: shop.cursor(at: world.now.advanced(by: .seconds(60))))
        try await expectEqual(code { try await watch.next(wait: wait) }, .invalid)
    }

    @Test func pollingAQuietKeyDoesNotReadTheWritesToOthers() async throws {
        let (world, shop) = try await World.make()
        var watch = try await shop.watch(KeySelection(key: b("quiet")), after: nil)
        // The model's clock advances with each call to the store.
        func costOfAPoll() async throws -> Duration {
            let start = world.model.now
            _ = try await watch.next(wait: .zero)
            return world.model.now - start
        }
        let alone = try await costOfAPoll()
        for _ in 0..<6 {
            try await shop.run { $0.writes = (0..<100).map { .init(key: b("busy\($0)"), .put([1])) } }
        }
        let beside = try await costOfAPoll()
        expectComparison(alone, >, .zero)
        expectEqual(beside, alone)
    }

    @Test func aCommitThatMayNeverFitIsNotReportedAsOverload() async throws {
        let (world, shop) = try await World.make { $0.maxHeldBytes = 1_000 }
        let shares = shop.shares
        let commit = try await world.now
        let oversized = OversizedCommitError(timestamp: commit)
        expectThrows(oversized) { try shares.reserve(bytes: 2_000, forCommitAt: commit) }
        let held = try shares.reserve(bytes: 900, forCommitAt: commit)
        expectThrows(oversized) { try shares.reserve(bytes: 900, forCommitAt: commit) }
        try await expectEqual(code { try shares.reserve(bytes: 400, forCommitAt: commit) }, .overloaded)
        withExtendedLifetime(held) {}
    }

    @Test func anIdleWatchersCursorAdvances() async throws {
        let (world, shop) = try await World.make()
        let other = try await shop.put("b")
        let idle = Task { [watch = try await shop.watch(KeySelection(key: b("a")), after: shop.cursor(at: other))] in
            var watch = watch
            let page = try await watch.next(wait: .seconds(30))
            return page.commits.isEmpty ? page.next.timestamp : .zero
        }
        await until {
            world.model.advance(by: .seconds(1))
            return shop.load.waiters == 0
        }
        try await expectComparison(idle.value, >, other)
    }

    /// They park, take over the polling from each other, and some leave early.
    @Test func concurrentWatchersEachGetTheirOwnWrites() async throws {
        let (_, shop) = try await World.make()
        let start = shop.cursor(at: try await shop.put("start"))
        let watchers = (0..<24).map { number in
            Task {
                var watch = try await shop.watch(KeySelection(prefix: b("\(number % 4)/")), after: start)
                var seen: [[PlainEvent]] = []
                while seen.count < 10, !Task.isCancelled {
                    seen += try await watch.next(wait: .seconds(60)).plainCommits
                }
                return seen
            }
        }
        for round in 0..<10 {
            for group in 0..<4 { try await shop.put("\(group)/key", "\(round)") }
            watchers[round].cancel()
            await Task.yield()
        }
        for (number, watcher) in watchers.enumerated() {
            let seen = try await watcher.value
            let all = (0..<10).map { [PlainEvent.put(key: "\(number % 4)/key", value: "\($0)")] }
            expectEqual(number < 10 ? Array(all.prefix(seen.count)) : all, seen)
        }
    }

    @Test func aNodeFollowsANamespaceOnceForAllItsWatchers() async throws {
        let (world, shop) = try await World.make()
        var first = try await shop.watch(KeySelection(), after: nil)
        var second = try await shop.watch(KeySelection(key: b("a")), after: first.cursor)
        try await shop.put("a")
        try await expectEqual(first.next(wait: .seconds(5)).plainCommits, [[.put(key: "a", value: "1")]])
        world.model.failures.noLeader = 1_000
        try await expectEqual(second.next(wait: .seconds(5)).plainCommits, [[.put(key: "a", value: "1")]])
    }

    @Test func aWatcherThatFallsBehindTheBufferSkipsNothing() async throws {
        let (_, shop) = try await World.make()
        var slow = try await shop.watch(KeySelection(), after: nil)
        var fast = try await shop.watch(KeySelection(), after: slow.cursor)
        var versions: [Timestamp] = []
        for _ in 0..<8 {
            versions.append(try await shop.keys.put([UInt8](repeating: 0, count: 1 << 20), at: [1]))
            try await expectEqual(fast.next(wait: .seconds(5)).commits.map(\.timestamp), versions.suffix(1))
        }
        var seen: [Timestamp] = []
        while seen.last != versions.last { seen += try await slow.next(wait: .seconds(5)).commits.map(\.timestamp) }
        expectEqual(seen, versions)
    }

    @Test func aWatchContinuesAfterAnOutage() async throws {
        let (world, shop) = try await World.make()
        var watch = try await shop.watch(KeySelection(), after: nil)
        try await shop.put("a")
        world.model.failures.noLeader = 1_000
        await expectThrows(TransactionError.noLeader) { try await watch.next(wait: .seconds(5)) }
        world.model.failures = .none
        try await expectEqual(watch.next(wait: .seconds(5)).plainCommits, [[.put(key: "a", value: "1")]])
    }

    @Test(arguments: World.Break.allCases)
    func cursorsAndTimesFromBeforeARestoreOrRecoveryAreRefused(kind: World.Break) async throws {
        let (world, old) = try await World.make()
        var open = try await old.watch(KeySelection(), after: nil)
        let version = try await old.put("a")
        let shop = try await world.after(kind).service.open("shop")
        try await expectEqual(code { try await shop.watch(KeySelection(), after: open.cursor) }, .cursorExpired)
        await expectThrows(TransactionError.snapshotTooOld) { try await shop.keys.get(b("a"), at: version) }
        if kind == .recovery { try await expectEqual(code { try await open.next(wait: .zero) }, .cursorExpired) }
        var watch = try await shop.watch(KeySelection(), after: nil)
        try await shop.put("b")
        try await expectEqual(watch.next(wait: .seconds(5)).plainCommits, [[.put(key: "b", value: "1")]])
    }
}
