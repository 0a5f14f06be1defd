import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

private let namespace = "\u{4}00000001"
private let watched = KeyRange(bytes(namespace + "\u{1}"), bytes(namespace + "\u{3}"))

private func key(_ name: String) -> String { namespace + "\u{1}" + name }

/// The index of namespaces' writes by time.
@Suite struct TimelineTests {
    private func indexed(_ engine: any Engine) throws -> StateMachine {
        let machine = try open(engine)
        try machine.step(describe("\u{1}", "z", epoch: 0))
        try machine.take(.timeline(.recording, epoch: 0), .timeline(.complete(after: 5), epoch: 0))
        return machine
    }

    @Test func earlierWritesAreFoundWithoutItAndOtherKeysAreNotIndexed() throws {
        let machine = try open(EngineFixture(.memory).engine)
        try machine.step(once(at: 3, draft(.put(key("a"), "1"))))
        try machine.take(.timeline(.complete(after: 1), epoch: 0), .timeline(.recording, epoch: 1))
        expectEqual(machine.facts.timeline, .off)
        try machine.take(.timeline(.recording, epoch: 0), .timeline(.complete(after: 5), epoch: 0))
        try machine.step(once(at: 7, draft(.put(key("b"), "1"), .put(namespace + "\u{3}", "1"), .put("gift", "1"))))
        try expectEqual(machine.timelineRows(), [.write(key("b"), at: 7)])
        try expectEqual(machine.writes(after: 0), [.write(key("a"), at: 3), .write(key("b"), at: 7)])
        try expectEqual([4, 6, 8].map { try machine.bounds(around: $0).last }, [4, 5, 7])
    }

    @Test(arguments: EngineKind.allCases)
    func theLastCommitOutlivesItsDeletedKeys(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let machine = try indexed(fixture.engine)
        try machine.step(once(at: 6, draft(.put(key("kept"), "1"))))
        for time: UInt64 in 10..<30 {
            try machine.step(once(at: time, draft(.put(key("a"), "1"), .put(key("b"), "1"))))
        }
        try machine.step(once(at: 30, draft(.delete(key("a")), .delete(key("b")))))
        try machine.step(once(at: 90, draft(.delete(key("kept")))))
        try machine.step(collect(50))
        try expectEqual(
            machine.timelineRows(),
            [.write(key("a"), at: 30), .write(key("b"), at: 30), .write(key("kept"), at: 90)]
        )
        try expectEqual(machine.bounds(around: 60).last, 30)
        let bounds = try machine.bounds(around: 30)
        expectEqual(bounds.unchangedThrough, 89)
        expectEqual(bounds.keys, [bytes(key("a")), bytes(key("b"))])
        try expectEqual(PartitionResponse(encoded: PartitionResponse.bounds(bounds).encoded), .bounds(bounds))
        try expectComparison(machine.bounds(around: 20).unchangedThrough, <, bounds.safePoint)
        for _ in 0..<2 { try machine.step(collect(95)) }
        try expectEqual(machine.timelineRows(), [])
    }

