package import DomainCore
package import KVStore

/// Whether a cluster's data come from a backup, and how far the restore is.
///
///     new cluster ──▶ unused
///          └── --restore ──▶ waiting ──▶ loading ──▶ complete
///
/// A cluster that began with an earlier release has no record, which is equivalent to `unused`.
package struct RestoreState: Record, Hashable {
    package enum Phase: UInt64, CaseIterable, Sendable {
        /// The cluster was started without `--restore`.
        case unused = 1
        case waiting = 2
        case loading = 3
        case complete = 4

        package var name: String { "\(self)" }
    }

    /// Identifies the backup.
    package struct Source: Record, Hashable {
        /// The `cluster.id` of the cluster that was backed up.
        package let cluster: String
        package let timestamp: Timestamp
        package let keys: UInt64
        package var unknownFields = UnknownFields()

        package init(cluster: String, timestamp: Timestamp, keys: UInt64) {
            self.cluster = cluster
            self.timestamp = timestamp
            self.keys = keys
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            cluster = try reader.text(1)
            timestamp = Timestamp(try reader.number(2))
            keys = try reader.number(3)
        }

        package func write(to writer: inout RecordWriter) {
            writer.text(1, cluster)
            writer.number(2, timestamp.rawValue)
            writer.number(3, keys)
        }
    }

    static let key = DomainKey(.settings, in: Bucket(0)).appending("restore")

    package internal(set) var phase: Phase
    /// Set from `loading` on.
    package internal(set) var source: Source?
    /// The number of the backup's keys, counted from its first, that have been loaded.
    package internal(set) var loaded: UInt64 = 0
    /// The earliest time at which the restore can complete, so that new ids are later than the old cluster's. Set from
    /// `loading` on.
    package internal(set) var opensAt: Instant?
    package var unknownFields = UnknownFields()

    /// Whether the cluster may serve users and run its own services.
    package var isOpen: Bool { phase == .unused || phase == .complete }

    init(_ phase: Phase) { self.phase = phase }

    package init(from reader: inout RecordReader) throws(RecordError) {
        phase = try reader.choice(1)
        source = try reader.records(2, as: Source.self).first
        loaded = try reader.number(3)
        opensAt = try reader.instant(ifPresent: 4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, phase)
        writer.record(2, source)
        writer.number(3, loaded)
        writer.instant(4, opensAt)
    }
}
