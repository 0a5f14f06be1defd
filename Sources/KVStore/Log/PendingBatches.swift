import Raft

/// Records that were appended but are not yet durable, grouped into size-limited batches.
struct PendingBatches {
    private var batches: [PendingBatch] = []
    /// The number of batches started so far.
    private var begun: UInt64 = 0
    private var unit = Unit.none

    /// The state of a run of records that must stay in one batch.
    private enum Unit {
        case none
        /// No record has been added yet. Together they take at most `bytes`.
        case announced(bytes: Int)
        /// The first record is in the last batch.
        case begun
    }

    var first: PendingBatch? { batches.first }

    /// Adds the record that `encode` writes.
    mutating func add(
        to group: LogGroup,
        from: LogIndex,
        upTo bytes: Int,
        limits: LogOptions,
        encode: (inout [UInt8]) -> StoredRecord
    ) {
        switch unit {
        case .none: ensureCapacity(for: bytes, group, limits)
        case .announced(let all):
            ensureCapacity(for: max(all, bytes), group, limits)
            unit = .begun
        case .begun: break
        }
        batches[batches.count - 1].add(group, from: from, encode)
    }

    /// Keeps all records added until `endUnit` in one batch.
    mutating func beginUnit(upTo bytes: Int) { unit = .announced(bytes: bytes) }

    mutating func endUnit() { unit = .none }

    private mutating func ensureCapacity(for bytes: Int, _ group: LogGroup, _ limits: LogOptions) {
        if !batches.isEmpty, batches[batches.count - 1].hasCapacity(for: bytes, group, limits) { return }
        begun += 1
        batches.append(PendingBatch(number: begun, bytes: bytes))
    }

    /// Removes the first batch, which has become durable.
    mutating func removeFirst() { batches.removeFirst() }
}

/// Records that are written and synced together.
struct PendingBatch {
    /// Unique within this log instance.
    private let number: UInt64
    private(set) var bytes: [UInt8] = []
    private(set) var records: [Record] = []
    /// The affected groups, in order of first appearance.
    private(set) var changes: [Change] = []

    struct Record {
        let group: LogGroup
        let content: StoredRecord
        let offset: Int
        let length: Int
    }

    struct Change {
        let group: LogGroup
        /// The lowest index written, or zero if none.
        var from: LogIndex
    }

    /// Creates an empty batch with capacity for `count` bytes of records.
    init(number: UInt64, bytes count: Int) {
        self.number = number
        bytes.reserveCapacity(count)
    }

    func hasCapacity(for count: Int, _ group: LogGroup, _ limits: LogOptions) -> Bool {
        guard bytes.count + count <= limits.batchBytes else { return false }
        return group.pendingSlot.batch == number || changes.count < limits.batchGroups
    }

    mutating func add(_ group: LogGroup, from index: LogIndex, _ encode: (inout [UInt8]) -> StoredRecord) {
        let offset = bytes.count
        let record = encode(&bytes)
        records.append(Record(group: group, content: record, offset: offset, length: bytes.count - offset))
        guard group.pendingSlot.batch == number else {
            group.pendingSlot = (number, changes.count)
            changes.append(Change(group: group, from: index))
            return
        }
        let known = changes[group.pendingSlot.change].from
        if index > .zero { changes[group.pendingSlot.change].from = known == .zero ? index : min(known, index) }
    }
}

/// A group's state including pending records, in enough detail to validate the next record.
struct PendingGroup {
    let id: PartitionID
    var lifecycle: ReplicaLifecycle?
    private(set) var base: LogPosition
    private(set) var last: LogPosition
    /// The terms of the entries appended by this process. Earlier terms are in the durable state.
    private(set) var runs: [TermRun] = []

    init(_ state: GroupState?, id: PartitionID) {
        self.id = id
        lifecycle = state?.summary.lifecycle
        base = state?.summary.base ?? .origin
        last = state?.summary.last ?? .origin
    }

    /// Returns the term of the entry or base at `index`.
    func term(at index: LogIndex, durable: @autoclosure () -> GroupState?) -> Term? {
        // Fast path: most appends extend the end.
        if index == last.index { return last.term }
        if index == base.index { return base.term }
        guard index > base.index, index < last.index else { return nil }
        return runs.last { $0.first <= index }?.term ?? durable()?.term(at: index)
    }

    mutating func append(_ entries: some BidirectionalCollection<Entry>) {
        guard let first = entries.first, let final = entries.last else { return }
        while let run = runs.last, run.first >= first.index { runs.removeLast() }
        last = final.position
        // Terms never decrease.
        if runs.last?.term == final.term { return }
        for entry in entries where runs.last?.term != entry.term {
            runs.append(TermRun(first: entry.index, term: entry.term))
        }
    }

    mutating func compact(through position: LogPosition) {
        base = position
        while runs.count > 1, runs[1].first <= position.index.next { runs.removeFirst() }
    }

    /// Resets to an empty log that starts after `position`.
    mutating func reset(_ lifecycle: ReplicaLifecycle, to position: LogPosition) {
        self.lifecycle = lifecycle
        base = position
        last = position
        runs = []
    }
}
