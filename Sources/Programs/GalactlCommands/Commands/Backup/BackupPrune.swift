import ArgumentParser

struct BackupPrune: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune",
        abstract: "Remove the oldest backups of a history, or a whole history.",
        discussion: """
            Keeps the newest full backups and the changes since. It first reads everything that a restore of the latest \
            checkpoint needs, and removes nothing if a file is bad. It needs no cluster, and can run beside a follower.

            With --keep 0 it removes the history that --history names, such as that of a lost cluster.

            EXAMPLES
              galactl backup prune /mnt/nas/gala --keep 2 --dry-run
              galactl backup prune s3://backups/gala --keep 0 --history 5f0c21d7a3b8 --yes
            """
    )

    @OptionGroup var backup: BackupOptions
    @Option(help: ArgumentHelp("The number of full backups to keep.", valueName: "n"))
    var keep: Int
    @Option(help: ArgumentHelp("One of the histories that `galactl backup list` shows.", valueName: "id"))
    var history: String?
    @Flag(help: "Only show what would be removed.")
    var dryRun = false
    @OptionGroup var confirmation: Confirmation

    func validate() throws {
        guard keep >= 0 else { throw ValidationError("--keep must not be negative") }
        guard keep > 0 || history != nil else { throw ValidationError("--keep 0 needs --history") }
    }

    func run() throws {
        let storage = try BackupOptions.storage(backup.directory).requiringFolder()
        let named = try BackupHistory.all(in: storage).filter { history == nil || $0.id == history }
        guard let chosen = named.first else {
            let missing = "\(storage.location) has no history" + (history.map { " \($0)" } ?? "")
            guard keep == 0 else { throw Failure.failed(missing) }
            return printError("Nothing was removed: \(missing).")
        }
        guard named.count == 1 else {
            let ids = named.map(\.id).joined(separator: ", ")
            throw Failure.failed("\(storage.location) has several histories; choose one with --history: \(ids)")
        }
        let index = try chosen.index()
        let excess = try keep == 0 ? chosen.everything() : verifiedExcess(of: chosen, index)
        let files =
            PlanDialogue.count(excess.fulls.count, "full backup") + " and "
            + PlanDialogue.count(excess.logNames.count, "log file")
        let result =
            excess.oldestKept.map { "history \(chosen.id) begins at \(index.text(of: $0))" }
            ?? "nothing of history \(chosen.id) is left"
        if dryRun { return Console.write("This would remove \(files), so that \(result).\n") }
        try confirmation.require(
            keep == 0
                ? "Remove all of history \(chosen.id), which ends at \(index.text(of: index.end))?"
                : "Remove \(files), so that \(result)?"
        )
        try chosen.remove(excess, progress: BackupProgress("Removed", of: excess.logNames.count, unit: "files").report)
        Console.write("Removed \(files), so that \(result).\n")
    }

    private func verifiedExcess(of history: BackupHistory, _ index: HistoryIndex) throws -> BackupHistory.Excess {
        let key = try backup.key()
        try history.checkKey(key)
        guard let plan = index.plan(at: .max) else {
            throw Failure.failed("history \(history.id) has no complete full backup, so nothing was removed")
        }
        printError("Reading \(PlanDialogue.describe(plan, index)).")
        let problems = try RestorePlanner(history, key: key).problems(in: plan)
        guard problems.isEmpty else {
            let remedy = "nothing was removed, because the older backups are needed: run galactl backup full"
            throw Failure.failed((problems + [remedy]).joined(separator: "\n"))
        }
        return try history.excess(keeping: keep, upTo: plan.full)
    }
}
