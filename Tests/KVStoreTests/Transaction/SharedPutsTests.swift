import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The unconditional puts of one turn share a log entry.
@Suite struct SharedPutsTests {
    private static func key(_ name: String) -> [UInt8] { OperatorKeys.stored(bytes(name)) }

    private static func put(_ name: String, _ value: String) -> TransactionDraft.Change {
        TransactionDraft.Change(key: key(name), .put(bytes(value)))
    }

    /// The outcomes of puts that have arrived at a node in one turn, in their order.
    private final class Turn {
        private(set) var results: [Result<Timestamp, TransactionError>?]

        init(_ puts: [TransactionDraft.Change], at loop: StoreLoop) {
            results = puts.map { _ in nil }
            for (index, put) in puts.enumerated() {
                loop.commit(TransactionDraft(changes: [put]), loop.transactionAttempt(age: nil), patience: .seconds(5))
                {
                    self.results[index] = $0
                }
            }
        }

        func versions(in cluster: LoopCluster) throws -> [Timestamp] {
            cluster.run(milliseconds: 20_000) { !results.contains(nil) }
            return try results.map { try require($0).get() }
        }
    }

    @Test(arguments: [1, 2, 3] as [UInt64])
    func eachPutHasItsOwnVersionInOneEntry(node: UInt64) throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        let loop = started.cluster.loop(node)
        let partition = try require(loop.routing.partition(of: Self.key("a")))
        _ = try started.committed([Self.put("a", "0")])
        started.cluster.run(milliseconds: 200)
        let before = try require(loop.appliedIndex(of: partition))
        let puts = [Self.put("b", "1"), Self.put("a", "2"), Self.put("b", "3")]
        let versions = try Turn(puts, at: loop).versions(in: started.cluster)
        expectEqual(versions, [versions[1].next, versions[1], versions[1].next.next])
        started.cluster.run(milliseconds: 200)
        expectEqual(loop.appliedIndex(of: partition), before.next)
        for (put, version) in zip(puts, versions) {
            guard case .put(let value) = put.kind else { continue }
            try expectEqual(started.read([put.key], at: version), [StoredEntry(.bytes(value), version: version)])
        }
        try expectEqual(started.read([Self.key("b")], at: versions[1]), [nil])
    }

    @Test func partitionsNamespacesAndLargeValuesAreKeptApart() throws {
        let started = try StartedCluster(partitions: 4)
        defer { started.cluster.end() }
        let loop = started.cluster.loop(1)
        let namespaces = [1, 2].map { [KeySpace.namespaces, 0, 0, 0, 0, 0, 0, 0, $0, 1] }
        let prefixes = namespaces + [[KeySpace.domain, 0, 0], [KeySpace.domain, 0xFF, 0], Self.key("a")]
        var puts = prefixes.flatMap { prefix in [1, 2].map { TransactionDraft.Change(key: prefix + [$0], .put([])) } }
        puts.append(Self.put("a", String(repeating: "x", count: 100_000)))
        _ = try Turn(puts, at: loop).versions(in: started.cluster)
        expectEqual(loop.transactionCounts.sharedDrafts, prefixes.count)
        expectEqual(loop.transactionCounts.sharedPuts, 2 * prefixes.count)
    }

    @Test func aRefusedPutFailsAlone() throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        _ = try started.committed([.init(key: Self.key("counter"), .add(.init(1)))])
        let turn = Turn(
            [Self.put("a", "1"), Self.put("counter", "2"), Self.put("z", "3")],
            at: started.cluster.loop(1)
        )
        started.cluster.run(milliseconds: 1_000) { !turn.results.contains(nil) }
        expectEqual(turn.results[1], .failure(.refused(.wrongType, key: Self.key("counter"))))
        try expectEqual(started.latest(Self.key("a"))?.version, turn.results[0]?.get())
        try expectEqual(started.latest(Self.key("z"))?.content, .bytes(bytes("3")))
    }

    @Test func aLockedKeyDelaysOnlyItsOwnPut() throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        let loop = started.cluster.loop(1)
        var holder: TransactionAttempt?
        loop.readLocking(Self.key("b"), loop.transactionAttempt(age: nil), patience: .seconds(5)) {
            holder = try? $0.get().1
        }
        try require(started.cluster.run(milliseconds: 1_000) { holder != nil })
        let turn = Turn([Self.put("a", "1"), Self.put("b", "2")], at: loop)
        expect(started.cluster.run(milliseconds: 200) { turn.results[0] != nil })
        expectNil(turn.results[1])
        loop.abandon(try require(holder))
        let versions = try turn.versions(in: started.cluster)
        try expectEqual(["a", "b"].map { try started.latest(Self.key($0))?.version }, versions)
    }

    /// The holder of a latch waits only for its timestamp and the log, and separate puts would add to their load.
    @Test func aSlowLatchDoesNotSeparateThePuts() throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        let cluster = started.cluster
        // The leaders are spread first.
        cluster.run(milliseconds: 5_000)
        let partition = try require(cluster.loop(1).routing.partition(of: Self.key("a")))
        let loop = cluster.loop(try require(cluster.loop(1).leader(of: partition)).rawValue)
        cluster.loses = { if case .raft(let envelope) = $0, case .append = envelope.message { true } else { false } }
        let deletion = TransactionDraft(changes: [.init(key: Self.key("a"), .delete)])
        loop.commit(deletion, loop.transactionAttempt(age: nil), patience: .seconds(5)) { _ in }
        let turn = Turn([Self.put("a", "1"), Self.put("b", "2")], at: loop)
        cluster.run(milliseconds: 200)
        cluster.loses = { _ in false }
        _ = try turn.versions(in: cluster)
        expectComparison(loop.transactionCounts.waits, >, 0)
        expectEqual(loop.transactionCounts.separatedPuts, 0)
    }

    /// The node that coordinates the puts hears nothing, while the others commit them.
    @Test func putsWithAnUnknownOutcomeAreNotSentAgain() throws {
        let started = try StartedCluster(partitions: 2)
        defer { started.cluster.end() }
        let cluster = started.cluster
        // The leaders are spread first.
        cluster.run(milliseconds: 5_000)
        let partition = try require(cluster.loop(1).routing.partition(of: Self.key("a")))
        let leader = try require(cluster.loop(1).leader(of: partition))
        let follower = try require(cluster.ids.first { $0 != leader })
        cluster.loses = { message in
            guard case .forwarded(let forwarded) = message, case .response = forwarded.content else { return false }
            return message.to == follower
        }
        let turn = Turn([Self.put("a", "1"), Self.put("b", "2")], at: cluster.loop(follower.rawValue))
        cluster.run(milliseconds: 1_000)
        let first = try require(try started.latest(Self.key("a"), at: leader.rawValue))
        cluster.run(milliseconds: 20_000) { !turn.results.contains(nil) }
        expectEqual(turn.results, [.failure(.unknown), .failure(.unknown)])
        try expectEqual(started.latest(Self.key("a"), at: leader.rawValue), first)
    }

    @Test func aNodeOfLevel8ReceivesNoSharedEntry() throws {
        let cluster = try LoopCluster.started([9, 9, 8])
        defer { cluster.end() }
        var sharedDrafts = 0
        cluster.loses = { message in
            sharedDrafts += Self.drafts(in: message).count { $0.commitCount > 1 }
            return false
        }
        func putThroughEachNode() throws {
            for id in cluster.ids {
                _ = try Turn([Self.put("a", "1"), Self.put("b", "2")], at: cluster.loop(id.rawValue)).versions(
                    in: cluster
                )
            }
        }
        cluster.run(milliseconds: 3_000)
        try putThroughEachNode()
        try cluster.restart(3, 9)
        // The node may still be rolled back.
        try putThroughEachNode()
        expectEqual(sharedDrafts, 0)
        expectEqual(cluster.finalize(at: 1), .done)
        try putThroughEachNode()
        expectComparison(sharedDrafts, >, 0)
    }

    /// Returns the one-round drafts in a request or in log entries.
    private static func drafts(in message: StoreMessage) -> [OneRoundDraft] {
        if case .forwarded(let forwarded) = message, case .request(_, let bytes) = forwarded.content,
            case .commitOnce(let request)? = try? PartitionRequest(encoded: bytes)
        {
            return [request.draft]
        }
        guard case .raft(let envelope) = message, case .append(let append) = envelope.message else { return [] }
        return append.entries.compactMap { entry in
            guard case .command(let bytes) = entry.payload,
                case .transaction(.commitOnce(let commit))? = try? Command(encoded: bytes).content
            else { return nil }
            return commit.draft
        }
    }

    // MARK: Applying

    /// The values are too large for an entry to hold, so that it copies some of them ahead of its batch.
    @Test func aSharedEntryWritesTheVersionsOfSeparateEntries() throws {
        let names = ["a", "b", "c", "d", "e", "f"]
        let large = String(repeating: "x", count: TransactionLimits.valueBytes)
        let machine = try StateMachine(
            PartitionID(2),
            in: MemoryEngine(MemoryDisk(), directory: "engine"),
            initial: Configuration(voters: [NodeID(1)])
        )
        for (index, name) in names.enumerated() {
            try machine.step(once(at: UInt64(index + 1), draft(.put(name, large))))
        }
        let puts = (names + ["g"]).flatMap { name in [(name, "1"), (name, "2")] }
        let shared = TransactionDraft(changes: puts.map { .put($0, $1) }).shared
        let last = UInt64(10 + puts.count - 1)
        try expectEqual(machine.step(once(at: 10, deadline: last - 1, shared)), .tooLate)
        try expectEqual(machine.step(once(at: 6, shared)), needsNewer("f"))
        try expectEqual(machine.step(once(at: 10, deadline: last, shared)), committed(10))
        for (index, (name, value)) in puts.enumerated() {
            let version = Timestamp(UInt64(10 + index))
            try expectEqual(
                machine.reader.entry(of: bytes(name), at: version),
                StoredEntry(.bytes(bytes(value)), version: version)
            )
        }
        for name in names {
            try expectEqual(machine.reader.entry(of: bytes(name), at: Timestamp(9))?.storedBytes, large.count)
        }
    }

    @Test(arguments: [
        draft(.put("a", "1")), draft(.put("b", "1"), .put("a", "2")), draft(.put("a", "1"), .delete("b")),
        draft(checks: [.exists("a")], .put("a", "1"), .put("b", "2")),
        draft(start: 1, reads: ["a"], .put("a", "1"), .put("b", "2")),
    ])
    func aSharedDraftHasOnlyPutsInKeyOrder(invalid: TransactionDraft) {
        expectEqual(field { try invalid.shared.validate() }, "shared draft")
        var encoded: [UInt8] = []
        invalid.shared.write(into: &encoded)
        var reader = FieldReader(encoded)
        expectEqual(field { try DraftParts(from: &reader) }, "shared draft")
    }
}
