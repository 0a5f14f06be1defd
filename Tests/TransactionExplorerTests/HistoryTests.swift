import TestAssertions
import Testing

@testable import KVStore
@testable import TransactionExplorer

/// Event orders that broke other stores, or would break this one if a rule were missing. The patches in
/// `Tests/Mutations/Transactions` remove one rule each, and exploration then finds these histories.
@Suite struct HistoryTests {
    @Test func aSingleReadWaitsForWritersThatGotTheirTimestampsBeforeItArrived() throws {
        var scenario = Scenario.singleReads
        scenario.granularity.delaysTimestamps = true
        var script = Script(scenario)
        try script.play(
            """
            V one round at P1
            time for V one round at P1
            time for T to begin
            W one round at P1
            time for W one round at P1
            W one round at P1 gets its time
            P1 applies W one round at P1
            R reads
            confirmed: R reads
            S reads
            confirmed: S reads
            """
        )
        expectEqual(script.seen("b", by: "R"), "W")
        expectNil(script.outcome(of: "S"), "V is ordered before W, and is not applied")
        try script.play(
            """
            V one round at P1 gets its time
            P1 applies V one round at P1
            T reads at P1
            confirmed: T reads at P1
            """
        )
        expectEqual(script.seen("a", by: "S"), "V")
        expectEqual(script.seen("a", by: "T"), "V")
        expectNil(script.seen("b", by: "T"))
        script.finish()
    }

    @Test func readingACounterConflictsWithAddingToIt() throws {
        var script = Script(.counterRead)
        try script.play(
            """
            time for V to begin
            V reads at P1
            V prepare at P1
            P1 applies V prepare at P1
            W prepare at P2
            P2 applies W prepare at P2
            V prepare at P2
            W prepare at P1
            """
        )
        expect(!script.isPossible("P1 applies W prepare at P1"))
        expect(!script.isPossible("P2 applies V prepare at P2"))
        script.finish()
        expect(script.commit(of: "V") != nil)
        expectEqual(script.outcome(of: "W"), .failed(.conflict(key: key("c"))), "the younger one gives way")
    }

    @Test func aDeposedOracleServesNoRequestEvenOneFromBeforeItsSuccessorBegan() throws {
        var world = OracleWorld(callers: 2, leaders: 1, resends: 0)
        func play(_ lines: String) throws {
            for line in lines.split(separator: "\n") {
                let choice = world.choices.first { $0.description == line }
                world.take(try require(choice, "not possible: \(line)"))
            }
        }
        try play(
            """
            caller 1 wants a timestamp
            desk 1 asks
            question 1 of desk 1 comes to the oracle
            the round ends
            another leads the meta partition, keeping 1
            caller 2 wants a timestamp
            desk 2 asks
            question 1 of desk 2 comes to the oracle
            """
        )
        let isStale = world.choices.contains { $0.description == "the deposed oracle's round ends" }
        expect(!isStale, "a round that began before it was deposed may serve earlier requests")
        try play(
            """
            the meta partition applies an entry
            the meta partition applies an entry
            the round ends
            the meta partition applies an entry
            """
        )
        expectNil(world.violation)
    }

    @Test func aProposalFromAnotherTermIsRejectedBecauseAReadMayHaveOccurredAboveItsTimestamp() throws {
        var script = Script(.lostLeader)
        try script.play(
            """
            V one round at P1
            time for V one round at P1
            V one round at P1 gets its time
            P1 gets another leader, keeping 0
            P1 applies no-op
            time for R to begin
            R reads at P1
            confirmed: R reads at P1
            P1 proposes once more: V one round at P1
            P1 applies V one round at P1 once more
            """
        )
        expectNil(script.seen("a", by: "R"))
        expectNil(script.stored("a"))
        script.finish()
        let commit = try require(script.commit(of: "V"))
        expectComparison(commit, >, script.start(of: "R") ?? .max)
    }