    @Test(arguments: [12, 40] as [UInt64])
    func itFollowsASplitASnapshotAndAMerge(safePoint: UInt64) throws {
        let engine = try EngineFixture(.memory).engine
        let other = try EngineFixture(.memory).engine
        let parent = try indexed(engine)
        let replica = try open(other)
        let right = PartitionDescriptor(id: PartitionID(7), range: KeyRange(bytes(key("m")), bytes("z")), epoch: 1)
        for time: UInt64 in 10..<42 {
            try parent.step(once(at: time, draft(.put(key(time % 2 == 0 ? "a" : "x"), "1"))))
        }
        // One node copies before the garbage collection and the split, and the other after both.
        let early = try ChildCopy(of: right, from: parent.keys, in: engine)
        let changes = ChangedRows(in: right.range, of: parent.keys)
        parent.changedRows = changes
        try parent.step(collect(safePoint))
        try parent.step(once(at: 50, draft(.put(key("b"), "1"), .put(key("y"), "1"))))
        try parent.take(.split(Handover(child: right, nodes: [NodeID(1)]), configurationIndex: .zero))
        expect(try early.copyRows(maxBytes: .max))
        try early.copy(changes.take(), from: engine)
        try early.finish(require(parent.facts.handover))
        try parent.step(once(at: 60, epoch: 1, draft(.put(key("c"), "1"))))
        try replica.install(transfer(from: parent, to: replica))
        let late = try ChildCopy(of: right, from: replica.keys, in: other)
        expect(try late.copyRows(maxBytes: .max))
        try late.finish(require(replica.facts.handover))
        let child = try open(engine, right.id)
        try expectEqual(child.checksum(), open(other, right.id).checksum())

        try child.step(once(at: 70, epoch: 1, draft(.delete(key("x")))))
        try child.take(.fence(right))
        let whole = PartitionDescriptor(id: partition, range: KeyRange([1], bytes("z")), epoch: 3)
        let page = try require(try child.mergePage(from: [], maxBytes: .max))
        try parent.take(.release(right.id), .absorb(page, into: require(parent.facts.descriptor), making: whole))
        expectEqual(parent.facts.timeline, .complete(after: 5))
        try expectEqual(
            parent.writes(after: 40),
            [
                .write(key("x"), at: 41), .write(key("b"), at: 50), .write(key("y"), at: 50), .write(key("c"), at: 60),
                .write(key("x"), at: 70),
            ]
        )
    }

    @Test func aMergeWithUnindexedNamespacesMakesItIncomplete() {
        let complete = Timeline.complete(after: 5)
        expectEqual(complete.merged(with: .off, at: bytes(key("m"))), .recording)
        expectEqual(complete.merged(with: .complete(after: 9), at: bytes(key("m"))), .complete(after: 9))
        expectEqual(complete.merged(with: .off, at: [KeySpace.domain]), complete)
        expectEqual(Timeline.off.merged(with: complete, at: [KeySpace.namespaces]), complete)
    }

    @Test func catchingUpCostsTheSameWithTenTimesTheKeysAndOtherWrites() throws {
        let costs = try [20, 200].map { (count: UInt64) in
            let machine = try indexed(EngineFixture(.memory).engine)
            for number in 0..<count { try machine.step(once(at: 10 + number, draft(.put(key("k\(number)"), "1")))) }
            try machine.step(once(at: 500, draft(.put(key("z"), "1"))))
            let one = KeyRange(bytes(key("z")), bytes(key("z\0")))
            return try [(watched, 5, 3), (watched, 499, 1), (one, 5, 1)].map { (range, after: Timestamp, found: Int) in
                let rows = MoveCounter(try machine.engine.snapshot())
                var scan = try ChangeScan(
                    machine.keys,
                    rows,
                    in: range,
                    after: after,
                    maxWrites: 3,
                    timelineOf: bytes(namespace)
                )
                try expectEqual(scan.run().writes.count, found)
                expect(try !machine.scanChanges(in: range, after: after, maxWrites: 3).readsEveryKey)
                return rows.moves
            }
        }
        expectEqual(costs[0], costs[1])
    }

    @Test func aCountersPastCostsTheSameWithTenTimesTheAdditions() throws {
        let costs = try [20, 200].map { (count: UInt64) in
            let machine = try indexed(EngineFixture(.memory).engine)
            for number in 0..<count { try machine.step(once(at: 10 + number, draft(.add(key("n"), 1)))) }
            return try [draft(.add(key("n"), 1)), draft(.delete(key("n")))].enumerated().map { index, last in
                try machine.step(once(at: 500 + UInt64(index), last))
                let rows = MoveCounter(try machine.engine.snapshot())
                try expectEqual(
                    PartitionReader(machine.keys, of: rows).entry(of: bytes(key("n")), at: 14).map { ReadValue($0) },
                    ReadValue(value: "5", version: 14)
                )
                return rows.moves
            }
        }
        expectEqual(costs[0], costs[1])
    }

