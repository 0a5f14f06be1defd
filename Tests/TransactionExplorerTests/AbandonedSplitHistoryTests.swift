import TestAssertions
import Testing

@testable import KVStore
@testable import TransactionExplorer

/// A split hides the intents of its right half, and its abandonment brings them back. V has an intent in the left half.
/// W has one in the right half, and has committed after its coordinator died.
@Suite struct AbandonedSplitHistoryTests {
    private var script = Script(.abandonedSplit.withPrimaryCommits)

    @Test(arguments: ["R scans P2\nP2 splits", "P2 splits\nR scans P2"])
    mutating func aWaitingReadAlsoWaitsForIntentsThatComeBack(order: String) throws {
        try script.play(
            """
            V prepare at P2
            V commit at P1
            time for V commit at P1
            W prepare at P2
            W crashes
            W commit at P1
            time for W commit at P1
            time for R to begin
            R reads at P1
            \(order)
            a moment passes
            P2 reopens
            V resolution at P2
            """
        )
        expectNil(script.outcome(of: "R"))
        script.finish()
        expectEqual(script.seen("b", by: "R"), "W")
        expectEqual(script.seen("x", by: "R"), "W")
        expectEqual(script.seen("n", by: "R"), "V")
    }
}
