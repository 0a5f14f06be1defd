import Raft

/// The result of `WriteAheadLog.reclaim`.
public struct LogReclamation: Sendable, Hashable {
    /// The number of segments deleted.
    public let segments: Int
    /// The number of record bytes copied to the head segment.
    public let copiedBytes: Int
    /// Whether another call would find more work.
    public let hasMore: Bool
}

extension WriteAheadLog {
    /// Deletes old segments, first copying the oldest one's live records to the head if that is worthwhile.
    ///
    /// Copying is worthwhile if at most half of the closed segments, or of the oldest one, is live. The copies then
    /// take at most half of the space freed, and a permanently lagging group retains only the space of its own entries.
    ///
    /// - Parameters:
    ///   - maxBytes: The maximum number of record bytes to copy. At least one record is copied.
    ///   - toleratedBytes: Nothing is copied unless the log is larger than this.
    /// - Throws: The errors of `sync()`, which it calls.
    public func reclaim(maxBytes: Int, toleratedBytes: Int = 0) throws(LogError) -> LogReclamation {
        // Delete first, because nothing can be written to a full disk.
        var dropped = try guarded { () throws(LogError) in try dropDeadSegments() }
        // Sync before copying, or a copy could resurrect entries that a pending record overwrites.
        try sync()
        return try guarded { () throws(LogError) in
            dropped += try dropDeadSegments()
            guard usedBytes > toleratedBytes, let oldest = oldestWorthCopying else {
                return LogReclamation(segments: dropped, copiedBytes: 0, hasMore: false)
            }
            let copied = try copy(from: oldest, maxBytes: maxBytes)
            while let batch = pending.first {
                try commit(batch)
                pending.removeFirst()
            }
            dropped += try dropDeadSegments()
            let hasMore = usedBytes > toleratedBytes && oldestWorthCopying != nil
            return LogReclamation(segments: dropped, copiedBytes: copied, hasMore: hasMore)
        }
    }

    /// Deletes segments that have no live records, without copying anything. This works on a full disk.
    ///
    /// - Returns: The number of segments deleted.
    public func giveUpDead() throws(LogError) -> Int {
        try guarded { () throws(LogError) in try dropDeadSegments() }
    }

    /// The size of all entries that have not been compacted.
    public var liveBytes: Int { live.total }

    /// The written size of all segments, excluding the head's preallocated space.
    public var usedBytes: Int { segments.reduce(0) { $0 + $1.usedBytes } }

    public var segmentCount: Int { segments.count }

    private var oldestWorthCopying: UInt64? {
        guard segments.count > 1, let newest = segments.last else { return nil }
        let oldest = segments[0]
        let closedBytes = usedBytes - newest.usedBytes
        let closedLive = live.total - live.bytes(in: newest.number)
        let isWorthIt = closedLive <= closedBytes / 2 || live.bytes(in: oldest.number) <= oldest.usedBytes / 2
        return isWorthIt ? oldest.number : nil
    }

    private func copy(from segment: UInt64, maxBytes: Int) throws(LogError) -> Int {
        var copied = 0
        for group in groups.keys.sorted() {
            guard let found = groups[group], let state = found.state else { continue }
            for locator in state.locators where locator.address.segment == segment {
                if copied > 0, copied + locator.address.length > maxBytes { return copied }
                let entries = try entries(at: locator, of: group)
                addEntries(
                    entries[...],
                    after: locator.previousTerm,
                    to: found,
                    from: .zero,
                    kind: .relocated
                )
                copied += locator.address.length
            }
        }
        return copied
    }
}
