/// All unflushed writes: the active memtable, and the sealed ones waiting to be flushed.
///
///     add ──▶ active memtable ──▶ sealed memtables, newest first ──▶ removed once ingested by RocksDB
///
/// Readers consult the memtables in this order, then RocksDB. A memtable is removed only after it is ingested, so
/// readers never miss a write or see an older value in between. The lock guards the memtables and is held only briefly.
final class MemtableList: @unchecked Sendable {
    private let lock = ReadWriteLock()
    private let tableBytes: Int
    private let pages: ArenaPool
    /// Mutated only by the writer.
    private var active: Memtable
    private var sealed: [Memtable] = []
    /// An emptied index kept for the next memtable, which avoids the cost of the kernel zeroing new pages.
    private var spareIndex: RowIndex?

    /// - Parameter firstPercent: The capacity of the first memtable, as a percentage of `tableBytes`.
    init(tableBytes: Int, firstPercent: Int = 100) {
        self.tableBytes = tableBytes
        pages = ArenaPool(tableBytes: tableBytes)
        active = Memtable(bytes: tableBytes * firstPercent / 100, from: pages)
    }

    // MARK: Writer (one at a time)

    func hasCapacity(for batch: WriteBatch) -> Bool { active.hasCapacity(for: batch) }

    /// Adds a batch, which must fit.
    func add(_ batch: WriteBatch) { lock.withExclusive { active.add(batch) } }

    /// Starts a new memtable with capacity for at least `bytes`. Returns the previous one, or nil if it is empty.
    func seal(reserving bytes: Int = 0) -> Memtable? {
        let full = active
        if full.isEmpty, bytes == 0 { return nil }
        let next = Memtable(bytes: max(tableBytes, bytes), index: index(for: full.keyCount), from: pages)
        lock.withExclusive {
            if !full.isEmpty { sealed.insert(full, at: 0) }
            active = next
        }
        return full.isEmpty ? nil : full
    }

    /// - Parameter keys: The expected number of keys.
    private func index(for keys: Int) -> RowIndex {
        let spare = lock.withExclusive {
            defer { spareIndex = nil }
            return spareIndex
        }
        if let spare, spare.isMade(for: keys) { return spare }
        return RowIndex(keys: keys)
    }

    // MARK: Flush thread

    /// Removes the oldest memtable, which RocksDB has ingested.
    func removeLast() {
        // Free its memory outside the lock.
        let table = lock.withExclusive { sealed.removeLast() }
        var index = table.takeIndex()
        index.removeAll()
        lock.withExclusive { spareIndex = index }
    }

    /// Returns unused memory to the operating system.
    func trim() {
        pages.trim()
        lock.withExclusive {
            active.releaseUnused()
            spareIndex = nil
        }
    }

    // MARK: Readers

    var activePercent: Int { lock.withShared { active.usedPercent } }

    func find<R>(_ key: [UInt8], _ body: (Span<UInt8>) -> R) -> Memtable.Found<R> {
        key.withUnsafeBytes { key in
            let hash = RowIndex.hash(of: key)
            return lock.withShared {
                for table in sealed { table.prefetch(hash) }
                var found = active.find(key, hash)
                for table in sealed {
                    guard case .nothing = found else { break }
                    found = table.find(key, hash)
                }
                return found.map(body)
            }
        }
    }

    /// Calls `body` with a snapshot of each non-empty memtable, newest first. Anything that RocksDB ingests during the
    /// call is also in these snapshots.
    func withRows<R>(_ body: ([MemtableSnapshot]) -> R) -> R {
        lock.withShared {
            var all = active.isEmpty ? [] : [active.rows]
            for table in sealed { all.append(table.rows) }
            return body(all)
        }
    }
}
