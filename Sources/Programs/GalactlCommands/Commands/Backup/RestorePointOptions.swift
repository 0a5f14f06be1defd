import ArgumentParser
import Crypto

/// Chooses a checkpoint of a continuous backup.
struct RestorePointOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Take the last checkpoint at or before this time on the clock, such as 2026-11-21T12:00:00Z, or this "
                + "timestamp. Default: the latest.",
            valueName: "time"
        )
    )
    var at: BackupTime?
    @Option(help: ArgumentHelp("One of the histories that `galactl backup list` shows.", valueName: "id"))
    var history: String?
    @Flag(help: "Take an earlier checkpoint without asking, if the requested one cannot be restored.")
    var allowEarlier = false

    /// An idle cluster stores a checkpoint every minute, so a shorter distance to `--at` is normal.
    private static let usualMilliseconds: UInt64 = 150_000
    private static let earlyCheckpointsWarning = """
        Warning: some checkpoints are from below feature level 5. If release f016da67 abandoned a split meanwhile, they \
        may lack writes, which no file shows. If the cluster still runs, run galactl backup full.
        """

    /// Shows the plan, and returns the backup, which it has read completely.
    ///
    /// - Parameter prefersNewest: Whether the history that reaches furthest is a safe choice among several.
    /// - Returns: `isDamaged` is true if bad files were found, and avoided.
    func read(
        _ backup: BackupOptions,
        prefersNewest: Bool = false,
        dialogue: PlanDialogue = .standard
    ) throws -> (chain: BackupChain, isDamaged: Bool) {
        let storage = try BackupOptions.storage(backup.directory)
        guard let (history, index) = try choose(in: storage, prefersNewest: prefersNewest) else {
            return (try readSingle(backup, storage, dialogue), false)
        }
        let key = try backup.key()
        try history.checkKey(key)
        let wanted = try wanted(in: history, index)
        var reader = HistoryReader(history: history, key: key)
        reader.progress = BackupProgress("Read", unit: "files of changes").report
        reader.keysProgress = BackupProgress("Verified").report
        var approved = wanted
        var isDamaged = false
        var hasShownPlan = false
        func approve(_ plan: HistoryIndex.Plan, damage: [String]) throws {
            for problem in damage { dialogue.say(problem) }
            let way = PlanDialogue.describe(plan, index)
            dialogue.say(
                "Plan: cluster \(history.cluster) as of \(Self.text(plan.milliseconds, plan.timestamp)), from \(way), "
                    + "in history \(history.id)."
            )
            isDamaged = isDamaged || !damage.isEmpty || plan.timestamp < wanted
            if plan.timestamp < approved {
                let loss = PlanDialogue.text(from: plan.milliseconds, to: index.milliseconds(of: wanted))
                let reason =
                    "history \(history.id) has changes up to \(index.text(of: wanted)), but a file or a full backup "
                    + "before them is missing or bad. The last complete checkpoint is \(loss) earlier"
                try acceptEarlier(reason, or: "--at \(plan.timestamp)", dialogue)
                approved = plan.timestamp
            } else if !hasShownPlan {
                try checkDistance(of: plan.milliseconds, plan.timestamp, dialogue)
            }
            if plan.hasEarlyCheckpoints, !hasShownPlan { dialogue.say(Self.earlyCheckpointsWarning) }
            hasShownPlan = true
        }
        let chain = try RestorePlanner(history, key: key).chain(at: wanted, in: index, reader: reader, approve: approve)
        return (chain, isDamaged)
    }

    private func readSingle(
        _ backup: BackupOptions,
        _ storage: any BackupStorage,
        _ dialogue: PlanDialogue
    ) throws -> BackupChain {
        let chain = try backup.chain(at: backup.directory)
        let manifest = chain.manifest
        let timestamp = UInt64(chain.manifest.timestamp) ?? 0
        if let at, timestamp > at.timestamp {
            throw Failure.failed("\(storage.location) is a single backup of \(manifest.time), after --at")
        }
        let time = BackupTime.milliseconds(of: timestamp)
        dialogue.say("Plan: cluster \(manifest.cluster) as of \(Self.text(time, timestamp)), from a single backup.")
        try checkDistance(of: time, timestamp, dialogue)
        return try chain.verified(progress: BackupProgress("Verified", of: manifest.keys).report)
    }

    /// Reads the settings that `restore-settings` would take, if the backup has any.
    func checkSettings(_ backup: BackupOptions) throws {
        guard let key = try backup.key() else { return }
        let storage = try BackupOptions.storage(backup.directory)
        guard let (history, index) = try choose(in: storage, prefersNewest: true) else {
            if try storage.has(SettingsArchive.name) { _ = try SettingsArchive(from: storage, key: key) }
            return
        }
        let limit = at == nil ? UInt64.max : try wanted(in: history, index)
        let versions = try history.settingsVersions()
        guard let version = versions.last(where: { $0 <= limit }) ?? versions.first else { return }
        _ = try history.settings(version: version, key: key)
    }

    /// Returns the settings of the chosen time, and shows their version.
    func settings(
        in storage: any BackupStorage,
        key: SymmetricKey,
        dialogue: PlanDialogue = .standard
    ) throws -> SettingsArchive {
        guard let (history, index) = try choose(in: storage, prefersNewest: false) else {
            return try SettingsArchive(from: storage, key: key)
        }
        try history.checkKey(key)
        let limit = at == nil ? UInt64.max : try wanted(in: history, index)
        let all = try history.settingsVersions()
        guard !all.isEmpty else {
            throw Failure.failed("history \(history.id) has no settings: the backup was made without --settings")
        }
        var failure: Failure?
        for (number, version) in all.enumerated().reversed() where version <= limit || number == 0 {
            let stored = version == 0 ? "by an earlier release" : "at \(index.text(of: version))"
            dialogue.say("Plan: version \(number + 1) of \(all.count) of the settings, which was stored \(stored).")
            if let failure { try acceptEarlier("\(failure), and this version is earlier", dialogue) }
            do throws(Failure) { return try history.settings(version: version, key: key) } catch { failure = error }
        }
        throw failure ?? .failed("history \(history.id) has no settings")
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
        let covering = usable.filter { _, index in at.map(index.covers) == true }
        if covering.count == 1 { return covering[0] }
        let table = BackupList.table(usable.flatMap { BackupList.entries(of: $0.0, $0.1) })
        throw Failure.failed("\(storage.location) has several histories; choose one with --history:\n\(table)")
    }

    private func wanted(in history: BackupHistory, _ index: HistoryIndex) throws(Failure) -> UInt64 {
        let first = index.fulls.first ?? 0
        guard let timestamp = index.stored(by: at), timestamp >= first else {
            throw .failed("history \(history.id) begins at \(index.text(of: first)), after --at")
        }
        return timestamp
    }

    // MARK: Confirmation

    private static func text(_ milliseconds: UInt64, _ timestamp: UInt64) -> String {
        let now = BackupTime.clockMilliseconds
        let time = BackupTime.text(milliseconds: milliseconds)
        let age =
            milliseconds > now + 1_000
            ? "\(PlanDialogue.text(from: now, to: milliseconds)) ahead of this clock"
            : "\(PlanDialogue.text(from: milliseconds, to: now)) ago"
        return "\(time) (\(age); timestamp \(timestamp))"
    }

    /// The backup is intact, so a script goes on.
    private func checkDistance(of milliseconds: UInt64, _ timestamp: UInt64, _ dialogue: PlanDialogue) throws {
        guard let at else { return }
        let reached = at.milliseconds == nil ? BackupTime.milliseconds(of: timestamp) : milliseconds
        let requested = at.milliseconds ?? BackupTime.milliseconds(of: at.timestamp)
        guard requested > reached + Self.usualMilliseconds else { return }
        let distance = PlanDialogue.text(from: reached, to: requested)
        dialogue.say("Warning: that is \(distance) before --at. The backup has nothing in between.")
        guard !allowEarlier, let confirm = dialogue.confirm else { return }
        guard try confirm("Go on?") else { throw Failure.failed("nothing was changed") }
    }

    private func acceptEarlier(_ reason: String, or option: String? = nil, _ dialogue: PlanDialogue) throws {
        guard allowEarlier || dialogue.confirm != nil else {
            let remedy = "To take it, add --allow-earlier" + (option.map { ", or \($0)" } ?? "")
            throw Failure.failed("\(reason). \(remedy)")
        }
        dialogue.say("Warning: \(reason).")
        guard try allowEarlier || dialogue.confirm?("Take the earlier one?") == true else {
            throw Failure.failed("nothing was changed")
        }
    }
}