    @Test func latchesCoverReads() throws {
        var script = Script(.readOneWriteOther)
        try script.play(
            """
            time for V to begin
            V reads at P1
            V one round at P1
            W one round at P1
            """
        )
        expect(!script.isPossible("time for W one round at P1"), "it would get a timestamp before it is its turn")
        script.finish()
        let reader = try require(script.commit(of: "V"))
        let writer = try require(script.commit(of: "W"))
        expectComparison(reader, <, writer)
    }

    @Test func aRecordStaysUntilEveryParticipantHasResolvedIt() throws {
        var script = Script(.collectedRecords)
        try script.play(
            """
            V prepare at P1
            V prepare at P2
            time for V to commit
            V commit at P1
            """
        )
        expect(script.commit(of: "V") != nil)
        try script.play(
            """
            P1 collects
            time passes
            W one round at P2
            """
        )
        script.finish()
        let first = try require(script.commit(of: "V"))
        let second = try require(script.commit(of: "W"))
        expectComparison(first, <, second)
        expectEqual(script.stored("a"), "V")
        expectEqual(script.stored("x", at: first), "V")
    }

    @Test func aDuplicateOfACommittedRequestGetsItsOutcomeHoweverThePartitionHasChanged() throws {
        var script = Script(.movedPartition)
        try script.play(
            """
            V one round at P1
            again: V one round at P1
            time for V one round at P1
            P1 applies V one round at P1
            P1 moves
            P1 applies description
            V one round at P1 again
            """
        )
        script.finish()
        expect(script.commit(of: "V") != nil)
        expectEqual(script.trial(of: "V"), 1)
        expectEqual(script.stored("c"), "2")
    }

    @Test func aTransactionReportedAsHavingNoEffectHasBeenBarred() throws {
        var script = Script(.unknownOutcome)
        try script.play(
            """
            given up: V one round at P1
            V bars itself at P1
            P1 applies V bars itself at P1
            """
        )
        expectEqual(script.trial(of: "V"), 2)
        try script.play(
            """
            V one round at P1
            time for V one round at P1
            P1 applies V one round at P1
            """
        )
        expectNil(script.stored("c"))
        script.finish()
        expect(script.commit(of: "V") != nil)
        expectEqual(script.stored("c"), "1")
    }

    @Test func aKeyReadUnderALockDoesNotChangeHoweverManyWritersWait() throws {
        var script = Script(
            Scenario("hot", "", [.lockAndAppend("V", to: "a"), .write("W", put("a", "W")), .write("X", put("a", "X"))])
        )
        try script.play(
            """
            V locks 1
            P1 applies V locks 1
            W one round at P1
            X one round at P1
            V reads its lock 1
            confirmed: V reads its lock 1
            V prepare at P1
            P1 applies V prepare at P1
            time for V to commit
            V commit at P1
            P1 applies V commit at P1
            """
        )
        let commit = try require(script.commit(of: "V"))
        script.finish()
        expectComparison(commit, <, script.commit(of: "W") ?? .zero)
        expectComparison(commit, <, script.commit(of: "X") ?? .zero)
        expectEqual(script.stored("a", at: commit), "V")
    }

    @Test func aTransactionThatReadBelowTheSafePointCannotCommitBecauseLaterChangesMayBeGarbageCollected() throws {
        var script = Script(.collectedTombstone)
        try script.play(
            """
            time for V to begin
            V reads at P1
            confirmed: V reads at P1
            W one round at P1
            time for W one round at P1
            P1 applies W one round at P1
            P1 collects
            P1 applies collection
            V one round at P1
            time for V one round at P1
            P1 applies V one round at P1
            """
        )
        expectEqual(script.outcome(of: "V"), .failed(.snapshotTooOld))
        expectNil(script.stored("a"))
        script.finish()
    }

    @Test func aWithdrawalStaysReservedUntilItIsDecided() throws {
        var script = Script(.escrow)
        try script.play(
            """
            V prepare at P1
            P1 applies V prepare at P1
            W one round at P1
            time for W one round at P1
            P1 applies W one round at P1
            """
        )
        expectNil(script.outcome(of: "W"))
        expectEqual(script.stored("c"), "5")
        script.finish()
        let bounded = try require(script.commit(of: "V"))
        let unbounded = try require(script.commit(of: "W"))
        expectComparison(bounded, <, unbounded)
        expectEqual(script.stored("c", at: bounded), "0")
        expectEqual(script.stored("c"), "-1")
    }

