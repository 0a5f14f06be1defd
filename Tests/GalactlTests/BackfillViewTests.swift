import TestAssertions
import Testing

@testable import GalactlCommands

@Suite struct BackfillViewTests {
    private let done = BackfillView(name: "a", level: 3, state: "readable", percent: 100, rows: nil, lastError: nil)

    @Test func unfinishedBackfillsShowTheirProgressAndError() {
        let running = BackfillView(name: "b", level: 3, state: "write-only", percent: 40, rows: 900, lastError: "bad")
        let waiting = BackfillView(name: "c", level: 4, state: "disabled", percent: 0, rows: nil, lastError: nil)
        let lines = BackfillView.text([done, running, waiting], at: 3).split(separator: "\n").dropFirst()
        let words = lines.map { $0.split(separator: " ").joined(separator: " ") }
        expectEqual(words, ["b write-only 40 %, 900 records bad", "c disabled needs level 4"])
        expectEqual(BackfillView.text([done, done], at: 3), "all 2 backfills are complete\n")
    }
}
