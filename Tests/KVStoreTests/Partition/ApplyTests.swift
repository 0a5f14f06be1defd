import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// State machine: applying.
@Suite struct ApplyTests {
    @Test(arguments: EngineKind.allCases)
    func eachOperationHasItsDocumentedEffect(kind: EngineKind) throws {
        let machine = try open(EngineFixture(kind).engine)
        try expectEqual(
            machine.run(put("a", "1"), put("b", "2"), put("b", "3"), put("", "empty")),
            [.applied, .applied, .applied, .applied]
        )
        try expectEqual(machine.contents(), [Pair("", "empty"), Pair("a", "1"), Pair("b", "3")])
        try machine.run(delete("a"), delete("missing"), put("c", ""), put("d", "4"))
        try expectEqual(machine.contents(), [Pair("", "empty"), Pair("b", "3"), Pair("c", ""), Pair("d", "4")])
        try machine.run(delete(from: "b", upTo: "d"))
        try expectEqual(machine.contents(), [Pair("", "empty"), Pair("d", "4")])
        try machine.run(delete(from: "", upTo: nil))
        try expectEqual(machine.contents(), [])
        try expectNil(machine.text("d"))
    }

    @Test(arguments: EngineKind.allCases)
    func aConditionSeesThePrecedingValueInTheEngineOrInTheSameBatch(kind: EngineKind) throws {
        let machine = try open(EngineFixture(kind).engine)
        let failed = CommandOutcome.conditionFailed(operation: 0)
        try expectEqual(machine.run(compare("a", "x", set: "1"), compare("a", nil, set: "1")), [failed, .applied])
        try expectEqual(machine.run(compare("a", nil, set: "2")), [failed])
        try expectEqual(machine.run(compare("a", "", set: "2")), [failed])
        try expectEqual(machine.run(compare("a", "1", set: "2"), compare("a", "1", set: "3")), [.applied, failed])
        try expectEqual(machine.run(delete(from: "a", upTo: "b"), compare("a", "2", set: "4")), [.applied, failed])
        try expectEqual(
            machine.run(put("a", "5"), compare("a", "5", set: nil), compare("a", nil, set: "")),
            [.applied, .applied, .applied]
        )
        try expectEqual(machine.contents(), [Pair("a", "")])
    }

    @Test(arguments: EngineKind.allCases)
    func aCommandTakesEffectAsAWholeOrNotAtAll(kind: EngineKind) throws {
        let machine = try open(EngineFixture(kind).engine)
        let entries = [
            try Entry(1, command(1, put("a", "1"), put("b", "1"))),
            try Entry(2, command(2, put("a", "2"), compare("b", "1", set: "2"), compare("a", "2", set: "3"))),
            try Entry(3, command(3, put("a", "4"), compare("a", "1", set: "5"), compare("b", "1", set: nil))),
        ]
        try expectEqual(
            machine.apply(entries).map(\.commandOutcome),
            [.applied, .conditionFailed(operation: 2), .applied]
        )
        try expectEqual(machine.contents(), [Pair("a", "5")])
    }

    @Test(arguments: EngineKind.allCases, 0..<12)
    func theStateMachineMatchesASimpleModelUnderAnyBatching(kind: EngineKind, seed: UInt64) throws {
        let machine = try open(EngineFixture(kind).engine)
        var model = PartitionModel()
        var history = CommandHistory(seed: seed)
        try history.append(300)
        for batch in history.batches(from: LogIndex(1)) {
            let expected = try batch.map { try model.apply($0) }
            try expectEqual(machine.apply(batch), expected)
            try expectEqual(machine.contents(), model.contents)
            expectEqual(machine.state.position, model.position)
            expectEqual(machine.state.configuration, model.configuration)
        }
    }

    @Test(arguments: 0..<6)
    func replicasAgreeWhateverTheirEnginesAndBatches(seed: UInt64) throws {
        let memory = try open(EngineFixture(.memory).engine)
        let rocks = try open(EngineFixture(.rocks).engine)
        var history = CommandHistory(seed: seed)
        for _ in 0..<4 {
            try history.append(60)
            for batch in history.batches(from: memory.state.position.index.next) { _ = try memory.apply(batch) }
            for batch in history.batches(from: rocks.state.position.index.next) { _ = try rocks.apply(batch) }
            try expectEqual(memory.checksum(), rocks.checksum())
            expectEqual(memory.state, rocks.state)
        }
    }

    @Test func aBatchIsOneWriteWithPositionAndConfigurationInIt() throws {
        let fixture = try EngineFixture(.memory)
        let engine = try require(fixture.memory)
        let machine = try open(engine)
        let changed = Configuration(voters: [NodeID(7)])
        _ = try machine.apply([
            try Entry(1, command(1, put("a", "1"))), Entry(2, term: 2, .configuration(changed)), Entry(3, term: 2),
        ])
        expectEqual(engine.writeNumber, 1)
        try expectEqual(open(engine).state, machine.state)
        expectEqual(
            machine.state.metadata,
            SnapshotMetadata(position: LogPosition(term: Term(2), index: LogIndex(3)), configuration: changed)
        )
    }

