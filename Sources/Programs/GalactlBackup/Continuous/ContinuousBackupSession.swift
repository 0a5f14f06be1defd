/// A continuous backup's knowledge of the history that it extends.
struct ContinuousBackupSession {
    let history: BackupHistory
    /// The id of the cluster's record.
    let recordID: String
    /// That record as last seen or written; nil if there is none to continue.
    var record: BackupStatus.Progress?
    var isBehind = false

    /// The timestamp up to which the changes are stored; nil if the log must begin anew.
    private(set) var cursor: UInt64?
    /// The changes of an idle cluster since the cursor, which wait for the next stored checkpoint.
    var unstored: (through: UInt64, buffer: ChangeBuffer)?
    /// Whether the cursor has a file in the log. A full backup from below level 5 may have none.
    private(set) var isCursorLogged = false
    /// The previous continuous backup may still store a checkpoint up to this one.
    private let inherited: UInt64
    /// The checkpoints after the cursor that this continuous backup has tried to store.
    var attempted: Set<UInt64> = []
    /// The log has no gap and no known damage from here on.
    private var logStart: UInt64
    /// An interrupted continuous backup may have left a later one that the log does not lead on from.
    var newestFull: UInt64
    /// Why and when the last full backup was given up.
    var fullFailure: (text: String, time: UInt64)?
    /// About the number of checkpoints in the log, and when its end was last listed.
    var logLength: Int
    var logEndListed: UInt64 = 0
    private var restorableBeforeGap: UInt64?

    /// When the last complete read-back began, and the full backup that it read.
    private(set) var verified: (began: UInt64, full: UInt64)?
    /// When the last read-back began that the destination has refused.
    var readBackRefused: UInt64 = 0
    /// Set until a later full backup has been read back.
    private(set) var damage: String?
    /// When the destination was last listed; zero if that is due.
    var listed: UInt64 = 0
    /// Whether the header is known to have the latest format, which the names of new checkpoints need.
    var isHeaderChecked = false
    /// The newest stored settings; nil until they have been compared with the destination.
    var settings: SettingsArchive?
    /// Since when the destination has been available without the history.
    var missingSince: UInt64?

    init(_ history: BackupHistory, _ index: HistoryIndex, recordID: String, record: BackupStatus.Progress?) {
        self.history = history
        self.recordID = recordID
        self.record = record
        cursor = index.end == 0 ? nil : index.end
        inherited = record.flatMap { UInt64($0.checkpoint) } ?? 0
        logStart = index.latest == index.end ? 0 : max(1, index.end)
        newestFull = index.plan(at: .max)?.full ?? 0
        restorableBeforeGap = index.latest
        logLength = index.checkpointCount
    }

    /// Whether a full backup leads to the cursor.
    var isCovered: Bool { newestFull >= logStart }

    var restorable: UInt64? { damage != nil ? nil : isCovered ? cursor : restorableBeforeGap }

    /// Whether another line of the cluster's data must have stored a checkpoint, unless the record has changed.
    func isForeign(_ checkpoint: Checkpoint) -> Bool {
        checkpoint.through > max(cursor ?? 0, inherited) && !attempted.contains(checkpoint.through)
    }

    mutating func advance(to timestamp: UInt64, afterGap: Bool) {
        if afterGap {
            restorableBeforeGap = restorable
            logStart = timestamp
            verified = nil
        }
        cursor = timestamp
        isCursorLogged = true
        attempted = []
        unstored = nil
        logLength += 1
    }

    /// Nothing counts as restorable until a full backup after the cursor has been read back.
    mutating func noteDamage(_ text: String) {
        damage = text
        verified = nil
        restorableBeforeGap = nil
        logStart = (cursor ?? 0) + 1
    }

    /// Returns false if damage or a gap has overtaken the read-back.
    mutating func noteReadBack(of full: UInt64, began: UInt64) -> Bool {
        guard full >= logStart else { return false }
        verified = (began, full)
        damage = nil
        return true
    }
}
