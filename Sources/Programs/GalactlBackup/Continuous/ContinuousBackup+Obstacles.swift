import Crypto

/// A backup is verified only if it can replace the machine: it is readable, the key file opens it, and it has the
/// present settings. An obstacle to that is reported to the cluster, but never stops the checkpoints.
///
/// The backup does not switch to a changed key by itself, because the copy of the key that is kept elsewhere would no
/// longer open it.
extension ContinuousBackup {
    /// The first one that exists is reported.
    enum Obstacle: CaseIterable {
        case key, listing, readBack, settings
        /// Old backups stay, and keep the data of erased donors. The backup can still be restored.
        case removal

        var preventsVerification: Bool { self != .removal }
    }

    /// - Parameter text: Nil if the obstacle is gone.
    func note(_ obstacle: Obstacle, _ text: String?) {
        if let text, text != obstacles[obstacle] {
            notice("The backup goes on, but \(obstacle.preventsVerification ? "is not verified: " : "")\(text).")
        }
        obstacles[obstacle] = text
    }

    /// Returns the settings if they differ from the newest stored version, which is read again with each listing.
    ///
    /// Each checkpoint calls this after it has taken its timestamp, so no restore has older settings than data.
    func checkKeyAndSettings(readsStored: Bool) async -> SettingsArchive? {
        guard let key, let known = session else { return nil }
        let changed = await changedSettings(in: known.history, key: key, readsStored: readsStored)
        // The settings include the key file, so the old key would reveal its successor and all new secrets. The file
        // is checked last, in case it was replaced while the folder was read.
        let present = await checkKeyFile()
        return present == nil || present == key ? changed : nil
    }

    private func changedSettings(
        in history: BackupHistory,
        key: SymmetricKey,
        readsStored: Bool
    ) async -> SettingsArchive? {
        guard let folder = options.settingsFolder else { return nil }
        do {
            if readsStored {
                let stored: SettingsArchive? = try await blocking {
                    guard let version = try history.settingsVersions().last else { return nil }
                    return try Failure.unlessDamaged { try history.settings(version: version, key: key) }
                }
                session?.settings = stored
            }
            let settings = try await blocking { try SettingsArchive(folder: folder) }
            guard settings == session?.settings else { return settings }
            note(.settings, nil)
        } catch {
            note(.settings, "the settings are not backed up: \(error)")
        }
        return nil
    }

    func store(_ settings: SettingsArchive, _ reading: Reading) async {
        guard let history = session?.history, let key else { return }
        do {
            try await blocking { [now = reading.now] in try history.write(settings, version: now, key: key) }
            session?.settings = settings
            note(.settings, nil)
        } catch {
            note(.settings, "the settings are not backed up: \(error)")
        }
    }

    /// The continuous backup keeps its key, because the operator's copy is of that one if the change was a mistake.
    /// Returns the key that the file holds now, if any.
    private func checkKeyFile() async -> SymmetricKey? {
        guard let file = options.keyFile else { return nil }
        let present = try? await blocking { try BackupCipher.key(inFile: file) }
        let remedy = "put it back, or save a copy of the new key and restart the follower"
        note(.key, present == key ? nil : "\(file) no longer holds this backup's key: \(remedy)")
        return present
    }
}
