import TestAssertions
import Testing

@testable import KVStore
@testable import TransactionExplorer

/// Shows that the worlds of revisions reach the histories for which they exist.
@Suite struct RevisionHistoryTests {
    @Test func aReadWaitsForAWriteThatWasOvertaken() throws {
        var script = Script(.overtakenWrite)
        try script.play(
            """
            R reads
            V one round at P1
            W one round at P1
            time for V one round at P1
            time for W one round at P1
            W one round at P1 gets its time
            P1 applies W one round at P1
            confirmed: R reads
            """
        )
        expectNil(script.outcome(of: "R"))
        script.finish()
        expectEqual(script.start(of: "R"), script.commit(of: "W"))
        expectEqual(script.seen(namespaced("a"), by: "R"), "V")
    }

    @Test func aLeaderDeclinesUntilTheIntentIsResolved() throws {
        var script = Script(.unresolvedRevision)
        while script.outcome(of: "V") == nil { try script.play(require(script.world.choices.first).description) }
        try script.play(
            """
            R reads
            V resolution at P1
            R'2 reads
            """
        )
        expectEqual(script.outcome(of: "R"), .read)
        expectEqual(script.start(of: "R"), script.commit(of: "V"))
    }

    @Test(arguments: ["deposed-revision", "collected-revision"])
    func theOtherWorldsHaveReadsWithoutATimestamp(name: String) throws {
        var script = Script(try require(Scenario.named(name)))
        script.finish()
        expectEqual(script.outcome(of: "R"), .read)
        expect(script.start(of: "R") != nil)
    }
}
