import Raft

/// Records which rows of a key range a state machine writes or deletes.
final class ChangedRows {
    /// Engine keys.
    struct Rows {
        /// Sorted before use, for determinism.
        var keys: Set<[UInt8]> = []
        /// The parts of the timeline that garbage collection has removed.
        var trimmed: [KeyRange] = []
    }

    private let partition: PartitionKeys
    private let range: KeyRange
    private let ranges: [KeyRange]
    private var rows = Rows()

    init(in range: KeyRange, of partition: PartitionKeys) {
        self.partition = partition
        self.range = range
        ranges = partition.copiedRows(in: range)
    }

    var count: Int { rows.keys.count }

    func note(_ batch: WriteBatch) {
        for operation in batch.operations {
            switch operation {
            case .put(let key, _), .delete(let key):
                guard ranges.contains(where: { $0.contains(key) }) else { continue }
                if !partition.isTimelineRow(key, outside: range) { rows.keys.insert(key) }
            // Otherwise, only plain values and released rows are deleted by range.
            case .deleteRange(let deleted):
                if partition.all(PartitionKeys.Space.timeline).contains(deleted.lower) { rows.trimmed.append(deleted) }
            }
        }
    }

    func take() -> Rows {
        defer { rows = Rows() }
        return rows
    }
}

extension PartitionKeys {
    /// The timelines also have rows of other keys. These are not copied, because a split does not freeze them.
    fileprivate func copiedRows(in range: KeyRange) -> [KeyRange] { rows(in: range) + [timelines(overlapping: range)] }
}

/// One node's copy of a child's rows from the parent's prefix to the child's own. It is made while the parent still
/// serves the keys, so they pause only for the last round.
///
///     all rows, from a snapshot ──▶ the rows changed meanwhile, repeatedly ──▶ split ──▶ the last ones, and the state
///
/// Until the last round the child's applied state is at the origin, which marks its rows as unfinished.
///
/// The methods run on a worker, one at a time, and touch nothing but the engine.
final class ChildCopy {
    private let parent: PartitionKeys
    private let child: PartitionKeys
    private let range: KeyRange
    private let engine: any Engine
    private var iterators: [(iterator: any EngineIterator, hasRow: Bool)] = []
    private var file: (any SortedFile)?

    private static let batchBytes = 1 << 20

    /// Fixes the state that ``copyRows(maxBytes:)`` copies. Changes must be recorded from now on.
    init(of descriptor: PartitionDescriptor, from parent: PartitionKeys, in engine: any Engine) throws(EngineError) {
        self.parent = parent
        self.engine = engine
        child = PartitionKeys(descriptor.id)
        range = descriptor.range
        for range in parent.copiedRows(in: descriptor.range) {
            iterators.append((try engine.iterator(over: range, caching: .bypass), false))
        }
    }

    /// Copies about `maxBytes` to a file, and ingests the file and returns true if that completes it.
    func copyRows(maxBytes: Int) throws(EngineError) -> Bool {
        let file = if let file { file } else { try begin() }
        var bytes = 0
        while let (iterator, hasRow) = iterators.first {
            guard hasRow else {
                iterators.removeFirst()
                continue
            }
            guard bytes < maxBytes else { return false }
            let key = child.adopting(iterator.key)
            let value = iterator.value
            if !child.isTimelineRow(key, outside: range) { try file.put(key, value) }
            bytes += key.count + value.count
            iterators[0].hasRow = try iterator.next()
        }
        self.file = nil
        try file.finish()
        if let buffering { try buffering.ingestDisjoint(file) } else { try engine.ingest(file) }
        return true
    }

    private func begin() throws(EngineError) -> any SortedFile {
        for index in iterators.indices { iterators[index].hasRow = try iterators[index].iterator.seekToFirst() }
        let file = try engine.makeSortedFile()
        try file.delete(child.range)
        try file.put(child.state, AppliedState(initial: Configuration(voters: [])).encoded)
        self.file = file
        return file
    }

    /// Copies the given parent rows from `source` to the child, and deletes those that `source` lacks.
    func copy(_ changed: ChangedRows.Rows, from source: any EngineReader) throws(EngineError) {
        var batch = WriteBatch()
        for rows in changed.trimmed { batch.delete(KeyRange(child.adopting(rows.lower), child.adopting(rows.upper))) }
        for key in changed.keys.sorted(by: { KeyOrder.compare($0, $1) < 0 }) {
            if let value = try source.value(of: key) {
                batch.put(child.adopting(key), value)
            } else {
                batch.delete(child.adopting(key))
            }
            guard batch.sizeBytes >= Self.batchBytes else { continue }
            try write(batch)
            batch.removeAll()
        }
        try write(batch)
    }

    private var buffering: (any BufferingEngine)? { engine as? any BufferingEngine }

    /// Waits outside the write if the buffers are nearly full, because a blocked write would block the loop's too.
    private func write(_ batch: WriteBatch) throws(EngineError) {
        if let buffering, buffering.writeBacklog.buffers > .available { try engine.flush() }
        try engine.write(batch)
    }

    /// Writes the child's first state. It is durable on return, as it must be before the child's log refers to it.
    func finish(_ handover: Handover) throws(StateMachineError) {
        var batch = WriteBatch()
        batch.put(child.facts, try damaged { () throws(FieldError) in try handover.childFacts.encoded() })
        batch.put(child.state, handover.childState.encoded)
        try callEngine { () throws(EngineError) in
            try engine.write(batch)
            try engine.flush()
        }
    }
}
