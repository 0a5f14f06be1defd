import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Transactions of one round, as they are applied.
@Suite struct OneRoundTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    @Test func changesBecomeVisibleAtTheirTimestampAndEarlierVersionsStayReadable() throws {
        try expectEqual(machine.step(once(at: 10, draft(.put("a", "1"), .add("n", 5)))), committed(10))
        try expectEqual(machine.step(once(at: 20, draft(.put("a", "2"), .add("n", -2)))), committed(20))
        try expectEqual(machine.step(once(at: 30, draft(.delete("a"), .delete("n")))), committed(30))
        try expectNil(machine.at(9, "a"))
        try expectEqual(machine.at(10, "a"), ReadValue(value: "1", version: 10))
        try expectEqual(machine.at(19, "a"), ReadValue(value: "1", version: 10))
        try expectEqual(machine.at(20, "a"), ReadValue(value: "2", version: 20))
        try expectNil(machine.at(30, "a"))
        try expectNil(machine.at(9, "n"))
        try expectEqual(machine.at(10, "n"), ReadValue(value: "5", version: 10))
        try expectEqual(machine.at(29, "n"), ReadValue(value: "3", version: 20))
        try expectNil(machine.last("n"))
        try expectEqual(
            machine.range("a", "z", at: 25),
            [ReadEntry(key: "a", value: "2", version: 20), ReadEntry(key: "n", value: "3", version: 20)]
        )
        try expectEqual(machine.range("a", "z", at: 30), [])
    }

    @Test func anInsertAtANewKeyStoresTheSameRowsAsAnyInsertAlsoBeforeOthersInItsBatch() throws {
        let other = try open(EngineFixture(.memory).engine)
        for (machine, isNew) in [(machine, true), (other, false)] {
            let insert = TransactionDraft.Change(key: bytes("a"), .insert(bytes("1")), isNew: isNew)
            let outcomes = try machine.steps(
                once(at: 10, draft(insert, .insert("b", "2"))),
                once(at: 20, draft(.insert("a", "3"))),
                once(at: 30, draft(checks: [.version("a", 10)], .put("a", "4")))
            )
            expectEqual(outcomes, [committed(10), refused(.checkFailed, "a"), committed(30)])
            try expectEqual(machine.step(once(at: 40, draft(.put("a", "5")))), committed(40))
            try expectEqual(machine.at(10, "a"), ReadValue(value: "1", version: 10))
            try expectEqual(machine.at(30, "a"), ReadValue(value: "4", version: 30))
        }
        try expectEqual(machine.checksum(), other.checksum())
    }

    @Test func validationFailsIfAKeyHasChangedSinceItWasRead() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"), .put("c", "1"))))
        try expectEqual(machine.step(once(at: 20, draft(start: 10, reads: ["a"], .put("b", "1")))), committed(20))
        try expectEqual(machine.step(once(at: 30, draft(start: 9, reads: ["a"], .put("b", "2")))), outdated("a"))
        try expectEqual(
            machine.step(once(at: 30, draft(start: 15, ranges: [("a", "b")], .put("b", "2")))),
            committed(30)
        )
        try expectEqual(
            machine.step(once(at: 40, draft(start: 29, ranges: [("a", "c")], .put("d", "2")))),
            outdated("b")
        )
        // Deletions conflict too, both within a batch and across batches.
        let both = try machine.steps(
            once(at: 50, draft(.delete("c"))),
            once(at: 60, draft(start: 45, ranges: [("c", "d")], .put("d", "3"))),
            once(at: 70, draft(start: 45, reads: ["c"], .put("d", "3"))),
            once(at: 80, draft(start: 50, reads: ["c"], .put("d", "4")))
        )
        expectEqual(both, [committed(50), outdated("c"), outdated("c"), committed(80)])
    }

    @Test func checksAreEvaluatedAtTheCommitTimestamp() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"))))
        func check(_ check: TransactionDraft.Check, at timestamp: UInt64) throws -> TransactionOutcome? {
            try machine.step(once(at: timestamp, draft(checks: [check], .put("b", "1"))))
        }
        try expectEqual(check(.exists("a"), at: 20), committed(20))
        try expectEqual(check(.isAbsent("a"), at: 30), refused(.checkFailed, "a"))
        try expectEqual(check(.version("a", 10), at: 30), committed(30))
        try expectEqual(check(.version("a", 9), at: 40), refused(.checkFailed, "a"))
        try expectEqual(check(.exists("c"), at: 40), refused(.checkFailed, "c"))
        try expectEqual(check(.version("c", 0), at: 40), refused(.checkFailed, "c"))
        // A check at an outdated timestamp may be retried with a newer one.
        try expectEqual(check(.exists("a"), at: 10), needsNewer("a"))
        try expectEqual(machine.step(once(at: 50, draft(.insert("a", "2")))), refused(.checkFailed, "a"))
        try machine.step(once(at: 60, draft(.delete("a"))))
        try expectEqual(check(.isAbsent("a"), at: 70), committed(70))
        try expectEqual(machine.step(once(at: 80, draft(.insert("a", "3")))), committed(80))
        try expectEqual(machine.at(80, "a"), ReadValue(value: "3", version: 80))
    }

    @Test func countersAndBytesDoNotMixOnAKey() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"), .add("n", 1))))
        try expectEqual(machine.step(once(at: 20, draft(.add("a", 1)))), refused(.wrongType, "a"))
        try expectEqual(machine.step(once(at: 20, draft(.put("n", "1")))), refused(.wrongType, "n"))
        try expectEqual(machine.step(once(at: 20, draft(.insert("n", "1")))), refused(.checkFailed, "n"))
        try machine.step(once(at: 20, draft(.delete("a"), .delete("n"))))
        try expectEqual(machine.step(once(at: 30, draft(.add("a", 1), .put("n", "x")))), committed(30))
        try expectEqual(
            machine.range("a", "z", at: 30),
            [ReadEntry(key: "a", value: "1", version: 30), ReadEntry(key: "n", value: "x", version: 30)]
        )
        try expectEqual(
            machine.range("a", "z", at: 10),
            [ReadEntry(key: "a", value: "1", version: 10), ReadEntry(key: "n", value: "1", version: 10)]
        )
    }

    @Test func aWriteHasALaterTimestampThanTheVersionItReplaces() throws {
        try machine.step(once(at: 20, draft(.put("a", "1"))))
        try expectEqual(machine.step(once(at: 20, draft(.put("a", "2")))), needsNewer("a"))
        try expectEqual(machine.step(once(at: 10, draft(.delete("a")))), needsNewer("a"))
        try machine.step(once(at: 30, draft(.delete("a"))))
        try expectEqual(machine.step(once(at: 25, draft(.add("a", 1)))), needsNewer("a"))
        try expectEqual(machine.step(once(at: 40, draft(.add("a", 1)))), committed(40))
        // An addition may precede other additions, but not the version before the counter.
        try expectEqual(machine.step(once(at: 28, draft(.add("a", 1)))), needsNewer("a"))
        try expectEqual(machine.step(once(at: 35, draft(.add("a", 1)))), committed(35))
        try expectNil(machine.at(34, "a"))
        try expectEqual(machine.at(35, "a"), ReadValue(value: "1", version: 35))
        try expectEqual(machine.at(29, "a"), ReadValue(value: "1", version: 20))
    }

    @Test func aTimestampIsValidOnlyInTheTermInWhichItWasFetched() throws {
        try expectEqual(machine.step(once(at: 10, term: 1, draft(.put("a", "1"))), id: 5, term: 2), .wrongTerm)
        try expectNil(machine.last("a"))
        // The same transaction, proposed again.
        try expectEqual(machine.step(once(at: 30, term: 2, draft(.put("a", "1"))), id: 5, term: 2), committed(30))
    }

    @Test func aDuplicateIsAppliedOnceAndReturnsTheFirstOutcome() throws {
        let add = draft(.add("n", 1))
        try expectEqual(machine.step(once(at: 10, add), id: 5, mintedAt: 0), committed(10))
        try expectEqual(machine.step(once(at: 20, add), id: 5, mintedAt: 0), committed(10))
        let again = [
            try Entry(3, id: 5, mintedAt: 0, once(at: 30, add)), try Entry(4, id: 6, mintedAt: 0, once(at: 30, add)),
        ]
        try expectEqual(machine.apply(again).map(\.transactionOutcome), [committed(10), committed(30)])
        try expectEqual(machine.last("n"), ReadValue(value: "2", version: 30))
    }

    @Test func aRejectionIsFinalEvenIfItsReasonNoLongerHolds() throws {
        let wanted = draft(checks: [.exists("a")], .put("b", "1"))
        try expectEqual(machine.step(once(at: 10, wanted), id: 5, mintedAt: 0), refused(.checkFailed, "a"))
        try machine.step(once(at: 20, draft(.put("a", "1"))))
        try expectEqual(machine.step(once(at: 30, wanted), id: 5, mintedAt: 0), refused(.checkFailed, "a"))
        try expectNil(machine.last("b"))
    }

    @Test func anUndecidedTransactionMayBeRetriedUnderTheSameId() throws {
        try machine.step(prepare(1, primary: "a", draft(.put("a", "1"))))
        let wanted = draft(.put("a", "2"))
        try expectEqual(machine.step(once(at: 10, wanted), id: 5, mintedAt: 0)?.blocker, "a by 1")
        try machine.step(commit(1, primary: "a", at: 20))
        try expectEqual(machine.step(once(at: 15, wanted), id: 5, mintedAt: 0), needsNewer("a"))
        try expectEqual(machine.step(once(at: 30, wanted), id: 5, mintedAt: 0), committed(30))
    }

    @Test func noTransactionCommitsAfterItsDeadlineOrReadsBelowTheSafePoint() throws {
        try expectEqual(machine.step(once(at: 11, deadline: 10, draft(.put("a", "1")))), .tooLate)
        try expectEqual(machine.step(once(at: 20, draft(.put("x", "1")))), committed(20))
        try expectEqual(machine.step(once(at: 40, draft(.delete("x")))), committed(40))
        try expectEqual(machine.step(collect(50)), .done)
        // No trace of the deletion remains.
        try expectNil(machine.last("x"))
        try expectEqual(machine.step(once(at: 60, draft(start: 20, reads: ["x"], .put("y", "1")))), .tooOld)
        try expectEqual(machine.step(prepare(1, primary: "y", draft(start: 20, reads: ["x"], .put("y", "1")))), .tooOld)
        try expectEqual(machine.step(once(at: 45, draft(.put("x", "2")))), needsNewer("x"))
    }

    @Test func aTransactionIsRejectedForKeysOutsideThePartitionOrADifferentEpoch() throws {
        try expectEqual(machine.step(once(at: 5, epoch: 1, draft(.put("a", "1")))), .wrongPartition(epoch: 0))
        try expectEqual(machine.step(describe("b", "m", epoch: 3)), .done)
        try expectEqual(machine.step(describe("b", "m", epoch: 3)), .done)
        try expectEqual(machine.step(describe("b", "f", epoch: 3)), .wrongPartition(epoch: 3))
        try expectEqual(machine.step(describe("b", "f", epoch: 5)), .wrongPartition(epoch: 3))
        try expectEqual(machine.step(describe("b", "f", epoch: 4, PartitionID(1))), .wrongPartition(epoch: 3))
        try expectEqual(machine.step(once(at: 10, epoch: 3, draft(.put("b", "1")))), committed(10))
        for wrong in [
            once(at: 20, epoch: 2, draft(.put("b", "1"))), once(at: 20, epoch: 3, draft(.put("m", "1"))),
            once(at: 20, epoch: 3, draft(checks: [.isAbsent("a")])),
            once(at: 20, epoch: 3, draft(start: 15, ranges: [("c", "n")])),
            prepare(1, primary: "b", epoch: 2, draft(.put("b", "1"))),
            commit(1, primary: "m", at: 20, epoch: 3), decide(1, primary: "a"), settle(1, primary: "z"),
            resolve(1, anchor: "a", committed: nil),
        ] {
            try expectEqual(machine.step(wrong), .wrongPartition(epoch: 3))
        }
        try expectEqual(machine.step(once(at: 20, epoch: 3, draft(start: 15, ranges: [("c", "m")]))), committed(20))
        try expectEqual(machine.step(describe("b", "f", epoch: 4)), .done)
        try expectEqual(machine.step(once(at: 30, epoch: 3, draft(.put("b", "1")))), .wrongPartition(epoch: 4))
        expectEqual(machine.facts.descriptor?.range, KeyRange(bytes("b"), bytes("f")))
    }

    @Test func aRejectionForAFutureEpochStaysFinalOnceThePartitionReachesThatEpoch() throws {
        try machine.step(describe("a", "m", epoch: 1))
        let wanted = once(at: 10, epoch: 2, draft(.put("b", "1")))
        try expectEqual(machine.step(wanted, id: 5, mintedAt: 0), .wrongPartition(epoch: 1))
        try machine.step(describe("a", "f", epoch: 2))
        try expectEqual(machine.step(wanted, id: 5, mintedAt: 0), .wrongPartition(epoch: 1))
        try expectEqual(machine.step(wanted, id: 6, mintedAt: 0), committed(10))
    }

    @Test func timestampsAreReservedAndNeverGivenBack() throws {
        try expectEqual(machine.step(.reserveTimestamps(below: Timestamp(100))), .done)
        try expectEqual(machine.step(.reserveTimestamps(below: Timestamp(50))), .done)
        expectEqual(machine.facts.reserved, Timestamp(100))
        try expectEqual(machine.reader.facts(), machine.facts)
    }
}
