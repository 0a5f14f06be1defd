import TestAssertions
import Testing

@testable import KVStore
@testable import TransactionExplorer

/// The dangerous event orders of a primary that commits without preparing.
@Suite struct PrimaryCommitHistoryTests {
    @Test func theTimestampIsFetchedAfterAllPreparesAndUnderThePrimarysLatches() throws {
        var script = Script(.slowPrimary.withPrimaryCommits)
        try script.play("V prepare at P2")
        expect(!script.isPossible("V commit at P1"))
        expect(!script.isPossible("V prepare at P1"))
        try script.play("P2 applies V prepare at P2")
        expect(!script.isPossible("time for V to commit"))
        expect(!script.isPossible("time for V commit at P1"))
        try script.play(
            """
            V commit at P1
            time for V commit at P1
            time for R to begin
            R reads at P1
            R reads at P2
            """
        )
        script.finish()
        expectEqual(script.seen("a", by: "R"), "V")
        expectEqual(script.seen("x", by: "R"), "V")
    }

    @Test func aTimestampFromAnotherTermDoesNotCommit() throws {
        var script = Script(.lostPrimary.withPrimaryCommits)
        try script.play(
            """
            V prepare at P2
            P2 applies V prepare at P2
            V commit at P1
            time for V commit at P1
            V commit at P1 gets its time
            P1 gets another leader, keeping 0
            P1 applies no-op
            time for R to begin
            R reads at P1
            P1 proposes once more: V commit at P1
            P1 applies V commit at P1 once more
            """
        )
        expectNil(script.stored("c"))
        script.finish()
        try expectComparison(require(script.commit(of: "V")), >, script.start(of: "R") ?? .max)
    }

    @Test func aReaderDoesNotTakeAMissingRecordForARollbackBeforeTheExpiry() throws {
        var script = Script(.slowPrimary.withPrimaryCommits)
        try script.play(
            """
            V prepare at P2
            P2 applies V prepare at P2
            time for R to begin
            R reads at P1
            R reads at P2
            a moment passes
            """
        )
        expect(!script.isPossible("P2 asks about V"))
        expectNil(script.outcome(of: "R"))
        script.finish()
        expect(script.commit(of: "V") != nil)
    }

    @Test func aReadersTombstoneStopsALateCommit() throws {
        var script = Script(.slowPrimary.withPrimaryCommits)
        try script.play(
            """
            V prepare at P2
            P2 applies V prepare at P2
            V commit at P1
            time for R to begin
            R reads at P2
            time passes
            P2 asks about V
            time for V commit at P1
            """
        )
        script.finish()
        expectEqual(script.outcome(of: "V"), .failed(.interrupted))
        expectNil(script.stored("a"))
        expectNil(script.stored("x"))
    }

    @Test func waitDieCoversThePrimary() throws {
        var scenario = Scenario.writeSkew.withPrimaryCommits
        scenario.faults.pauses = 1
        var script = Script(scenario)
        try script.play(
            """
            time for V to begin
            V reads at P1
            time for W to begin
            W reads at P2
            V prepare at P1
            P1 applies V prepare at P1
            W prepare at P2
            P2 applies W prepare at P2
            V commit at P2
            W commit at P1
            a moment passes
            """
        )
        // A duplicate of W's commit could still succeed, so the primary records the rollback first.
        expect(!script.isPossible("W rollback at P2"))
        try script.play(
            """
            W bars itself at P1
            P1 applies W bars itself at P1
            """
        )
        expectEqual(script.outcome(of: "W"), .failed(.conflict(key: key("a"))))
        script.finish()
        expect(script.commit(of: "V") != nil)
    }

    @Test func noParticipantIsRolledBackWhileACopyMayCommit() throws {
        var script = Script(.unknownCommit.withPrimaryCommits)
        try script.play(
            """
            V prepare at P2
            P2 applies V prepare at P2
            given up: V commit at P1
            """
        )
        expect(!script.isPossible("V rollback at P2"))
        try script.play(
            """
            V commit at P1
            time for V commit at P1
            V bars itself at P1
            """
        )
        script.finish()
        expectEqual(script.trial(of: "V"), 1)
        expectEqual(script.stored("c"), "1")
        expectEqual(script.stored("x"), "V")
    }

    @Test func aRecordIsSettledOnlyAfterItsResolutionsAreDurable() throws {
        var script = Script(.lostBatch.withPrimaryCommits)
        try script.play(
            """
            V prepare at P2
            P2 applies V prepare at P2
            V commit at P1
            time for V commit at P1
            P1 applies V commit at P1
            V resolution at P2
            P2 proposes a batch
            P2 gets another leader, keeping 0
            P2 applies no-op
            V resolution at P2 again
            P2 proposes a batch
            """
        )
        expect(!script.isPossible("P1 proposes a batch"))
        try script.play("P2 applies a batch")
        expect(script.isPossible("P1 proposes a batch"))
        expectEqual(script.stored("x"), "1")
        script.finish()
    }

    @Test func readLocksSurviveALeaderChange() throws {
        var script = Script(.newLeader.withPrimaryCommits)
        try script.play(
            """
            time for V to begin
            V reads at P1
            V prepare at P1
            P1 applies V prepare at P1
            P1 gets another leader, keeping 0
            P1 applies no-op
            W one round at P1
            """
        )
        expect(!script.isPossible("time for W one round at P1"))
        script.finish()
        try expectComparison(require(script.commit(of: "V")), <, script.commit(of: "W") ?? .zero)
    }
}
