extension BackupHistory {
    /// The files to prune: all but the newest full backups and the changes since the oldest of these.
    package struct Excess: Sendable {
        /// Unfinished ones are included.
        package let fulls: [UInt64]
        package let logNames: [String]
        /// The oldest full backup that stays; nil if none does.
        package let oldestKept: UInt64?
    }

    private static let concurrentRemovals = 8

    package func everything() throws -> Excess {
        Excess(fulls: try fulls(), logNames: try log.names(), oldestKept: nil)
    }

    /// - Parameter newest: A full backup that was read back. It counts as the newest, and later ones stay too.
    package func excess(keeping count: Int, upTo newest: UInt64) throws -> Excess {
        let kept = try completeFulls().filter { $0 < newest }.suffix(count - 1)
        let oldest = kept.first ?? newest
        // The checkpoint of the oldest one stays, because its name has the clock time.
        return Excess(
            fulls: try fulls().filter { $0 < newest && !kept.contains($0) },
            logNames: try log.names().filter { UInt64($0.prefix(20)).map { $0 < oldest } == true },
            oldestKept: oldest
        )
    }

    /// An interruption leaves every kept time restorable.
    package func remove(_ excess: Excess, progress: (_ logFiles: Int) -> Void = { _ in }) throws {
        for timestamp in excess.fulls { try removeFull(at: timestamp) }
        var removed = 0
        for names in excess.logNames.batches(of: Self.concurrentRemovals) {
            for result in names.mapOnThreads({ [log] name in Result { try log.remove(name) } }) { try result.get() }
            removed += names.count
            progress(removed)
        }
        if let oldest = excess.oldestKept { return try removeSettings(replacedBy: oldest) }
        for name in try settingsFolder.names() { try settingsFolder.remove(name) }
        for name in [SettingsArchive.name, Self.headerName] { try storage.remove(name) }
        for folder in [log, settingsFolder, storage.folder("full"), storage] { folder.removeIfEmpty() }
    }

    /// The manifest goes first, so that a part of a backup never counts as one.
    func removeFull(at timestamp: UInt64) throws {
        let folder = full(at: timestamp)
        try folder.remove(BackupManifest.name)
        for name in try folder.names() { try folder.remove(name) }
        folder.removeIfEmpty()
    }
}
