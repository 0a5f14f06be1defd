/// An in-memory table of unflushed writes: the latest operation on each key, accessible by hash or in key order.
///
///     memory     operations in ``WriteBatch`` encoding, in arrival order
///     index      hash of a key ──▶ offset of its latest operation
///     order      those offsets sorted by key, except for the most recent
///     deletions  range tombstones
///
/// There is a single writer. Other threads may read, but not during a write.
final class Memtable: @unchecked Sendable {
    private let memory: RowArena
    /// The number of bytes in use.
    private var end = 0
    private var index: RowIndex
    private var deletions: [RangeDeletion] = []

    /// Serializes readers that sort the pending operations. The writer already has exclusive access.
    private let ordering = ReadWriteLock()
    private var order = RowOrder()
    /// Operations not yet sorted, in arrival order.
    private var unordered: [RowIndex.Entry] = []
    /// The offsets of unsorted operations that a later one on the same key has superseded.
    private var replaced: [UInt32] = []

    /// Kept small because every reader scans all range deletions.
    private static let maxDeletions = 256
    /// The number of operations sorted at once, while their keys are still in the CPU cache.
    private static let maxUnordered = 1_024

    /// The result of a lookup.
    enum Found<Value> {
        /// The key is not in this memtable. Older data must be consulted.
        case nothing
        case removed
        case value(Value)
    }

    /// Creates a memtable with capacity for `bytes` of encoded batches.
    ///
    /// - Parameters:
    ///   - index: An empty index.
    ///   - pages: The pool to allocate from, or nil for a private one.
    init(bytes: Int, index: RowIndex = RowIndex(keys: 0), from pages: ArenaPool? = nil) {
        precondition(bytes <= OrderedRow.maxTableBytes, "row offsets must fit in 31 bits")
        precondition(index.keyCount == 0, "a new memtable needs an empty index")
        self.index = index
        memory = RowArena(bytes: bytes, from: pages ?? ArenaPool(tableBytes: bytes))
    }

    var isEmpty: Bool { end == 0 }

    /// How much of the space, or of the limit on range deletions, is used.
    var usedPercent: Int { max(100 * end / memory.all.count, 100 * deletions.count / Self.maxDeletions) }

    var keyCount: Int { index.keyCount }

    /// A snapshot of all rows, unaffected by later writes.
    var rows: MemtableSnapshot { ordering.withExclusive { orderedRows() } }

    func hasCapacity(for batch: WriteBatch) -> Bool {
        end + batch.sizeBytes <= memory.all.count && (!batch.deletesRanges || deletions.count < Self.maxDeletions)
    }

    /// Adds the operations of a batch, which must fit.
    func add(_ batch: WriteBatch) {
        precondition(hasCapacity(for: batch), "the batch must fit in the memtable")
        let start = end
        end = memory.append(batch.bytes, at: end)
        let earlier = unordered.count
        Self.read(memory.all, start..<end, into: &unordered, &deletions)
        if let first = unordered.first {
            index.insert(unordered[earlier...], in: memory.all, addingTo: &replaced, from: first.begin)
        }
        if unordered.count >= Self.maxUnordered { sortPending() }
    }

    /// Takes the index of a memtable that no longer serves lookups. Existing snapshots stay valid.
    func takeIndex() -> RowIndex {
        let taken = index
        index = RowIndex(keys: 0)
        return taken
    }

    /// Returns unused pages to the operating system. Must not run concurrently with a write.
    func releaseUnused() { memory.release(after: end) }

    /// Parses the operations in `part` and appends them to `operations` and `deletions`.
    private static func read(
        _ bytes: UnsafeRawBufferPointer,
        _ part: Range<Int>,
        into operations: inout [RowIndex.Entry],
        _ deletions: inout [RangeDeletion]
    ) {
        let secret = KeyHash.secret
        var offset = part.lowerBound
        while offset < part.upperBound {
            let row = MemtableRow(at: offset, in: bytes)
            if bytes[offset] == WriteBatch.Tag.deleteRange {
                let range = KeyRange(Array(bytes[row.key]), row.value.map { Array(bytes[$0]) } ?? [])
                deletions.append(RangeDeletion(begin: UInt32(offset), range: range))
            } else {
                let hash = RowIndex.hash(of: UnsafeRawBufferPointer(rebasing: bytes[row.key]), with: secret)
                operations.append(RowIndex.Entry(hash: hash, offsetPlusOne: UInt32(offset + 1)))
            }
            offset = row.end
        }
    }

