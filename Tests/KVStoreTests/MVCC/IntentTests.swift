import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Intents and two phases, as they are applied.
@Suite struct IntentTests {
    let fixture: EngineFixture
    let machine: StateMachine

    init() throws {
        fixture = try EngineFixture(.memory)
        machine = try open(fixture.engine)
        try machine.step(once(at: 1, draft(.put("a", "0"), .add("n", 10))))
    }

    private static let uses: [(mode: String, draft: TransactionDraft)] = [
        ("exclusive", draft(.put("a", "1"))), ("delete", draft(.delete("a"))), ("insert", draft(.insert("a", "1"))),
        ("read", draft(start: 1, reads: ["a"])), ("check", draft(checks: [.exists("a")])),
        ("range", draft(start: 1, ranges: [("a", "b")])), ("add", draft(.add("a", 1))),
    ]

    @Test(arguments: 0..<7, 0..<7)
    func onlyTwoSharedOrTwoAdditiveIntentsAreCompatible(first: Int, second: Int) throws {
        // An absent key allows every kind of use.
        let machine = try open(EngineFixture(.memory).engine)
        let (mode, held) = Self.uses[first]
        let (other, wanted) = Self.uses[second]
        let needsValue = [mode, other].contains("check")
        let needsNothing = [mode, other].contains("add")
        if needsValue && needsNothing { return }
        if needsValue { try machine.step(once(at: 1, draft(.put("a", "0")))) }
        guard try machine.step(prepare(1, primary: "a", held)) == .prepared else { return }
        let outcome = try machine.step(prepare(2, primary: "a", wanted))
        let shared = ["read", "check", "range"]
        let isFree = (shared.contains(mode) && shared.contains(other)) || (mode == "add" && other == "add")
        if isFree {
            expectEqual(outcome, .prepared)
        } else {
            expectEqual(outcome?.blocker, "a by 1", "\(mode), then \(other)")
        }
    }

    @Test func readingACounterConflictsWithAddingToIt() throws {
        try machine.step(prepare(1, primary: "x", draft(start: 1, reads: ["n"], .put("x", "1"))))
        try expectEqual(
            machine.step(prepare(2, primary: "n", draft(checks: [.isAbsent("y")], .add("n", 1))))?.blocker,
            "n by 1"
        )
        try expectEqual(machine.step(once(at: 9, draft(.add("n", 1))))?.blocker, "n by 1")
        try machine.step(commit(1, primary: "x", at: 10))
        try machine.step(prepare(3, primary: "n", draft(.add("n", 1))))
        try expectEqual(machine.step(once(at: 20, draft(start: 15, reads: ["n"], .put("z", "1"))))?.blocker, "n by 3")
        // A transaction that does both needs exclusive access.
        try machine.step(decide(3, primary: "n", mustEnd: true))
        try machine.step(prepare(4, primary: "n", draft(start: 15, reads: ["n"], .add("n", 1))))
        try expectEqual(machine.step(once(at: 30, draft(.add("n", 1))))?.blocker, "n by 4")
    }

    @Test func aRangeThatWasReadIsHeldUntilTheOutcome() throws {
        try machine.step(prepare(1, primary: "x", floor: 5, draft(start: 5, ranges: [("b", "d")], .put("x", "1"))))
        try expectEqual(machine.step(once(at: 8, draft(.insert("c", "1"))))?.blocker, "c by 1")
        try expectEqual(machine.step(once(at: 8, draft(.add("b", 1))))?.blocker, "b by 1")
        try expectEqual(machine.step(prepare(2, primary: "c", draft(.put("c", "1"))))?.blocker, "c by 1")
        try expectEqual(machine.step(once(at: 8, draft(.put("d", "1")))), committed(8))
        try expectEqual(machine.step(once(at: 9, draft(checks: [.isAbsent("c")], .put("e", "1")))), committed(9))
        // Conversely, a pending change inside a range blocks locking that range.
        try machine.step(prepare(3, primary: "g", draft(.put("g", "1"))))
        let reader = draft(start: 9, ranges: [("f", "h")], .put("y", "1"))
        try expectEqual(machine.step(prepare(4, primary: "y", reader))?.blocker, "g by 3")
        try expectEqual(machine.step(once(at: 10, reader))?.blocker, "g by 3")
        try expectEqual(machine.step(commit(1, primary: "x", at: 20)), committed(20))
        try expectEqual(machine.step(once(at: 21, draft(.insert("c", "1")))), committed(21))
    }

