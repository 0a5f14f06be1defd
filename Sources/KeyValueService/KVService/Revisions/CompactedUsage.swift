import KVStore

/// The part of a namespace's retained history that is below its compaction floor.
struct CompactedUsage: Hashable {
    /// A lower bound of ``NamespaceUsage/written`` at the floor.
    var written: Int64 = 0
    /// The size that is exempt from the quota.
    var bytes: Int64 = 0

    /// Compacted history stays on disk for the retention, so the exemption has a limit.
    static func maxBytes(quotaBytes: Int64) -> Int64 { max(256 << 20, 4 * quotaBytes) }
}

extension NamespaceView {
    /// - Parameters:
    ///   - usage: The result of a measurement of the snapshot.
    ///   - previous: That of the measurement before.
    func compactedUsage(
        of usage: NamespaceUsage,
        after previous: NamespaceUsage?,
        in snapshot: Snapshot
    ) async throws -> CompactedUsage {
        guard namespace.hasKeyMetadata, case let floor = try await floor(in: snapshot), floor > .zero else {
            return CompactedUsage()
        }
        var written = max(previous?.compacted.written ?? 0, usage.marks.last { $0.timestamp <= floor }?.written ?? 0)
        if let previous, previous.measuredAt <= floor { written = max(written, previous.measuredWritten) }
        if try await revision(at: snapshot.timestamp) <= floor { written = usage.measuredWritten }
        let retained = usage.settledBytes + usage.measuredWritten - usage.marks[0].written
        let needed = usage.liveBytes + usage.measuredWritten - written
        let limit = CompactedUsage.maxBytes(quotaBytes: namespace.quotaBytes)
        return CompactedUsage(written: written, bytes: max(0, min(retained - needed, limit)))
    }
}
