import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Packed parts, cleanup batches and primary commits in a partition that owns the keys from `m` on.
@Suite struct PackedPartTests {
    private let fixture: EngineFixture
    private let machine: StateMachine

    init() throws {
        fixture = try EngineFixture(.memory)
        machine = try open(fixture.engine)
        try machine.step(describe("m", "z", epoch: 0))
        try machine.step(once(at: 1, draft(.put("o", "0"), .add("n", 10))))
    }

    private func packed(_ id: UInt128, _ draft: TransactionDraft) -> TransactionCommand {
        guard case .prepare(var step) = prepare(id, primary: "a", draft) else { preconditionFailure("not a prepare") }
        step.isPacked = true
        step.vacantAt = machine.vacancy(of: draft)
        return .prepare(step)
    }

    private func primaryCommit(
        at time: UInt64,
        settling: [UInt128] = [],
        _ draft: TransactionDraft
    ) -> TransactionCommand {
        guard case .commitOnce(var step) = once(at: time, draft) else { preconditionFailure("not a commit") }
        step.participants = [bytes("a")]
        step.settlements = settling.map { CleanupBatch.Settlement(id: TransactionID($0), primary: bytes("n")) }
        return .commitOnce(step)
    }

    private func batch(_ items: (id: UInt128, at: UInt64)..., in machine: StateMachine) throws -> CommandOutcome? {
        let resolutions = items.map {
            CleanupBatch.Resolution(id: TransactionID($0.id), anchor: bytes("n"), timestamp: Timestamp($0.at))
        }
        let payload = EntryPayload.command(try CleanupBatch(resolutions: resolutions).encoded())
        return try machine.apply([Entry(machine.state.position.index.next.rawValue, term: 1, payload)])[0]
            .commandOutcome
    }

    private func intentRows() throws -> Int {
        let spaces = [PartitionKeys.Space.intents, PartitionKeys.Space.rangeIntents].map { machine.keys.all($0) }
        let rows = try fixture.engine.iterator(over: KeyRange(spaces[0].lower, spaces[1].upper))
        var count = 0
        while try count == 0 ? rows.seekToFirst() : rows.next() { count += 1 }
        return count
    }

    private func copyBySnapshot() throws -> StateMachine {
        let copy = try open(fixture.open(beside: "copy"))
        try copy.install(try transfer(from: machine, to: copy))
        return copy
    }

    @Test func allLocksOfAPartAreOneRowThatSurvivesASnapshot() throws {
        let part = draft(start: 1, reads: ["r"], ranges: [("s", "t")], .add("n", 1), .put("o", "1"), .insert("p", "1"))
        try expectEqual(machine.step(packed(1, part)), .prepared)
        try expectEqual(intentRows(), 1)
        let copy = try copyBySnapshot()
        for replica in [machine, copy] {
            for key in ["n", "o", "p", "r", "s1"] {
                try expectEqual(replica.step(once(at: 5, draft(.delete(key))))?.blocker, "\(key) by 1")
            }
            try expectEqual(batch((1, 9), in: replica), .transaction(.done))
            try expectEqual(
                replica.range("m", "z", at: 9),
                [
                    ReadEntry(key: "n", value: "11", version: 9),
                    ReadEntry(key: "o", value: "1", version: 9),
                    ReadEntry(key: "p", value: "1", version: 9),
                ]
            )
            try expectEqual(replica.at(8, "o"), ReadValue(value: "0", version: 1))
        }
        try expectEqual(machine.checksum(), copy.checksum())
        try expectEqual(intentRows(), 0)
        try expectEqual(machine.step(packed(1, part)), committed(9))
    }

    @Test func aPartThatIsTooLargeForOneRowOfASnapshotIsNotPacked() throws {
        let value = String(repeating: "x", count: 600_000)
        try expectEqual(machine.step(packed(1, draft(.put("p", value), .put("q", value)))), .prepared)
        try expectEqual(intentRows(), 2)
        try expectEqual(copyBySnapshot().intents.count, 1)
        try expectEqual(machine.step(resolve(1, anchor: "p", committed: 9)), .done)
        try expectEqual(intentRows(), 0)
    }