    @Test(arguments: EngineKind.allCases)
    func entriesThatWereAlreadyAppliedAreSkipped(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        let machine = try open(engine)
        let entries = try (1...6).map { try Entry(UInt64($0), command(UInt128($0), put("a", "\($0)"))) }
        _ = try machine.apply(Array(entries[..<4]))
        let checksum = try machine.checksum()
        let again = try machine.apply(Array(entries[1..<3]))
        expectEqual(
            again,
            [
                AppliedEntry(index: LogIndex(2), outcome: .skipped),
                AppliedEntry(index: LogIndex(3), outcome: .skipped),
            ]
        )
        try expectEqual(machine.checksum(), checksum)
        try expectEqual(machine.apply([]), [])
        try expectEqual(machine.apply(Array(entries[2...])).map(\.commandOutcome), [nil, nil, .applied, .applied])
        try expectEqual(machine.text("a"), "6")
    }

    @Test(arguments: EngineKind.allCases)
    func outOfSequenceEntriesAreRejectedAndChangeNothing(kind: EngineKind) throws {
        let machine = try open(EngineFixture(kind).engine)
        _ = try machine.apply([Entry(1, term: 3), Entry(2, term: 3)])
        let state = machine.state
        let position = state.position
        func entry(_ index: UInt64, _ term: UInt64) -> Entry { Entry(index, term: term) }
        func expect(_ error: StateMachineError, _ entries: Entry...) {
            expectThrows(error) { try machine.apply(entries) }
            expectEqual(machine.state, state)
        }
        expect(.gap(expected: LogIndex(3), found: LogIndex(4)), entry(4, 3))
        expect(.gap(expected: LogIndex(4), found: LogIndex(5)), entry(3, 3), entry(5, 3))
        expect(.gap(expected: LogIndex(4), found: LogIndex(2)), entry(3, 3), entry(2, 3))
        expect(.otherHistory(applied: position, found: entry(3, 2).position), entry(3, 2))
        expect(.otherHistory(applied: position, found: entry(2, 2).position), entry(2, 2), entry(3, 3))
        expect(.otherHistory(applied: position, found: entry(2, 4).position), entry(2, 4), entry(3, 4))
        expect(.otherHistory(applied: position, found: entry(1, 4).position), entry(1, 4))
    }

    @Test(arguments: EngineKind.allCases)
    func garbageInTheLogStopsTheReplicaWithAnErrorAndChangesNothing(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let machine = try open(fixture.engine)
        try machine.run(put("a", "1"))
        let before = try fixture.engine.contents()
        let good = try Entry(2, command(2, put("a", "2")))
        let expected = StateMachineError.unreadableEntry(LogIndex(3), FieldError("command version", "must be complete"))
        expectThrows(expected) { try machine.apply([good, Entry(3, .command([]))]) }
        try forEachMutation(of: CommandEncodingTests.sample.encoded(), seed: 4) { bytes in
            if (try? Command(encoded: bytes)) != nil { return }
            let error = expectThrows(StateMachineError.self) {
                try machine.apply([good, Entry(3, .command(bytes))])
            }
            guard case .unreadableEntry(LogIndex(3), _) = error else {
                Issue.record("garbage was refused with \(String(describing: error))")
                return
            }
        }
        try expectEqual(fixture.engine.contents(), before)
        try expectEqual(machine.apply([good]).map(\.commandOutcome), [.applied])
    }

    @Test(arguments: EngineKind.allCases)
    func aDamagedAppliedStateIsAnErrorNotATrap(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        let machine = try open(engine)
        try machine.run(put("a", "1"))
        let key = try require(try engine.contents().first).key
        try engine.put([Pair(key, [9])])
        expectThrows(
            StateMachineError.damaged(
                FieldError("applied state version", "9 is newer than 1, the newest that this program reads")
            )
        ) {
            try open(engine)
        }
        try engine.flush()
        expectThrows(StateMachineError.self) { try machine.flushedIndex() }
        expectThrows(StateMachineError.self) { try machine.checksum() }
    }

    @Test(
        arguments: EngineKind.allCases,
        [0, 1, 2]
    )
    func missingOrMalformedDeduplicationRecordsAreAnErrorNotATrap(kind: EngineKind, change: Int) throws {
        let engine = try EngineFixture(kind).engine
        try open(engine).run(put("a", "1"), put("b", "1"))
        let stored = try engine.contents()
        let first = stored[1]
        switch change {
        case 0: try engine.put([Pair(first.key, [1, 2])])
        case 1: try engine.delete(KeyRange(first.key, first.key + [0]))
        default: try engine.put([Pair(stored[2].key + [1], first.value)])
        }
        let machine = try open(engine)
        expectThrows(StateMachineError.self) { try machine.run(put("a", "2")) }
        try expectEqual(machine.text("a"), "1")
    }
}
