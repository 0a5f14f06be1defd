package import DomainCore
package import KVStore

/// The cluster's record of a destination that it expects to be backed up to.
///
/// A continuous backup records each checkpoint here before it stores it. A destination is therefore ahead of this
/// record only if the cluster has gone back in time, as when it is started from a disk image.
package struct ContinuousBackupRecord: Record, Hashable {
    /// The `cluster.id` that wrote it. A restored cluster has the record of the lost one.
    var cluster = ""
    /// Identifies one run of `galactl backup follow`.
    package let follower: String
    /// Identifies the history: the unbroken sequence of checkpoints that the continuous backup is extending.
    package let history: String
    /// The latest checkpoint that the destination may have.
    package let checkpoint: Timestamp
    /// The latest checkpoint that is known to be restorable; zero if there is none.
    package let restorable: Timestamp
    /// The time from which the lag is measured while the destination has no restorable checkpoint.
    package var first = Timestamp.zero
    /// Empty for the first destination.
    package var id = ""
    /// The location and its host, such as `/mnt/nas/gala on node1`.
    package var destination: String?
    /// Nil in a record that was stored below level 5, whose continuous backup read nothing back.
    package var intervalSeconds: UInt64?
    /// When the latest complete read-back of this run began. Nil again once the run stops, or while it fails.
    package var verified: Timestamp?
    /// The newest full backup that was read back.
    package var full: Timestamp?
    /// Whether a full backup is being made.
    package var isCopying = false
    /// Set from the discovery of damage until a new full backup is read back.
    package var damage: String?
    /// Why the last checkpoint or full backup was not stored, or why the backup could not replace the machine.
    package var error: String?
    /// When an operator last requested a full backup.
    package var fullRequested: Timestamp?
    /// Whether effects were held at the continuous backup's last report.
    package var isHeld = false
    /// The time of the continuous backup's last report. Nil stands for the checkpoint.
    package var reported: Timestamp?
    /// Whether the cluster has lost writes that the history may have.
    var hasEnded = false
    /// When a read-back, a drill and a verification of the cluster last succeeded, in any run. Each begins as the time
    /// of the first report, and is nil in a record that was stored below level 9.
    package internal(set) var lastReadBack: Timestamp?
    package internal(set) var lastDrill: Timestamp?
    package internal(set) var lastVerification: Timestamp?
    package var unknownFields = UnknownFields()

    /// The key of the record with the empty id.
    static let key = DomainKey(.settings, in: Bucket(0)).appending("backup-follower")
    /// The prefix of the other records' keys.
    static let keys = DomainKey(.settings, in: Bucket(0)).appending("backup-destination")

    static func key(of id: String) -> DomainKey { id.isEmpty ? key : keys.appending(id) }

    package init(follower: String, history: String, checkpoint: Timestamp, restorable: Timestamp) {
        self.follower = follower
        self.history = history
        self.checkpoint = checkpoint
        self.restorable = restorable
    }

    /// Writes after this timestamp may be in no backup.
    package var safeUntil: Timestamp { max(restorable, first) }

    /// Returns how far the backup is behind.
    package func lag(at now: Timestamp) -> Duration { max(.zero, now.instant.duration(since: safeUntil.instant)) }

    /// Returns this report as the record that replaces another.
    ///
    /// - Parameter known: Nil if there is none, or if its history cannot be continued.
    package func succeeding(_ known: ContinuousBackupRecord?) -> ContinuousBackupRecord {
        var record = self
        record.first = checkpoint
        guard let known else { return record }
        if known.history == history {
            record.first = restorable == .zero ? known.safeUntil : known.first
        } else if intervalSeconds != nil, known.restorable == .zero {
            // A continuous backup that keeps beginning histories, and completes none, must become late.
            record.first = known.first
        }
        return record
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        cluster = try reader.text(1)
        follower = try reader.text(2)
        history = try reader.text(3)
        checkpoint = Timestamp(try reader.number(4))
        restorable = Timestamp(try reader.number(5))
        first = Timestamp(try reader.number(6))
        id = try reader.text(ifPresent: 7) ?? ""
        destination = try reader.text(ifPresent: 8)
        intervalSeconds = try reader.number(ifPresent: 9)
        verified = try reader.number(ifPresent: 10).map { Timestamp($0) }
        full = try reader.number(ifPresent: 11).map { Timestamp($0) }
        isCopying = try reader.flag(ifPresent: 12) ?? false
        damage = try reader.text(ifPresent: 13)
        error = try reader.text(ifPresent: 14)
        fullRequested = try reader.number(ifPresent: 15).map { Timestamp($0) }
        isHeld = try reader.flag(ifPresent: 16) ?? false
        reported = try reader.number(ifPresent: 17).map { Timestamp($0) }
        hasEnded = try reader.flag(ifPresent: 18) ?? false
        lastReadBack = try reader.number(ifPresent: 19).map { Timestamp($0) }
        lastDrill = try reader.number(ifPresent: 20).map { Timestamp($0) }
        lastVerification = try reader.number(ifPresent: 21).map { Timestamp($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, cluster)
        writer.text(2, follower)
        writer.text(3, history)
        writer.number(4, checkpoint.rawValue)
        writer.number(5, restorable.rawValue)
        writer.number(6, first.rawValue)
        writer.text(7, id.isEmpty ? nil : id)
        writer.text(8, destination)
        writer.number(9, intervalSeconds)
        writer.number(10, verified?.rawValue)
        writer.number(11, full?.rawValue)
        writer.flag(12, isCopying ? true : nil)
        writer.text(13, damage)
        writer.text(14, error)
        writer.number(15, fullRequested?.rawValue)
        writer.flag(16, isHeld ? true : nil)
        writer.number(17, reported?.rawValue)
        writer.flag(18, hasEnded ? true : nil)
        writer.number(19, lastReadBack?.rawValue)
        writer.number(20, lastDrill?.rawValue)
        writer.number(21, lastVerification?.rawValue)
    }
}
