import RaftScripts
import TestAssertions
import Testing

/// Quiesced groups are as available as active ones.
@Suite struct SleepTests {
    private static let group = """
        # A leader's process dies and starts anew at once; the others are told that its node is back.

        > quietly tick * 10
        > elect 1
        > quietly run 12

        """

    private static let restart = """
        > crash 1
        > restart 1
        > node-returned 2 1
        > node-returned 3 1

        """

    /// The output of `events` in a group of three with leases and these options.
    private func outcome(_ options: String, _ events: String) throws -> String {
        try Script(parsing: "> nodes 3 leases \(options)\n\(Self.group)\(events)> status\n").run().text
    }

    /// Ticks from the restart of the leader's process to a leader of the next term.
    private func ticksUntilSucceeded(_ options: String) throws -> Int? {
        try (1...100).first { ticks in
            try outcome(options, Self.restart + "> quietly run \(ticks)\n").contains("leader term 2")
        }
    }

    @Test func withLeasesQuiescenceDoesNotSlowFailoverWhenTheLeaderRestarts() throws {
        let asleep = try require(try ticksUntilSucceeded("quiesce 4"))
        let awake = try require(try ticksUntilSucceeded(""))
        expectComparison(awake, <=, 2 * 10)
        expectComparison(asleep, <=, 2 * 10, "an awake group needs two election time-outs at most")
    }

    @Test(arguments: ["", "quiesce 4"])
    func withLeasesAGroupDoesNotWaitForALeaderThatKeepsRestarting(options: String) throws {
        let events = String(repeating: Self.restart + "> quietly run 8\n", count: 20)
        expect(try outcome(options, events).contains("leader term"), "the others elect")
    }
}
