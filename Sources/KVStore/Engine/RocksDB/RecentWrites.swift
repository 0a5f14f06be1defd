/// A table of writes that RocksDB does not have yet: the latest operation on each key, found by its hash or by its order.
///
///     memory     operations as ``WriteBatch`` has them, in the order in which they came
///     index      where the latest operation on a key begins, by the key's hash
///     order      the same in the order of keys, without those that came last
///     deletions  ranges that were deleted
///
/// One thread adds. Others may read what is there already, but not while something is added.
final class RecentWrites: @unchecked Sendable {
    private let memory: RowMemory
    /// How many bytes of the memory are taken.
    private var end = 0
    private var index: RowIndex
    private var deletions: [RangeDeletion] = []

    /// Readers that need an order complete it, one at a time. Whoever adds is alone anyway.
    private let ordering = ReadWriteLock()
    private var order = RowOrder()
    /// Operations that are not in order yet, as they came.
    private var unordered: [RowIndex.Entry] = []
    /// Where those of them begin on whose keys there are later ones.
    private var replaced: [UInt32] = []

    /// Every reader looks through all deletions.
    private static let mostDeletions = 256
    /// So many are put in order together, while the processor's cache still has their keys.
    private static let mostUnordered = 1_024

    /// What is known of a key.
    enum Found<Value> {
        /// Nothing: older writes tell.
        case nothing
        case removed
        case value(Value)
    }

    /// Makes a table for so many bytes of encoded batches.
    ///
    /// - Parameters:
    ///   - index: An empty one.
    ///   - pages: What it shares its memory with; nil if it is alone.
    init(bytes: Int, index: RowIndex = RowIndex(keys: 0), from pages: RowPages? = nil) {
        precondition(bytes <= OrderedRow.mostTableBytes, "the place of a row fits in 31 bits")
        precondition(index.keyCount == 0, "a table begins with an empty index")
        self.index = index
        memory = RowMemory(bytes: bytes, from: pages ?? RowPages(tableBytes: bytes))
    }

    var isEmpty: Bool { end == 0 }

    /// How many keys there are.
    var keyCount: Int { index.keyCount }

    /// All rows, in one state: they stay what they are while more are added.
    var rows: RecentRows { ordering.withExclusive { orderedRows() } }

    func hasRoom(for batch: WriteBatch) -> Bool {
        end + batch.sizeBytes <= memory.all.count && (!batch.deletesRanges || deletions.count < Self.mostDeletions)
    }

    /// Adds the operations of a batch for which there is room.
    func add(_ batch: WriteBatch) {
        precondition(hasRoom(for: batch), "a batch is added to a table that has room for it")
        let start = end
        end = memory.append(batch.bytes, at: end)
        let earlier = unordered.count
        Self.read(memory.all, start..<end, into: &unordered, &deletions)
        if let first = unordered.first {
            index.note(unordered[earlier...], in: memory.all, addingTo: &replaced, from: first.begin)
        }
        if unordered.count >= Self.mostUnordered { putInOrder() }
    }

    /// Gives up the index of a table in which nobody looks for keys any more. Rows that somebody reads stay.
    func takeIndex() -> RowIndex {
        let taken = index
        index = RowIndex(keys: 0)
        return taken
    }

    /// Gives the system what has no rows yet, while nothing is added.
    func releaseUnused() { memory.release(behind: end) }

    /// Appends the operations that lie in a part of the memory.
    private static func read(
        _ bytes: UnsafeRawBufferPointer,
        _ part: Range<Int>,
        into operations: inout [RowIndex.Entry],
        _ deletions: inout [RangeDeletion]
    ) {
        let secret = KeyHash.secret
        var offset = part.lowerBound
        while offset < part.upperBound {
            let row = RecentRow(at: offset, in: bytes)
            if bytes[offset] == WriteBatch.Tag.deleteRange {
                let range = KeyRange(Array(bytes[row.key]), row.value.map { Array(bytes[$0]) } ?? [])
                deletions.append(RangeDeletion(begin: UInt32(offset), range: range))
            } else {
                let hash = RowIndex.hash(of: UnsafeRawBufferPointer(rebasing: bytes[row.key]), with: secret)
                operations.append(RowIndex.Entry(hash: hash, place: UInt32(offset + 1)))
            }
            offset = row.end
        }
    }