    @Test func intentsOfAnEarlierLevelAreResolvedBesidePackedOnes() throws {
        try machine.step(prepare(1, primary: "a", draft(.add("n", 1), .put("p", "1"))))
        try machine.step(packed(2, draft(.add("n", 2), .put("q", "1"))))
        let restarted = try open(fixture.engine)
        try expectEqual(batch((2, 8), (1, 9), in: restarted), .conditionFailed(operation: 1))
        try expectEqual(intentRows(), 3)
        try restarted.step(resolve(1, anchor: "n", committed: 9))
        try restarted.step(resolve(2, anchor: "n", committed: 8))
        try expectEqual(
            restarted.range("n", "z", at: 9),
            [
                ReadEntry(key: "n", value: "13", version: 9),
                ReadEntry(key: "o", value: "0", version: 1),
                ReadEntry(key: "p", value: "1", version: 9),
                ReadEntry(key: "q", value: "1", version: 8),
            ]
        )
        try expectEqual(intentRows(), 0)
    }

    @Test func additionsInOneBatchAllCountOnce() throws {
        for id: UInt128 in 1...3 { try machine.step(packed(id, draft(.add("n", Int64(id)), .add("new", 1)))) }
        try expectEqual(batch((2, 8), (1, 9), (2, 8), (3, 7), in: machine), .transaction(.done))
        try expectEqual(
            machine.range("n", "o", at: 9),
            [ReadEntry(key: "n", value: "16", version: 9), ReadEntry(key: "new", value: "3", version: 9)]
        )
        try expectEqual(
            machine.range("n", "o", at: 7),
            [ReadEntry(key: "n", value: "13", version: 7), ReadEntry(key: "new", value: "1", version: 7)]
        )
    }

    @Test func aKeyWrittenAfterTheLeaderFoundItVacantRefusesThePrepare() throws {
        let step = packed(1, draft(.insert("p", "1")))
        try expectEqual(machine.steps(once(at: 5, draft(.put("p", "0"))), step).last, refused(.checkFailed, "p"))
    }

    @Test func aPrimaryCommitsRecordStaysUntilItIsSettled() throws {
        try expectEqual(machine.step(primaryCommit(at: 5, draft(.add("n", 1))), id: 7), committed(5))
        try machine.step(collect(0, records: farAway + 1))
        try expectEqual(machine.step(primaryCommit(at: 6, draft(.add("n", 1))), id: 7), committed(5))
        try expectEqual(machine.step(primaryCommit(at: 8, settling: [7], draft(.add("n", 1)))), .tooLate)
        try machine.step(collect(0, records: farAway + 1))
        try expectNil(machine.reader.outcome(of: TransactionID(7), primary: bytes("n")))
        try expectEqual(machine.last("n"), ReadValue(value: "11", version: 5))
    }

    @Test func noCopyOfARefusedPrimaryCommitSucceeds() throws {
        try expectEqual(machine.step(primaryCommit(at: 5, draft(.insert("o", "1"))), id: 7), refused(.checkFailed, "o"))
        try machine.step(once(at: 6, draft(.delete("o"))))
        try expectEqual(machine.step(primaryCommit(at: 7, draft(.insert("o", "1"))), id: 7), .rolledBack)
    }

    @Test func stepsAreDecodedAsEncodedAndTruncatedBatchesAreRejected() throws {
        for step in [packed(1, draft(.insert("p", "1"))), primaryCommit(at: 5, settling: [7], draft(.add("n", 1)))] {
            let command = Command(id: CommandID(1), mintedAt: .zero, transaction: step)
            try expectEqual(Command(encoded: command.encoded()), command)
        }
        let batch = CleanupBatch(
            resolutions: [.init(id: TransactionID(1), anchor: [1], timestamp: Timestamp(2))],
            settlements: [.init(id: TransactionID(3), primary: [4])]
        )
        let encoded = try batch.encoded()
        try expectEqual(CleanupBatch(encoded: encoded), batch)
        for count in encoded.indices {
            expectThrows(FieldError.self) { try CleanupBatch(encoded: Array(encoded.prefix(count))) }
        }
    }
}