    @Test func aResolvedTransactionBlocksNoOtherAndItsChangesApplyAtTheCommitTimestamp() throws {
        try expectEqual(
            machine.step(prepare(1, primary: "a", floor: 5, draft(.put("a", "1"), .add("n", 1)))),
            .prepared
        )
        try expectEqual(machine.last("a"), ReadValue(value: "0", version: 1))
        try expectEqual(machine.step(commit(1, primary: "a", at: 5)), needsNewer("a"))
        try expectEqual(machine.step(commit(1, primary: "a", at: 6)), committed(6))
        try expectEqual(machine.step(commit(1, primary: "a", at: 9)), committed(6))
        try expectEqual(
            machine.range("a", "z", at: 6),
            [ReadEntry(key: "a", value: "1", version: 6), ReadEntry(key: "n", value: "11", version: 6)]
        )
        try expectEqual(machine.step(once(at: 8, draft(.delete("a"), .delete("n")))), committed(8))
        expect(machine.intents.isEmpty)
        let rows = try fixture.engine.contents().filter { [7, 8].contains($0.key[9]) }
        expectEmpty(rows)
    }

    @Test func aCommitNeedsTheRecordOfThePrimarysPrepareWhichCannotBeCreatedLater() throws {
        try expectEqual(machine.step(commit(1, primary: "a", at: 10)), .rolledBack)
        try expectEqual(machine.step(prepare(1, primary: "a", draft(.put("a", "1")))), .rolledBack)
        try expectEqual(machine.step(commit(1, primary: "a", at: 10)), .rolledBack)
        try expectEqual(machine.last("a"), ReadValue(value: "0", version: 1))
    }

    @Test func aCommitAfterTheDeadlineIsARollback() throws {
        try machine.step(prepare(1, primary: "a", deadline: 20, draft(.put("a", "1"))))
        try expectEqual(machine.step(commit(1, primary: "a", at: 21)), .rolledBack)
        try expectEqual(machine.step(commit(1, primary: "a", at: 20)), .rolledBack)
        expect(machine.intents.isEmpty)
        try expectEqual(
            machine.step(prepare(2, primary: "a", floor: 21, deadline: 20, draft(.put("a", "1")))),
            .tooLate
        )
        try expectEqual(machine.step(once(at: 30, draft(.put("a", "2")))), committed(30))
        // It would have to commit above the existing version.
        try expectEqual(machine.step(prepare(3, primary: "a", deadline: 20, draft(.put("a", "1")))), .tooLate)
    }

    @Test func rollbackAndCommitExcludeEachOtherInTheOrderOfTheLog() throws {
        try machine.step(prepare(1, primary: "a", expires: 100, draft(.put("a", "1"))))
        try expectEqual(machine.step(decide(1, primary: "a", now: 100)), .pending(expires: Timestamp(100)))
        try expectEqual(machine.step(commit(1, primary: "a", at: 50)), committed(50))
        try expectEqual(machine.step(decide(1, primary: "a", now: 200, mustEnd: true)), committed(50))
        try machine.step(prepare(2, primary: "a", expires: 100, draft(.put("a", "2"))))
        try expectEqual(machine.step(decide(2, primary: "a", now: 101)), .rolledBack)
        try expectEqual(machine.step(commit(2, primary: "a", at: 60)), .rolledBack)
        try expectEqual(machine.last("a"), ReadValue(value: "1", version: 50))
        // An unknown transaction is rolled back and cannot start later.
        try expectEqual(machine.step(decide(3, primary: "a", now: 0)), .rolledBack)
        try expectEqual(machine.step(prepare(3, primary: "a", draft(.put("a", "3")))), .rolledBack)
        expect(machine.intents.isEmpty)
    }

    @Test func queryingAnInDoubtOneRoundTransactionReturnsItsOutcomeOrBarsIt() throws {
        let wanted = draft(start: 1, reads: ["a"], .put("b", "1"), .put("c", "1"))
        try expectEqual(machine.step(once(at: 10, wanted), id: 5, mintedAt: 0), committed(10))
        try expectEqual(machine.step(decide(5, primary: "b", mustEnd: true)), committed(10))
        try expectEqual(machine.step(decide(6, primary: "b", mustEnd: true)), .rolledBack)
        try expectEqual(machine.step(once(at: 20, draft(.put("b", "2"))), id: 6, mintedAt: 0), .rolledBack)
        try expectEqual(machine.last("b"), ReadValue(value: "1", version: 10))
    }

    @Test func aLateStepFindsItsTransactionFinishedAtEveryParticipant() throws {
        try machine.step(describe("a", "m", epoch: 1))
        let late = prepare(1, primary: "z", epoch: 1, draft(.put("b", "1")))
        // Rolled back before it began.
        try expectEqual(machine.step(resolve(1, anchor: "b", committed: nil)), .done)
        try expectEqual(machine.step(late), .rolledBack)
        expect(machine.intents.isEmpty)
        // After a rollback or a commit, repeating the step changes nothing.
        let second = prepare(2, primary: "z", epoch: 1, draft(.put("b", "2")))
        try expectEqual(machine.step(second), .prepared)
        try expectEqual(machine.step(second), .prepared)
        try expectEqual(machine.step(resolve(2, anchor: "b", committed: nil)), .done)
        try expectEqual(machine.step(second), .rolledBack)
        let third = prepare(3, primary: "z", epoch: 1, draft(.add("c", 3)))
        try expectEqual(machine.step(third), .prepared)
        try expectEqual(machine.step(resolve(3, anchor: "k", committed: 20)), .done)
        try expectEqual(machine.step(third), committed(20))
        try expectEqual(machine.step(resolve(3, anchor: "c", committed: 20)), .done)
        try expectEqual(machine.last("c"), ReadValue(value: "3", version: 20))
        expect(machine.intents.isEmpty)
    }

