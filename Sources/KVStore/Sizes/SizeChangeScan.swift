/// A leader's response to a request with ``ChangesRequest/sizeBoundaries``.
struct SizeChangePage: Hashable, Sendable {
    let difference: TableSizes
    /// The response covers all writes up to this timestamp.
    let through: Timestamp
}

/// Adds up what the writes between two timestamps have done to the sizes of a namespace's rows. It can run on another
/// thread.
///
/// The ``ChangeJournal`` has the sizes, so usually no row is read. Otherwise the ``Timeline`` names a page of written
/// keys, and each is read at both timestamps.
struct SizeChangeScan {
    private enum Source {
        case journal(ChangeJournal.Excerpt)
        case timeline(ChangeScan)
    }

    private static let maxTimelineWrites = 250

    private let request: ChangesRequest
    private let source: Source
    private let reader: PartitionReader
    private var difference: TableSizes

    /// Returns nil if the writes can no longer be listed without reading the whole range.
    init?(_ request: ChangesRequest, of machine: StateMachine) throws(StateMachineError) {
        let range = request.range
        let after = request.after
        let facts = machine.facts
        if let excerpt = machine.recentWrites(in: range, after: after) {
            source = .journal(excerpt)
        } else if Timeline.namespace(of: range) != nil, let start = facts.timeline.completeAfter,
            after >= max(start, facts.safePoint)
        {
            source = .timeline(try machine.scanChanges(in: range, after: after, maxWrites: Self.maxTimelineWrites))
        } else {
            return nil
        }
        let snapshot = try callEngine { () throws(EngineError) in try machine.engine.snapshot() }
        self.request = request
        reader = PartitionReader(machine.keys, of: snapshot)
        difference = TableSizes(boundaries: request.sizeBoundaries ?? [])
    }

    mutating func run() throws -> SizeChangePage {
        switch source {
        case .journal(let excerpt):
            let counters = countRecords(of: excerpt)
            return try read(counters, through: request.through)
        case .timeline(var scan):
            let list = try scan.run().part(after: request.after, through: request.through)
            return try read(list.writes.map(\.key), through: list.through)
        }
    }

    /// Returns the key of each write that cannot be counted from its record.
    private mutating func countRecords(of excerpt: ChangeJournal.Excerpt) -> [[UInt8]] {
        let request = request
        let reordered = reorderedCounters(in: excerpt)
        var uncounted: [[UInt8]] = []
        excerpt.forEachRecord(in: request.range) { record in
            guard request.after < record.timestamp, record.timestamp <= request.through else { return }
            if !reordered.isEmpty, reordered.contains(Array(record.key)) {
                uncounted.append(Array(record.key))
            } else {
                difference.count(record.sizeChange, of: record.key)
            }
        }
        return uncounted
    }

    /// Returns the counters with an addition up to either timestamp that was applied after one above it. No record has
    /// their version at that timestamp.
    private func reorderedCounters(in excerpt: ChangeJournal.Excerpt) -> Set<[UInt8]> {
        var counters: Set<[UInt8]> = []
        excerpt.forEachRecord(in: request.range) { record in
            guard let newer = record.sizeChange.old?.version, newer > record.timestamp else { return }
            let span = record.timestamp..<newer
            if span.contains(request.after) || span.contains(request.through) { counters.insert(Array(record.key)) }
        }
        return counters
    }

    private mutating func read(_ written: [[UInt8]], through: Timestamp) throws -> SizeChangePage {
        let counts = Dictionary(written.map { ($0, 1) }, uniquingKeysWith: +)
        for (key, writes) in counts.sorted(by: { KeyOrder.compare($0.key, $1.key) < 0 }) {
            let old = try reader.entry(of: key, at: request.after, valueBytes: 0)
            let new = try reader.entry(of: key, at: through, valueBytes: 0)
            difference.count(writes: writes, of: key, from: old, to: new)
        }
        return SizeChangePage(difference: difference, through: through)
    }
}
