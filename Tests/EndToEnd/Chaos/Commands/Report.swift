import ArgumentParser
import Simulation

struct Report {
    let text: String
    let code: ExitCode

    /// A run with fewer committed transfers, or fewer audits, is void.
    private static let fewestTransfers = 50
    private static let fewestAudits = 5
    /// With cold rows, so is a run with fewer random reads from disk.
    private static let fewestColdReads = 1_000

    init(_ trial: Trial, _ kinds: [FaultKind], _ healing: Trial.Healing, fewestOperations: Int) async {
        let history = trial.ledger.history
        let known = history.entries.count - history.unknownCount
        let verdict = RegisterLinearizability(of: history)
        var violations = verdict.failures.map(\.description) + verdict.undecided.map(\.description)
        violations += trial.ledger.unexpectedResponses.map { "unexpected response: \($0)" }
        for process in trial.cluster.processes { violations += await process.crashes }
        let scan = LogScan(trial.cluster.files)
        violations += scan.findings
        let wasInterrupted = Interruption.isRequested
        if !wasInterrupted { violations += Self.complaints(healing) }
        let bank = await trial.bank.verifyState()
        violations += wasInterrupted ? trial.bank.violations : bank.violations
        var voids = kinds.filter { trial.book.count($0) == 0 }.map { "no fault of the kind “\($0.rawValue)” took hold" }
        if known < fewestOperations { voids.append("only \(known) operations completed") }
        if bank.committed < Self.fewestTransfers || bank.audits < Self.fewestAudits {
            voids.append("only \(bank.committed) transfers were committed, with \(bank.audits) audits")
        }
        for name in ["events", "renewals", "fenced writes"]
        where !healing.namespaceFigures.contains(where: { $0.name == name && $0.count > 0 }) {
            voids.append("the namespace had no \(name)")
        }

        var lines = [
            "| fault | times |", "| --- | ---: |",
        ]
        lines += kinds.map { "| \($0.rawValue) | \(trial.book.count($0)) |" }
        lines.append("")
        lines.append("faults       \(trial.book.all.count) of \(kinds.count) kinds")
        let changes = [FaultKind.split, .merge, .move].map { "\(trial.book.count($0)) \($0.rawValue)s" }
        lines.append("partitions   \(changes.joined(separator: ", ")) completed on \(trial.cluster.nodes.count) nodes")
        lines.append("transfers    \(bank.committed) committed, \(bank.refused) refused, \(bank.audits) audits")
        lines.append(
            "namespace    " + healing.namespaceFigures.map { "\($0.name): \($0.count)" }.joined(separator: ", ")
        )
        lines.append("operations   \(known) answered, \(history.unknownCount) with an unknown outcome")
        lines.append("keys         \(verdict.keyCount)")
        if let reads = trial.cluster.files.coldDisk?.delayedReads {
            lines.append(
                "cold reads   \(reads.random) random, \(reads.sequential) sequential; \(reads.onLoop) on a loop"
            )
            if reads.random < Self.fewestColdReads { voids.append("only \(reads.random) random reads were cold") }
        }
        lines.append(
            "outcomes     " + trial.ledger.outcomes.map { "\($0.name): \($0.count)" }.joined(separator: ", ")
        )
        lines.append("longest gap  " + Self.describe(trial.ledger.longestGap, trial.book))
        lines.append("after the last fault: \(Self.describe(healing))")
        let levels = scan.levels.sorted { $0.key < $1.key }.map { "\($0): \($1)" }
        lines.append("log lines    \(levels.joined(separator: ", "))")
        lines.append("violations   \(violations.count)")
        lines += violations.map { "VIOLATION: \($0)" }
        if !wasInterrupted { lines += voids.map { "VOID: \($0)" } }
        if wasInterrupted { lines.append("interrupted: the partial history was checked") }
        text = lines.joined(separator: "\n")
        code = !violations.isEmpty ? Exit.violation : voids.isEmpty || wasInterrupted ? .success : Exit.void
    }

    private static func complaints(_ healing: Trial.Healing) -> [String] {
        var complaints: [String] = []
        if healing.untilWrite == nil { complaints.append("no write was acknowledged after the last fault") }
        if healing.untilReady == nil { complaints.append("not every node became ready after the last fault") }
        if !healing.isReadable { complaints.append("not every key could be read at the end") }
        return complaints + healing.violations
    }

    private static func describe(_ gap: Ledger.Gap, _ book: FaultLog) -> String {
        let length = gap.length / .milliseconds(1)
        let startNs = gap.endNs - Int64(gap.length / .nanoseconds(1))
        let faults = book.goingOn(from: startNs, to: gap.endNs).map { "\($0.kind.rawValue) (\($0.what))" }
        return "\(Int(length)) ms without an acknowledged write, at \(book.seconds(at: startNs)), under "
            + (faults.isEmpty ? "no fault" : faults.joined(separator: ", "))
    }

    private static func describe(_ healing: Trial.Healing) -> String {
        func text(_ duration: Duration?) -> String { duration.map { "\(Int($0 / .milliseconds(1))) ms" } ?? "never" }
        return "next write \(text(healing.untilWrite)), all nodes ready \(text(healing.untilReady)), "
            + "partitions settled \(text(healing.untilSettled))"
    }
}
