import ArgumentParser

/// Chooses a checkpoint of a continuous backup.
struct RestorePointOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Take the last checkpoint at or before this time, such as 2026-11-21T12:00:00Z. Default: the latest.",
            valueName: "time"
        )
    )
    var at: BackupTime?
    @Option(help: ArgumentHelp("One of the histories that `galactl backup list` shows.", valueName: "id"))
    var history: String?

    /// Returns the backup, which it has read completely.
    ///
    /// - Parameter prefersNewest: Whether the history that reaches furthest is a safe choice among several.
    func verifiedChain(_ backup: BackupOptions, prefersNewest: Bool = false) throws -> BackupChain {
        let storage = try BackupOptions.storage(backup.directory)
        guard let (history, index) = try choose(in: storage, prefersNewest: prefersNewest) else {
            let chain = try backup.chain(at: backup.directory)
            if let at, UInt64(chain.manifest.timestamp) ?? 0 > at.timestamp {
                throw Failure.failed("\(storage.location) is a single backup of \(chain.manifest.time), after --at")
            }
            return try chain.verified(progress: BackupProgress("Verified", of: chain.manifest.keys).report)
        }
        let key = try backup.key()
        try history.checkKey(key)
        var reader = HistoryReader(history: history, key: key)
        reader.progress = BackupProgress("Read", unit: "files of changes").report
        return try reader.chain(for: plan(history, index)).verified(progress: BackupProgress("Verified").report)
    }

    /// Returns nil for a single backup.
    ///
    /// The newest history may be that of an old disk image or of an empty cluster, so a restore never guesses.
    func choose(in storage: any BackupStorage, prefersNewest: Bool) throws -> (BackupHistory, HistoryIndex)? {
        let all = try storage.has(BackupManifest.name) ? [] : BackupHistory.all(in: storage)
        if all.isEmpty, history == nil { return nil }
        let named = all.filter { history == nil || $0.id == history }
        guard !named.isEmpty else { throw Failure.failed("\(storage.location) has no history \(history ?? "")") }
        let usable = try named.map { ($0, try $0.index()) }.filter { $0.1.latest != nil }
        guard let newest = usable.max(by: { $0.1.end < $1.1.end }) else {
            throw Failure.failed("\(storage.location) has no complete full backup yet")
        }
        if usable.count == 1 || prefersNewest && at == nil { return newest }
        let covering = usable.filter { _, index in index.windows.contains { $0.contains(at?.timestamp ?? 0) } }
        if covering.count == 1 { return covering[0] }
        let table = BackupList.table(usable.flatMap { BackupList.entries(of: $0.0, $0.1) })
        throw Failure.failed("\(storage.location) has several histories; choose one with --history:\n\(table)")
    }

    func plan(_ history: BackupHistory, _ index: HistoryIndex) throws(Failure) -> HistoryIndex.Plan {
        guard let plan = index.plan(at: at?.timestamp ?? .max) else {
            let first = BackupTime.text(of: index.fulls.first ?? 0)
            throw .failed("history \(history.id) begins at \(first), after --at")
        }
        guard at != nil || plan.timestamp == index.end else {
            throw .failed(
                "history \(history.id) has changes up to \(BackupTime.text(of: index.end)), but a file or a full "
                    + "backup before them is missing. To use the last complete checkpoint, add --at "
                    + BackupTime.text(of: plan.timestamp)
            )
        }
        return plan
    }
}
