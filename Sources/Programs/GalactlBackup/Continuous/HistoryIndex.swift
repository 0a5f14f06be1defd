/// What a history can restore, derived from the names of its files.
///
///     full ●─────┬─────┬─────●─────┬        ●─────┬─────┬
///          └──── one window ───────┘  gap   └─ another ─┘
///
/// Each checkpoint names its predecessor. An interrupted continuous backup may leave two with the same one; both are
/// valid.
package struct HistoryIndex: Sendable {
    /// A full backup, and the checkpoints to apply to it in order.
    package struct Plan: Equatable, Sendable {
        package let full: UInt64
        let checkpoints: [Checkpoint]
        /// The clock time of the result.
        package let milliseconds: UInt64

        package var timestamp: UInt64 { checkpoints.last?.through ?? full }
        package var checkpointCount: Int { checkpoints.count }
    }

    /// The files that are used or discarded together.
    enum Piece: Hashable {
        case full(UInt64)
        case checkpoint(Checkpoint)
    }

    /// The timestamps of the complete full backups, ascending.
    package let fulls: [UInt64]
    /// The latest timestamp of which the history has data, restorable or not; zero if there is none.
    package let end: UInt64
    /// Ascending.
    private let checkpoints: [Checkpoint]
    /// The clock time of each timestamp that a name mentions, restorable or not.
    private var times: [UInt64: UInt64] = [:]
    /// The restorable checkpoints, by timestamp.
    private var links: [UInt64: Checkpoint] = [:]
    /// For each restorable timestamp, the first one of its window.
    private var starts: [UInt64: UInt64] = [:]

    init(fulls: [UInt64], checkpoints: [Checkpoint]) {
        self.fulls = fulls.sorted()
        self.checkpoints = checkpoints.sorted { $0.through < $1.through }
        end = (fulls + checkpoints.map(\.through)).max() ?? 0
        for full in fulls { starts[full] = full }
        for checkpoint in self.checkpoints {
            let clock = checkpoint.clockMilliseconds
            times[checkpoint.through] = clock ?? BackupTime.milliseconds(of: checkpoint.through)
            // Without its own file, the predecessor's time is only known to be no later.
            if checkpoint.after > 0, times[checkpoint.after] == nil {
                times[checkpoint.after] = clock ?? BackupTime.milliseconds(of: checkpoint.after)
            }
            guard let start = starts[checkpoint.after] else { continue }
            links[checkpoint.through] = checkpoint
            starts[checkpoint.through] = start
        }
        for full in fulls where times[full] == nil { times[full] = BackupTime.milliseconds(of: full) }
    }

    func removing(_ pieces: Set<Piece>) -> HistoryIndex {
        var index = HistoryIndex(
            fulls: fulls.filter { !pieces.contains(.full($0)) },
            checkpoints: checkpoints.filter { !pieces.contains(.checkpoint($0)) }
        )
        index.times = times
        return index
    }

    var checkpointCount: Int { checkpoints.count }

    /// Whether a restorable checkpoint follows one that follows a timestamp.
    func hasTwoCheckpoints(after timestamp: UInt64) -> Bool {
        links.values.contains { links[$0.after]?.after == timestamp }
    }

    /// The latest restorable timestamp.
    package var latest: UInt64? { starts.keys.max() }

    /// The periods without a gap, ascending.
    package var windows: [ClosedRange<UInt64>] {
        var ends: [UInt64: UInt64] = [:]
        for (timestamp, start) in starts { ends[start] = max(ends[start] ?? 0, timestamp) }
        return ends.map { $0.key...$0.value }.sorted { $0.lowerBound < $1.lowerBound }
    }

    /// Returns the clock time of a timestamp, or its cluster time if the history has none.
    package func milliseconds(of timestamp: UInt64) -> UInt64 {
        times[timestamp] ?? BackupTime.milliseconds(of: timestamp)
    }

    package func text(of timestamp: UInt64) -> String { BackupTime.text(milliseconds: milliseconds(of: timestamp)) }

    /// Returns the last timestamp that was stored at or before a time, restorable or not.
    package func stored(by time: BackupTime?) -> UInt64? {
        guard let time else { return times.keys.max() }
        guard let limit = time.milliseconds else { return times.keys.filter { $0 <= time.timestamp }.max() }
        // A clock may have been wrong for a while. This is the earliest cut that the most checkpoints agree with.
        var best = (timestamp: UInt64?.none, agreeing: 0)
        var agreeing = 0
        for (timestamp, clock) in times.sorted(by: { $0.key < $1.key }) {
            agreeing += clock <= limit ? 1 : -1
            if agreeing > best.agreeing { best = (timestamp, agreeing) }
        }
        return best.timestamp
    }

    package func covers(_ time: BackupTime) -> Bool {
        windows.contains { window in
            guard let clock = time.milliseconds else { return window.contains(time.timestamp) }
            return milliseconds(of: window.lowerBound) <= clock && clock <= milliseconds(of: window.upperBound)
        }
    }

    /// Returns the way to the last restorable timestamp at or before another.
    package func plan(at time: UInt64) -> Plan? {
        guard let last = starts.keys.filter({ $0 <= time }).max() else { return nil }
        var timestamp = last
        var checkpoints = [Checkpoint]()
        let complete = Set(fulls)
        while !complete.contains(timestamp), let checkpoint = links[timestamp] {
            checkpoints.append(checkpoint)
            timestamp = checkpoint.after
        }
        return Plan(full: timestamp, checkpoints: checkpoints.reversed(), milliseconds: milliseconds(of: last))
    }
}
