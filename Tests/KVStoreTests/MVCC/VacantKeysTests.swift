import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Inserts at keys that a leader has found vacant.
@Suite struct VacantKeysTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    private func insert(_ key: String, _ value: String, at timestamp: UInt64, vacantAt: LogIndex?) -> TransactionCommand
    {
        guard case .commitOnce(var commit) = once(at: timestamp, draft(.insert(key, value))) else {
            preconditionFailure("expected a one-round commit")
        }
        commit.vacantAt = vacantAt
        return .commitOnce(commit)
    }

    @Test func aReplicaChecksKeysWrittenSinceAlsoInTheSameBatchAndAfterLosingItsInMemoryState() throws {
        let start = machine.vacancy(of: draft(.insert("a", "1")))
        expectEqual(start, machine.state.position.index)
        let outcomes = try machine.steps(
            insert("a", "1", at: 10, vacantAt: start),
            insert("a", "2", at: 20, vacantAt: start),
            insert("b", "1", at: 30, vacantAt: start)
        )
        expectEqual(outcomes, [committed(10), refused(.checkFailed, "a"), committed(30)])
        try expectEqual(machine.step(insert("b", "2", at: 40, vacantAt: start)), refused(.checkFailed, "b"))
        machine.releaseMemory()
        try expectEqual(machine.step(insert("b", "3", at: 50, vacantAt: start)), refused(.checkFailed, "b"))
        try expectEqual(
            machine.range("a", "z", at: 60),
            [ReadEntry(key: "a", value: "1", version: 10), ReadEntry(key: "b", value: "1", version: 30)]
        )
    }

    @Test func aKeyIsNotVacantIfItEverHadAValueOrCannotBeProvenNew() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"), .put("b", "1"))))
        try machine.step(once(at: 20, draft(.delete("b"))))
        expectNil(machine.vacancy(of: draft(.insert("a", "2"), .insert("c", "1"))))
        expectNil(machine.vacancy(of: draft(.insert("b", "2"))))
        expectNil(machine.vacancy(of: draft(.put("c", "1"), .add("n", 1))))
        expectEqual(machine.vacancy(of: draft(.insert("c", "1"))), machine.state.position.index)
        // A key declared new that is also checked must be vacant too.
        let isNew = TransactionDraft.Change(key: bytes("a"), .insert(bytes("2")), isNew: true)
        expectNil(machine.vacancy(of: draft(checks: [.isAbsent("a")], isNew, .insert("c", "1"))))
    }

    @Test func vacancyIsAnExtensionFieldThatOlderProgramsSkip() throws {
        let step = insert("a", "1", at: 10, vacantAt: LogIndex(300))
        let command = Command(id: CommandID(1), mintedAt: LogIndex(2), transaction: step)
        let plain = Command(
            id: CommandID(1),
            mintedAt: LogIndex(2),
            transaction: insert("a", "1", at: 10, vacantAt: nil)
        )
        let encoded = try command.encoded()
        expectEqual(encoded, (try plain.encoded()) + [1, 2, 0xAC, 2])
        try expectEqual(Command(encoded: encoded), command)
    }
}