    /// Prefetches the index slot for a lookup.
    func prefetch(_ hash: UInt32) { index.prefetch(hash) }

    /// Looks up a key with a precomputed hash. The value is valid for the lifetime of the memtable.
    func find(_ key: UnsafeRawBufferPointer, _ hash: UInt32) -> Found<UnsafeRawBufferPointer> {
        resolveLookup(at: index.latest(on: key, hash, in: memory.all), key, deletions, in: memory.all)
    }

    // MARK: Sorting

    /// The caller must hold `ordering`.
    private func orderedRows() -> MemtableSnapshot {
        sortPending()
        return MemtableSnapshot(memory: memory, runs: order.runs, deletions: deletions, prefix: order.prefix)
    }

    /// The caller must hold `ordering` or be the writer.
    private func sortPending() {
        if unordered.isEmpty { return }
        replaced.sort()
        Self.remove(replaced, from: &unordered)
        order.add(unordered, in: memory.all)
        unordered.removeAll(keepingCapacity: true)
        replaced.removeAll(keepingCapacity: true)
    }

    /// Removes the operations at the offsets `begins`. Both arrays must be sorted by offset.
    private static func remove(_ begins: [UInt32], from operations: inout [RowIndex.Entry]) {
        var next = 0
        operations.removeAll { operation in
            guard next < begins.count, begins[next] == operation.begin else { return false }
            next += 1
            return true
        }
        precondition(next == begins.count, "a superseded operation must be among the unsorted ones")
    }
}

extension Memtable.Found<UnsafeRawBufferPointer> {
    /// Transforms the value, if there is one.
    func map<R>(_ body: (Span<UInt8>) -> R) -> Memtable.Found<R> {
        switch self {
        case .nothing: .nothing
        case .removed: .removed
        case .value(let value): .value(value.withMemoryRebound(to: UInt8.self) { body($0.span) })
        }
    }
}

/// Resolves a lookup from the key's latest operation, if any, and the range deletions.
private func resolveLookup(
    at begin: UInt32?,
    _ key: UnsafeRawBufferPointer,
    _ deletions: [RangeDeletion],
    in bytes: UnsafeRawBufferPointer
) -> Memtable.Found<UnsafeRawBufferPointer> {
    if deletions.removal(of: key, writtenAt: begin) != nil { return .removed }
    guard let begin else { return .nothing }
    guard let value = MemtableRow(at: Int(begin), in: bytes).value else { return .removed }
    return .value(UnsafeRawBufferPointer(rebasing: bytes[value]))
}

/// An immutable view of a memtable's rows.
struct MemtableSnapshot: Sendable {
    let memory: RowArena
    /// See ``RowOrder``.
    let runs: [[OrderedRow]]
    let deletions: [RangeDeletion]
    /// See ``AbbreviatedKey``.
    let prefix: UInt64

    /// Prepares a key for searching the runs.
    func marked(_ key: UnsafeRawBufferPointer) -> SearchKey {
        SearchKey(bytes: key, mark: AbbreviatedKey(key, after: prefix))
    }

    /// Looks up a key. The value is valid for the lifetime of `memory`.
    func find(_ key: UnsafeRawBufferPointer) -> Memtable.Found<UnsafeRawBufferPointer> {
        let marked = marked(key)
        let bytes = memory.all
        for run in runs.reversed() {
            let position = run.first(atOrAfter: marked, in: bytes)
            if position < run.count, run[position].order(to: marked, in: bytes) == 0 {
                return resolveLookup(at: run[position].begin, key, deletions, in: bytes)
            }
        }
        return resolveLookup(at: nil, key, deletions, in: bytes)
    }
}