    @Test func laterStepsOfAnAttemptAddIntentsAndAFailedStepKeepsTheEarlierOnes() throws {
        try machine.step(prepare(9, primary: "q", draft(.put("q", "1"))))
        try machine.step(prepare(1, primary: "a", floor: 3, expires: 50, draft(start: .max, reads: ["a"])))
        try expectEqual(machine.step(prepare(1, step: 1, primary: "a", draft(.put("q", "2"))))?.blocker, "q by 9")
        expectEqual(machine.intents.parts(of: TransactionID(1)).count, 1)
        // No other transaction shares the key, so it may be changed.
        try expectEqual(machine.step(prepare(1, step: 2, primary: "a", expires: 80, draft(.put("a", "1")))), .prepared)
        try expectEqual(machine.step(once(at: 9, draft(checks: [.exists("a")])))?.blocker, "a by 1")
        try expectEqual(machine.step(decide(1, primary: "a", now: 60)), .pending(expires: Timestamp(80)))
        try expectEqual(machine.step(prepare(1, step: 3, primary: "a", draft(.delete("a")))), refused(.wrongType, "a"))
        try expectEqual(machine.step(commit(1, primary: "a", at: 10)), committed(10))
        try expectEqual(machine.last("a"), ReadValue(value: "1", version: 10))
        // Now another transaction shares it.
        try machine.step(prepare(2, primary: "a", draft(start: .max, reads: ["a"])))
        try machine.step(prepare(3, primary: "a", draft(start: .max, reads: ["a"])))
        try expectEqual(machine.step(prepare(2, step: 1, primary: "a", draft(.put("a", "2"))))?.blocker, "a by 3")
    }

    @Test func theLeaderSeesBlockingTransactionsInTheSameOrderOnEveryReplica() throws {
        try machine.step(prepare(5, primary: "b", floor: 7, expires: 30, draft(.add("n", 1), .put("b", "1"))))
        try machine.step(prepare(4, primary: "n", floor: 8, expires: 20, draft(.add("n", -1))))
        try machine.step(
            prepare(6, primary: "d", floor: 9, expires: 10, draft(start: 1, ranges: [("d", "f")], .put("x", "1")))
        )
        try fixture.engine.flush()
        try fixture.crash()
        let reopened = try open(fixture.engine)
        for machine in [machine, reopened] {
            let intents = machine.intents
            expectEqual(intents.intents(on: bytes("n")).map(\.holder.id.rawValue), [4, 5])
            expectEqual(intents.intents(on: bytes("n")).map(\.floor), [Timestamp(8), Timestamp(7)])
            expectEqual(intents.intents(on: bytes("n")).map { $0.addition?.delta }, [-1, 1])
            expectEqual(intents.conflict(on: bytes("n"), .shared, except: nil)?.id, TransactionID(4))
            expectEqual(intents.conflict(on: bytes("n"), .shared, except: TransactionID(4))?.id, TransactionID(5))
            expectNil(intents.conflict(on: bytes("n"), .additive, except: nil))
            expectNil(intents.conflict(on: bytes("e"), .shared, except: nil))
            expectEqual(intents.conflict(on: bytes("e"), .additive, except: nil)?.id, TransactionID(6))
            expectEqual(intents.conflict(in: KeyRange(bytes("a"), bytes("z")), except: nil)?.key, bytes("b"))
            let changing = intents.intents(changing: KeyRange(bytes("c"), bytes("z")))
            expectEqual(changing.map(\.key), [bytes("n"), bytes("n"), bytes("x")])
            expectEqual(changing.map(\.holder.id.rawValue), [4, 5, 6])
            expectEqual(intents.holders(expiredBefore: Timestamp(30)).map(\.id.rawValue), [6, 4])
            expectEqual(intents.anchor(of: TransactionID(5)), bytes("b"))
            expectNil(intents.anchor(of: TransactionID(7)))
        }
    }

    @Test func intentsSurviveARestartAndASnapshot() throws {
        try machine.step(prepare(1, primary: "b", floor: 7, draft(start: 1, ranges: [("d", "f")], .put("b", "1"))))
        let source = machine
        let target = try open(EngineFixture(.memory).engine)
        try target.install(try transfer(from: source, to: target, chunkBytes: 64))
        try expectEqual(target.checksum(), source.checksum())
        expectEqual(target.facts, source.facts)
        for machine in [source, target] {
            try expectEqual(machine.step(once(at: 9, draft(.put("b", "2"))))?.blocker, "b by 1")
            try expectEqual(machine.step(once(at: 9, draft(.put("e", "2"))))?.blocker, "e by 1")
            try expectEqual(machine.step(commit(1, primary: "b", at: 10)), committed(10))
        }
        try expectEqual(target.checksum(), source.checksum())
    }
}
