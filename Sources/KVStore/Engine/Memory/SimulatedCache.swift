/// The rows that a ``MemoryEngine`` pretends to read without its disk. It is empty at each start.
///
/// Safety: confined to the simulation's single thread.
package final class SimulatedCache: @unchecked Sendable {
    var isCacheOnly = false
    /// Set while the simulation runs work off the loop.
    package var isOnWorker = false
    package private(set) var misses = 0
    package private(set) var loopDiskReads = 0
    /// Its order has no effect.
    private var rows: Set<[UInt8]> = []
    private let evicts: () -> Bool

    /// - Parameter evicts: Decides whether a row was evicted just before a cache-only read of it.
    package init(evicts: @escaping () -> Bool) { self.evicts = evicts }

    func evict(_ range: KeyRange) { rows = rows.filter { !range.contains($0) } }

    func insert(_ batch: WriteBatch) {
        for operation in batch.operations {
            switch operation {
            case .put(let key, _), .delete(let key): rows.insert(key)
            case .deleteRange: break
            }
        }
    }

    func read(_ row: [UInt8]) throws(EngineError) {
        guard isCacheOnly else {
            if rows.insert(row).inserted, !isOnWorker { loopDiskReads += 1 }
            return
        }
        if evicts() { rows.remove(row) }
        if rows.contains(row) { return }
        misses += 1
        throw .notCached
    }
}

/// An iterator that reads each row on which it lands through a ``SimulatedCache``.
final class ColdIterator: EngineIterator {
    private let base: any EngineIterator
    private let cache: SimulatedCache
    private var hasFailed = false

    init(_ base: any EngineIterator, _ cache: SimulatedCache) {
        self.base = base
        self.cache = cache
    }

    func seekToFirst() throws(EngineError) -> Bool { try land(base.seekToFirst()) }
    func seekToLast() throws(EngineError) -> Bool { try land(base.seekToLast()) }
    func seek(atOrAfter key: [UInt8]) throws(EngineError) -> Bool { try land(base.seek(atOrAfter: key)) }
    func seek(atOrBefore key: [UInt8]) throws(EngineError) -> Bool { try land(base.seek(atOrBefore: key)) }
    func next() throws(EngineError) -> Bool { try land(base.next()) }
    func previous() throws(EngineError) -> Bool { try land(base.previous()) }
    func withKey<R>(_ body: (Span<UInt8>) -> R) -> R { usable.withKey(body) }
    func withValue<R>(_ body: (Span<UInt8>) -> R) -> R { usable.withValue(body) }

    private var usable: any EngineIterator {
        precondition(!hasFailed, "an iterator must not be used after a miss")
        return base
    }

    private func land(_ hasRow: Bool) throws(EngineError) -> Bool {
        do {
            // Finding the end of a range may take a read as well.
            try cache.read(hasRow ? usable.key : [])
        } catch {
            hasFailed = true
            throw error
        }
        return hasRow
    }
}
