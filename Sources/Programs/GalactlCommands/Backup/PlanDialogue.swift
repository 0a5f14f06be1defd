/// Shows the plan of a restore, and asks before it goes further back than was requested.
struct PlanDialogue {
    var say: (String) -> Void
    /// Nil without a terminal.
    var confirm: ((String) throws -> Bool)?

    static var standard: Self { Self(say: printError, confirm: Dialogue.interactive?.confirm) }

    static func describe(_ plan: HistoryIndex.Plan, _ index: HistoryIndex) -> String {
        "the full backup of \(index.text(of: plan.full))"
            + (plan.checkpointCount == 0 ? "" : " and \(count(plan.checkpointCount, "checkpoint")) after it")
    }

    static func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }

    /// Such as `3 h 12 min`.
    static func text(from earlier: UInt64, to later: UInt64) -> String {
        let seconds = (later - min(earlier, later)) / 1_000
        let parts = [
            (seconds / 86_400, "d"), (seconds / 3_600 % 24, "h"), (seconds / 60 % 60, "min"), (seconds % 60, "s"),
        ]
        let shown = parts.drop { $0.0 == 0 }.prefix(2).map { "\($0.0) \($0.1)" }
        return shown.isEmpty ? "less than 1 s" : shown.joined(separator: " ")
    }
}
