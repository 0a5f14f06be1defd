package import BackupFormat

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
    struct Follower: Decodable, Equatable {
        let follower: String
        let history: String
        let checkpoint: String
    }

    /// From this feature level on, all nodes have the routes for ranges and for followers.
    package static let continuousLevel = 4

    let cluster: String
    package let level: Int
    /// A new timestamp.
    let timestamp: String
    let time: String
    /// The keys between the partitions, in hexadecimal.
    var cuts: [String]?
    var follower: Follower?
    /// The time of a failed verification.
    package var brokenAt: String?
    /// The time of a recovery after which no verification has passed.
    package var unverifiedSince: String?
    /// The timestamp of a backup whose writes the cluster is known to have, so that its changes since are complete.
    var base: String?

    /// Divides the keys from `start` on into at most `limit` ranges of whole partitions.
    func ranges(from start: [UInt8] = BackupManifest.firstKey, limit: Int = .max) -> [BackupRange] {
        let known = (level >= Self.continuousLevel ? cuts ?? [] : []).compactMap { [UInt8](hexadecimal: $0) }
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

    package init(lower: [UInt8], upper: [UInt8]) { (self.lower, self.upper) = (lower, upper) }
}

/// The cluster no longer has the data of a timestamp.
package struct SnapshotExpired: Error {
    package init() {}
}
