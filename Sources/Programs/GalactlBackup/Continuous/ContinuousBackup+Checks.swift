/// The observations between two checkpoints. They list the destination, and read little.
extension ContinuousBackup {
    /// A history may come back with its disk.
    private static let disappearanceTime = Duration.seconds(60)
    /// A folder can only be listed whole, so a longer log is listed after a pause, and otherwise once a minute.
    private static let maxListedLogLength = 20_000

    func noteDamage(_ text: String) {
        notice("The backup is damaged: \(text). A full backup follows.")
        session?.noteDamage(text)
    }

    /// Checks that the log ends at the cursor. Returns false if the session has ended, because it goes further.
    func checkLogEnd(_ reading: Reading, hasPaused: Bool) async throws -> Bool {
        guard let known = session, let cursor = known.cursor else { return true }
        if known.logLength > Self.maxListedLogLength, destination is FolderStorage, !hasPaused,
            !reading.hasPassed(Self.idleInterval, since: known.logEndListed)
        {
            return true
        }
        let checkpoints = try await blocking { [history = known.history] in
            try history.logNames(from: cursor).compactMap { Checkpoint(name: $0) }
        }
        if checkpoints.contains(where: known.isForeign) {
            // A continuous backup of this cluster would have recorded them first. So the cluster and this process have
            // both gone back in time, as with a snapshot of a machine's memory.
            if try await read().record(known.recordID)?.progress == known.record {
                abandoned = (known.history.id, .ahead)
                await endSession()
            }
            return false
        }
        session?.logEndListed = reading.now
        if known.isCursorLogged, !checkpoints.contains(where: { $0.through == cursor }) {
            // An object store lists a deleted history as empty, instead of failing.
            guard try await isPresent(known.history) else {
                throw Failure.failed("\(known.history.storage.location) has disappeared")
            }
            noteDamage("\(known.history.log.location) lacks the checkpoint of \(BackupTime.text(of: cursor))")
        }
        return true
    }

    private func isPresent(_ history: BackupHistory) async throws -> Bool {
        try await blocking { [destination] in try destination.names().contains(BackupHistory.folderName(history.id)) }
    }

    /// After a failure, gives up a history that an available destination has lacked for a while.
    func checkPresence(_ reading: Reading) async {
        guard let known = session else { return }
        guard (try? await isPresent(known.history)) == false else {
            session?.missingSince = nil
            return
        }
        session?.missingSince = known.missingSince ?? reading.now
        guard reading.hasPassed(Self.disappearanceTime, since: known.missingSince ?? reading.now) else { return }
        abandoned = (known.history.id, .disappeared)
        await endSession()
    }

    /// Looks for missing files. A destination that refuses reads still gets its checkpoints.
    func list(_ reading: Reading) async throws {
        do {
            try await requireFiles()
            note(.listing, nil)
        } catch Failure.unreadable(let reason) where session?.isHeaderChecked == true {
            // A header of format 1 must be updated before the first checkpoint.
            note(.listing, reason)
        }
        session?.listed = reading.now
        session?.isHeaderChecked = true
    }

    /// Requires every file from the newest full backup to the cursor.
    private func requireFiles() async throws {
        guard let known = session else { return }
        let history = known.history
        if try await blocking({ [key] in try history.repairHeader(key: key) }) {
            notice("\(known.history.storage.path(of: BackupHistory.headerName)) was damaged, and is written again.")
        }
        if known.isCovered, let cursor = known.cursor {
            let planner = RestorePlanner(known.history, key: key)
            let result = try await blocking { [full = known.newestFull] in try planner.list(from: full, to: cursor) }
            // Meanwhile a newer full backup may have replaced that one.
            if case .failure(let problem) = result, session?.newestFull == known.newestFull {
                noteDamage(problem.description)
            }
        }
    }
}
