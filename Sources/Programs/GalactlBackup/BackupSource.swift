package import BackupFormat
import GalaText

/// A cluster, as far as a backup needs it.
package protocol BackupSource: Sendable {
    func status() async throws -> BackupStatus
    /// - Parameter end: Saves work, but the page may go beyond it.
    /// - Throws: ``SnapshotExpired``, or a failure.
    func page(at timestamp: String, from key: [UInt8], upTo end: [UInt8]) async throws -> BackupPage
    /// - Throws: ``SnapshotExpired``, or a failure.
    func changes(in range: BackupRange, after cursor: UInt64, through: UInt64) async throws -> BackupChangesPage
    /// - Parameter disk: See ``BackupStorage/disk``.
    func complete(_ timestamp: String, disk: String?) async throws
}

package struct BackupStatus: Decodable {
    struct Progress: Equatable {
        let follower: String
        let history: String
        let checkpoint: String
    }

    /// The cluster's record of a destination that it expects to be followed.
    package struct Destination: Codable, Equatable {
        package var id = ""
        /// See ``ContinuousBackup/Options/name``.
        package var destination: String?
        var follower: String
        package var history: String
        package var checkpoint: String
        /// False after a restore or a recovery.
        var continues = true
        /// Whether effects were held when the record was written.
        var held = false
        package var restorable: String?
        /// The newest full backup that was read back.
        package var full: String?
        var fullRequested: String?
        package var error: String?
        /// Whether the continuous backup should run these checks now. A node below level 9 does not say.
        package var verificationDue: Bool?
        package var drillDue: Bool?
        /// `verified`, `unverified`, `late` or `damaged`.
        package var state: String?
        package var detail: String?

        package var isVerified: Bool { state == "verified" }
        /// The folder or the S3 address, without the host.
        package var location: String? { name.map(Self.location) }
        /// Nil if the record was stored below level 5.
        package var name: String? { destination?.isEmpty == false ? destination : nil }
        var progress: Progress? {
            continues ? Progress(follower: follower, history: history, checkpoint: checkpoint) : nil
        }

        package static func name(location: String, host: String) -> String { "\(location) on \(host)" }

        static func location(in name: String) -> String {
            name.split(separator: " ", omittingEmptySubsequences: false).dropLast(2).joined(separator: " ")
        }
    }

    package let cluster: String
    package let level: Int
    /// A new timestamp.
    let timestamp: String
    let time: String
    /// The keys between the partitions, in hexadecimal.
    var cuts: [String] = []
    /// The time of a failed verification.
    package var brokenAt: String?
    /// The time of a recovery after which no verification has passed.
    package var unverifiedSince: String?
    /// The timestamp of a backup whose writes the cluster is known to have, so that its changes since are complete.
    var base: String?
    /// The destinations that the cluster expects.
    package var destinations: [Destination] = []
    var holdsEffects = false
    /// Prefixes of the keys that an idle cluster keeps writing, in hexadecimal.
    var idleKeys: [String] = []

    /// How far the cluster's time is behind this machine's clock, if the status is new.
    package var lagSeconds: Int? {
        UInt64(timestamp).map { (Int(BackupTime.clockMilliseconds) - Int(BackupTime.milliseconds(of: $0))) / 1_000 }
    }

    /// Divides the keys from `start` on into at most `limit` ranges of whole partitions.
    func ranges(from start: [UInt8] = BackupManifest.firstKey, limit: Int = .max) -> [BackupRange] {
        let known = cuts.compactMap { [UInt8](hexadecimal: $0) }
        let inner = known.filter { start.lexicographicallyPrecedes($0) }
        let lowers = ([start] + inner).batches(of: inner.count / limit + 1).map { $0[0] }
        return zip(lowers, lowers.dropFirst() + [BackupManifest.endKey]).map { BackupRange(lower: $0, upper: $1) }
    }
}

extension BackupStatus {
    /// The status of a source that holds only the rows of one backup.
    package init(_ manifest: BackupManifest) {
        self.init(cluster: manifest.cluster, level: manifest.level, timestamp: manifest.timestamp, time: manifest.time)
    }
}

package struct BackupRange: Equatable {
    package let lower: [UInt8]
    package let upper: [UInt8]

    package init(lower: [UInt8], upper: [UInt8]) {
        self.lower = lower
        self.upper = upper
    }
}

/// The cluster no longer has the data of a timestamp.
package struct SnapshotExpired: Error {
    package init() {}
}
