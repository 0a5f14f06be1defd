/// The changes in `(after, through]`. Its last file is written last, and its name has all of these numbers.
struct Checkpoint: Hashable {
    let through: UInt64
    let after: UInt64
    /// The number of files.
    let parts: Int

    var name: String { "\(through.padded(to: 20))-\(after.padded(to: 20))-\(parts).log" }

    var fileNames: [String] { (1..<parts).map { Self.name(ofPart: $0, through: through) } + [name] }

    static func name(ofPart number: Int, through: UInt64) -> String { "\(through.padded(to: 20))-\(number).part" }
}

extension Checkpoint {
    private static let partsLimit = 1_000_000

    init?(name: String) {
        let numbers = name.dropLast(".log".count).split(separator: "-").compactMap { UInt64($0) }
        guard numbers.count == 3, numbers[1] < numbers[0], 1...UInt64(Self.partsLimit) ~= numbers[2] else { return nil }
        self.init(through: numbers[0], after: numbers[1], parts: Int(numbers[2]))
        guard self.name == name else { return nil }
    }
}

/// What a history can restore, derived from the names of its files.
///
///     full ●─────┬─────┬─────●─────┬        ●─────┬─────┬
///          └──── one window ───────┘  gap   └─ another ─┘
///
/// Each checkpoint names its predecessor. An interrupted follower may leave two with the same one; both are valid.
package struct HistoryIndex {
    /// A full backup, and the checkpoints to apply to it in order.
    package struct Plan: Equatable {
        let full: UInt64
        let checkpoints: [Checkpoint]

        package var timestamp: UInt64 { checkpoints.last?.through ?? full }
    }

    /// The timestamps of the complete full backups, ascending.
    package let fulls: [UInt64]
    /// The latest timestamp of which the history has data, restorable or not; zero if there is none.
    package let end: UInt64
    /// The restorable checkpoints, by timestamp.
    private var links: [UInt64: Checkpoint] = [:]
    /// For each restorable timestamp, the first one of its window.
    private var starts: [UInt64: UInt64] = [:]

    init(fulls: [UInt64], checkpoints: [Checkpoint]) {
        self.fulls = fulls.sorted()
        end = (fulls + checkpoints.map(\.through)).max() ?? 0
        for full in fulls { starts[full] = full }
        for checkpoint in checkpoints.sorted(by: { $0.through < $1.through }) {
            guard let start = starts[checkpoint.after] else { continue }
            links[checkpoint.through] = checkpoint
            starts[checkpoint.through] = start
        }
    }

    /// The latest restorable timestamp.
    package var latest: UInt64? { starts.keys.max() }

    /// The periods without a gap, ascending.
    package var windows: [ClosedRange<UInt64>] {
        var ends: [UInt64: UInt64] = [:]
        for (timestamp, start) in starts { ends[start] = max(ends[start] ?? 0, timestamp) }
        return ends.map { $0.key...$0.value }.sorted { $0.lowerBound < $1.lowerBound }
    }

    /// Returns the way to the last restorable timestamp at or before a time.
    package func plan(at time: UInt64) -> Plan? {
        guard var timestamp = starts.keys.filter({ $0 <= time }).max() else { return nil }
        var checkpoints: [Checkpoint] = []
        let complete = Set(fulls)
        while !complete.contains(timestamp), let checkpoint = links[timestamp] {
            checkpoints.append(checkpoint)
            timestamp = checkpoint.after
        }
        return Plan(full: timestamp, checkpoints: checkpoints.reversed())
    }
}