    @Test func aPendingWithdrawalAloneCausesNoSoldOutRejection() throws {
        var script = Script(.escrowAbandoned)
        try script.play(
            """
            V prepare at P1
            W one round at P1
            time for W one round at P1
            V crashes
            """
        )
        expectNil(script.outcome(of: "W"))
        script.finish()
        expect(script.commit(of: "W") != nil)
        expectEqual(script.stored("c"), "0")
    }

    @Test func anAcknowledgedDepositCanBeWithdrawnWhateverTheStateOfItsParticipants() throws {
        var script = Script(.escrowAfterTopUp)
        try script.play(
            """
            V prepare at P1
            P1 applies V prepare at P1
            V prepare at P2
            P2 applies V prepare at P2
            time for V to commit
            V commit at P1
            P1 applies V commit at P1
            W one round at P2
            """
        )
        expect(script.commit(of: "V") != nil)
        script.finish()
        expect(script.commit(of: "W") != nil)
        expectEqual(script.stored("x"), "0")
    }

    @Test func anOlderTransactionWaitingAtItsPrimaryIsNotAbortedByWaitersElsewhereBeforeItExpires() throws {
        var script = Script(.olderWaits)
        try script.play(
            """
            U prepare at P1
            V prepare at P2
            V prepare at P1
            W one round at P2
            a moment passes
            """
        )
        script.finish()
        expect(script.commit(of: "V") != nil)
        expect(script.commit(of: "W") != nil)
    }

    @Test func aValidatedRangeIsLockedAgainstInsertsBelowTheCommit() throws {
        var script = Script(.scanAndInsert)
        try script.play(
            """
            time for V to begin
            V scans P1
            V prepare at P1
            V prepare at P2
            W one round at P1
            """
        )
        expect(!script.isPossible("time for W one round at P1"))
        script.finish()
        let scanner = try require(script.commit(of: "V"))
        let inserter = try require(script.commit(of: "W"))
        expectComparison(scanner, <, inserter)
    }

    @Test func aLateAdditionKeepsItsBoundAtItsOwnTimestampAndInEveryLaterVersion() throws {
        var script = Script(.laterVersions)
        try script.play(
            """
            W one round at P1
            time for W one round at P1
            V prepare at P1
            P1 applies V prepare at P1
            V prepare at P2
            P2 applies V prepare at P2
            time for V to commit
            V commit at P1
            P1 applies V commit at P1
            W one round at P1 gets its time
            P1 applies W one round at P1
            """
        )
        expect(script.isPossible("time for W one round at P1"), "it takes a newer timestamp")
        script.finish()
        let putIn = try require(script.commit(of: "V"))
        let takenOut = try require(script.commit(of: "W"))
        expectComparison(putIn, <, takenOut)
        expectEqual(script.stored("c", at: putIn), "5")
        expectEqual(script.stored("c"), "0")
    }

    @Test func aReadAtATimestampWaitsAtTheLeaderForWritersThatMayCommitBelowIt() throws {
        var script = Script(.lateApplication)
        try script.play(
            """
            W one round at P1
            time for W one round at P1
            time for R to begin
            R reads at P1
            confirmed: R reads at P1
            """
        )
        expectNil(script.outcome(of: "R"))
        try script.play(
            """
            W one round at P1 gets its time
            P1 applies W one round at P1
            """
        )
        expectEqual(script.seen("a", by: "R"), "W")
        script.finish()
    }

    @Test func aNewLeaderAdmitsNoStepBeforeItHasAppliedItsPredecessorsPrepares() throws {
        var script = Script(.newLeader)
        try script.play(
            """
            time for V to begin
            V reads at P1
            V prepare at P1
            V prepare at P2
            P2 applies V prepare at P2
            P1 gets another leader, keeping 1
            W one round at P1
            """
        )
        expect(!script.isPossible("time for W one round at P1"), "V's reads are locked, but not applied here")
        script.finish()
        expect(script.commit(of: "V") != nil)
        expect(script.commit(of: "W") != nil)
    }
}
