import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// State machine: a command that is proposed again.
@Suite struct ReproposalTests {
    private let counter = command(99, mintedAt: 0, compare("n", nil, set: "1"), put("log", "first"))

    @Test(arguments: EngineKind.allCases, [false, true])
    func aDuplicateIsAppliedOnceAndReturnsTheFirstOutcome(kind: EngineKind, inOneBatch: Bool) throws {
        let machine = try open(EngineFixture(kind).engine)
        let entries = [
            try Entry(1, counter), try Entry(2, command(5, mintedAt: 1, put("log", "later"))), try Entry(3, counter),
        ]
        var applied: [AppliedEntry] = []
        if inOneBatch {
            applied = try machine.apply(entries)
        } else {
            for entry in entries { applied += try machine.apply([entry]) }
        }
        expectEqual(applied[0].outcome, .command(CommandID(99), .applied, firstIndex: LogIndex(1)))
        expectEqual(applied[2].outcome, .command(CommandID(99), .applied, firstIndex: LogIndex(1)))
        try expectEqual(machine.text("log"), "later")
    }

    @Test(arguments: EngineKind.allCases)
    func aFailedConditionStaysFailed(kind: EngineKind) throws {
        let machine = try open(EngineFixture(kind).engine)
        _ = try machine.apply([try Entry(1, command(1, put("n", "0"))), try Entry(2, counter)])
        let applied = try machine.apply([try Entry(3, command(2, delete("n"))), try Entry(4, counter)])
        expectEqual(
            applied[1].outcome,
            .command(CommandID(99), .conditionFailed(operation: 0), firstIndex: LogIndex(2))
        )
        try expectEqual(machine.contents(), [])
    }

    @Test(arguments: EngineKind.allCases, [false, true])
    func deduplicationSurvivesARestart(kind: EngineKind, flushed: Bool) throws {
        let fixture = try EngineFixture(kind)
        let entries = [try Entry(1, counter), try Entry(2, command(1, put("log", "later")))]
        _ = try open(fixture.engine).apply(entries)
        if flushed { try fixture.engine.flush() }
        try fixture.crash()
        let machine = try open(fixture.engine)
        expectEqual(machine.state.position.index, LogIndex(flushed ? 2 : 0))
        _ = try machine.apply(entries)
        let again = try machine.apply([try Entry(3, counter)])
        expectEqual(again[0].outcome, .command(CommandID(99), .applied, firstIndex: LogIndex(1)))
        try expectEqual(machine.text("log"), "later")
    }

    @Test(arguments: EngineKind.allCases, EngineKind.allCases)
    func deduplicationSurvivesASnapshot(from: EngineKind, to: EngineKind) throws {
        let source = try open(EngineFixture(from).engine)
        _ = try source.apply([try Entry(1, counter), try Entry(2, command(1, put("log", "later")))])
        let fixture = try EngineFixture(to)
        let machine = try open(fixture.engine)
        try machine.install(try transfer(from: source, to: machine))
        let again = try Entry(3, counter)
        try expectEqual(machine.apply([again]), source.apply([again]))
        try expectEqual(machine.text("log"), "later")
        try expectEqual(machine.checksum(), source.checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func releasedDeduplicationStateIsReloaded(kind: EngineKind) throws {
        let machine = try open(EngineFixture(kind).engine)
        _ = try machine.apply([try Entry(1, counter)])
        machine.releaseMemory()
        try expectEqual(
            machine.apply([try Entry(2, counter)]).first?.outcome,
            .command(CommandID(99), .applied, firstIndex: LogIndex(1))
        )
    }

    @Test(arguments: EngineKind.allCases)
    func theDeduplicationWindowIsBoundedAndAnOlderCommandIsRejectedNeverReapplied(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let machine = try open(fixture.engine)
        let capacity = UInt64(CommandLimits.rememberedCommands)
        func fill(_ indexes: ClosedRange<UInt64>) throws {
            let entries = try indexes.map {
                try Entry($0, command(UInt128($0) << 8, mintedAt: $0 - 1, put("fill", "\($0)")))
            }
            for start in stride(from: 0, to: entries.count, by: 1_000) {
                _ = try machine.apply(Array(entries[start..<min(start + 1_000, entries.count)]))
            }
        }
        let late = command(1_234_567, mintedAt: 0, put("late", "1"))
        _ = try machine.apply([try Entry(1, counter)])
        try fill(2...capacity)
        // The window is full and nothing has been evicted.
        try expectEqual(machine.apply([try Entry(capacity + 1, counter)]).first?.commandOutcome, .applied)
        try fill(capacity + 2...capacity + 2)
        // The first command has been evicted. Neither it nor any command minted before it may be applied.
        let outcomes = try machine.apply([try Entry(capacity + 3, counter), try Entry(capacity + 4, late)])
        expectEqual(outcomes.map(\.commandOutcome), [.expired, .expired])
        try expectNil(machine.text("late"))
        // A command minted after it may be new.
        let fresh = command(7_654_321, mintedAt: 1, put("fresh", "1"))
        try expectEqual(machine.apply([try Entry(capacity + 5, fresh)]).first?.commandOutcome, .applied)
        // The result is the same after reopening.
        try fixture.engine.flush()
        try fixture.crash()
        let reopened = try open(fixture.engine)
        try expectEqual(reopened.checksum().position.index, LogIndex(capacity + 5))
        let repeated = [
            try Entry(capacity + 6, counter), try Entry(capacity + 7, fresh),
            try Entry(capacity + 8, command(2, mintedAt: 1, put("x", "1"))),
        ]
        try expectEqual(reopened.apply(repeated).map(\.commandOutcome), [.expired, .applied, .expired])
        // The deduplication records, the applied state and four user keys.
        try expectEqual(fixture.engine.contents().count, CommandLimits.rememberedCommands + 5)
        try expectEqual(reopened.text("n"), "1")
    }

    @Test func aCommandThatClaimsToComeFromTheFutureIsRefused() throws {
        let machine = try open(EngineFixture(.memory).engine)
        try expectEqual(
            machine.apply([try Entry(1, command(1, mintedAt: 1, put("a", "1")))]).first?.commandOutcome,
            .expired
        )
        try expectEqual(machine.contents(), [])
    }
}
