import TestAssertions
import Testing

@testable import KVStore
@testable import TransactionExplorer

@Suite struct SharedConfirmationTests {
    private var script = Script(
        Scenario("snapshots", "", [.write("V", put("a", "V")), .snapshot("R", of: "b"), .snapshot("S", of: "a")])
    )

    @Test mutating func anEarlierSnapshotNeedsNoConfirmation() throws {
        try script.play(
            """
            time for S to begin
            time for R to begin
            R reads at P1
            confirmed: R reads at P1
            S reads at P1
            """
        )
        expectEqual(script.outcome(of: "S"), .read)
    }

    @Test mutating func aLaterSnapshotNeedsItsOwn() throws {
        try script.play(
            """
            time for R to begin
            time for S to begin
            R reads at P1
            confirmed: R reads at P1
            S reads at P1
            """
        )
        expectNil(script.outcome(of: "S"))
        expect(script.isPossible("confirmed: S reads at P1"))
    }

    /// A job worker polls dozens of ranges of one partition at the same timestamp.
    @Test mutating func theRangesOfOnePollShareAConfirmation() throws {
        try script.play("time for R to begin")
        var leader = script.world.sites[0].leader.participant
        let now = script.world.moment
        let contents = script.world.contents(0, isDeposed: false)
        let through = try require(script.start(of: "R"))
        let polls = ["a", "b"].map { name in
            let range = KeyRange(key(name), key(name) + [0])
            let limit = ScanLimit(entries: 1, bytes: 1)
            return PartitionRequest.changes(ChangesRequest(range: range, after: .zero, through: through, limit: limit))
        }
        let first = leader.receive(polls[0], now: now, contents: contents)
        expect(!leader.sharesConfirmation(first))
        leader.confirmed(first, now: now, contents: contents)
        let second = leader.receive(polls[1], now: now, contents: contents)
        expect(leader.sharesConfirmation(second))
    }

    @Test mutating func noneIsSharedAfterAProposalIsLost() throws {
        try script.play(
            """
            V one round at P1
            time for V one round at P1
            time for R to begin
            R reads at P1
            confirmed: R reads at P1
            """
        )
        var leader = script.world.sites[0].leader.participant
        let now = script.world.moment
        let contents = script.world.contents(0, isDeposed: false)
        let read = PartitionRequest.read(keys: [key("a")], at: script.start(of: "R"), attempt: nil)
        let before = leader.receive(read, now: now, contents: contents)
        expect(leader.sharesConfirmation(before))
        leader.lost(1, now: now, contents: contents)
        let after = leader.receive(read, now: now, contents: contents)
        expect(!leader.sharesConfirmation(after))
    }
}