    /// Starts to load what a look-up reads first.
    func prefetch(_ hash: UInt32) { index.prefetch(hash) }

    /// Looks for a key, of which the caller has the hash. The value is there as long as the table.
    func find(_ key: UnsafeRawBufferPointer, _ hash: UInt32) -> Found<UnsafeRawBufferPointer> {
        rowFound(at: index.latest(on: key, hash, in: memory.all), key, deletions, in: memory.all)
    }

    // MARK: Order

    /// The caller holds `ordering`.
    private func orderedRows() -> RecentRows {
        putInOrder()
        return RecentRows(memory: memory, runs: order.runs, deletions: deletions, prefix: order.prefix)
    }

    /// The caller holds `ordering`, or is the one who adds.
    private func putInOrder() {
        if unordered.isEmpty { return }
        replaced.sort()
        Self.remove(replaced, from: &unordered)
        order.add(unordered, in: memory.all)
        unordered.removeAll(keepingCapacity: true)
        replaced.removeAll(keepingCapacity: true)
    }

    /// Removes the operations that begin at certain places. Both are in the order of their places.
    private static func remove(_ begins: [UInt32], from operations: inout [RowIndex.Entry]) {
        var next = 0
        operations.removeAll { operation in
            guard next < begins.count, begins[next] == operation.begin else { return false }
            next += 1
            return true
        }
        precondition(next == begins.count, "an operation that lost its place was not in order yet")
    }
}

extension RecentWrites.Found<UnsafeRawBufferPointer> {
    /// Calls with the value, if there is one.
    func map<R>(_ body: (Span<UInt8>) -> R) -> RecentWrites.Found<R> {
        switch self {
        case .nothing: .nothing
        case .removed: .removed
        case .value(let value): .value(value.withMemoryRebound(to: UInt8.self) { body($0.span) })
        }
    }
}

/// What a table knows of a key, from the latest operation on it, if there is one, and from the ranges that were deleted.
private func rowFound(
    at begin: UInt32?,
    _ key: UnsafeRawBufferPointer,
    _ deletions: [RangeDeletion],
    in bytes: UnsafeRawBufferPointer
) -> RecentWrites.Found<UnsafeRawBufferPointer> {
    if deletions.removal(of: key, writtenAt: begin) != nil { return .removed }
    guard let begin else { return .nothing }
    guard let value = RecentRow(at: Int(begin), in: bytes).value else { return .removed }
    return .value(UnsafeRawBufferPointer(rebasing: bytes[value]))
}

/// The rows of a table as they were at one moment.
struct RecentRows: Sendable {
    let memory: RowMemory
    /// As ``RowOrder`` has them.
    let runs: [[OrderedRow]]
    let deletions: [RangeDeletion]
    /// See ``KeyMark``.
    let prefix: UInt64

    /// A key as the runs are searched for it.
    func marked(_ key: UnsafeRawBufferPointer) -> MarkedKey {
        MarkedKey(bytes: key, mark: KeyMark(key, behind: prefix))
    }

    /// Looks for a key. The value is there as long as the memory.
    func find(_ key: UnsafeRawBufferPointer) -> RecentWrites.Found<UnsafeRawBufferPointer> {
        let marked = marked(key)
        let bytes = memory.all
        for run in runs.reversed() {
            let place = run.first(atOrAfter: marked, in: bytes)
            if place < run.count, run[place].order(to: marked, in: bytes) == 0 {
                return rowFound(at: run[place].begin, key, deletions, in: bytes)
            }
        }
        return rowFound(at: nil, key, deletions, in: bytes)
    }
}