    @Test(arguments: 0..<10 as Range<UInt64>)
    func runningSumsDependNeitherOnTheOrderOfAdditionsNorOnBatches(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let times = Array(10..<30 as Range<UInt64>).shuffled(using: &random)
        var steps = times.map { prepare(UInt128($0), primary: "~", draft(.add(key("n"), Int64($0)))) }
        steps += times.map { resolve(UInt128($0), anchor: key("n"), committed: $0) }
        steps.insert(collect(15), at: 30)
        let single = try indexed(EngineFixture(.memory).engine)
        let batched = try indexed(EngineFixture(.memory).engine)
        let first = single.state.position.index.next.rawValue
        for step in steps { try single.step(step) }
        _ = try batched.apply(steps.enumerated().map { try Entry(first + UInt64($0), $1) })
        try expectEqual(single.checksum(), batched.checksum())
        for time: UInt64 in 15..<30 {
            let sum = (10...time).reduce(0, +)
            try expectEqual(batched.at(time, key("n")), ReadValue(value: "\(sum)", version: time))
        }
    }

    @Test func theFirstRequestStartsItOnEveryReplica() throws {
        let started = try StartedCluster(partitions: 2)
        func lastCommit(at node: UInt64) throws -> Timestamp {
            let loop = started.cluster.loop(node)
            let now = try started.timestamp()
            var request = ChangesRequest(range: watched, after: now, through: now, limit: ScanLimit())
            request.findsBounds = true
            var response: Result<CommitBounds, TransactionError>?
            loop.transactions.findBounds(request, until: loop.ticks + 500) { response = $0 }
            started.cluster.run(milliseconds: 10_000) { response != nil }
            return try require(response).get().last
        }
        let unindexed = try started.committed([.put(key("a"), "1")])
        try expectComparison(lastCommit(at: 1), >=, unindexed)
        let deleted = try started.committed([.delete(key("a"))])
        try expectEqual([1, 2, 3].map(lastCommit), [deleted, deleted, deleted])
    }
}

extension StateMachine {
    fileprivate func take(_ steps: RepartitionStep...) throws {
        for step in steps { _ = try apply([Entry(state.position.index.next.rawValue, .command(step.encoded()))]) }
    }

    fileprivate func bounds(around timestamp: Timestamp) throws -> CommitBounds {
        var request = ChangesRequest(range: watched, after: timestamp, through: 1_000, limit: ScanLimit())
        request.includesEveryWrite = true
        return try require(try reader.commits(of: bytes(namespace), for: request, facts))
    }

    fileprivate func writes(after: Timestamp) throws -> [ChangeList.Write] {
        var scan = try scanChanges(in: watched, after: after, maxWrites: 100)
        return try Array(scan.run().writes)
    }

    fileprivate func timelineRows() throws -> [ChangeList.Write] {
        let rows = try engine.iterator(over: keys.all(PartitionKeys.Space.timeline))
        var writes: [ChangeList.Write] = []
        while try writes.isEmpty ? rows.seekToFirst() : rows.next() {
            writes.append(try keys.write(ofTimelineRow: rows.key))
        }
        return writes
    }
}

/// Counts the seeks and steps of a snapshot's iterators. Used by one thread.
private final class MoveCounter: EngineSnapshot, @unchecked Sendable {
    private let snapshot: any EngineSnapshot
    var moves = 0

    init(_ snapshot: any EngineSnapshot) { self.snapshot = snapshot }

    func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try snapshot.withValue(of: key, body)
    }

    func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        Iterator(try snapshot.iterator(over: range, caching: caching), self)
    }

    private final class Iterator: EngineIterator {
        private let rows: any EngineIterator
        private let counter: MoveCounter

        init(_ rows: any EngineIterator, _ counter: MoveCounter) {
            self.rows = rows
            self.counter = counter
        }

        private var moving: any EngineIterator {
            counter.moves += 1
            return rows
        }

        func seekToFirst() throws(EngineError) -> Bool { try moving.seekToFirst() }
        func seekToLast() throws(EngineError) -> Bool { try moving.seekToLast() }
        func seek(atOrAfter key: [UInt8]) throws(EngineError) -> Bool { try moving.seek(atOrAfter: key) }
        func seek(atOrBefore key: [UInt8]) throws(EngineError) -> Bool { try moving.seek(atOrBefore: key) }
        func next() throws(EngineError) -> Bool { try moving.next() }
        func previous() throws(EngineError) -> Bool { try moving.previous() }
        func withKey<R>(_ body: (Span<UInt8>) -> R) -> R { rows.withKey(body) }
        func withValue<R>(_ body: (Span<UInt8>) -> R) -> R { rows.withValue(body) }
    }
}
