/// All writes that RocksDB does not have yet: a table that takes them, and full ones that wait to become files.
///
///     add ──▶ newest table ──▶ sealed tables, the newest first ──▶ removed when RocksDB has them
///
/// Readers ask the tables in this order, and then RocksDB. A table is removed only after RocksDB has it, so they miss nothing,
/// and never see something older in between. The lock is held for moments; it guards the tables.
final class RecentTables: @unchecked Sendable {
    private let lock = ReadWriteLock()
    private let tableBytes: Int
    private let pages: RowPages
    /// Changed by the one who writes.
    private var newest: RecentWrites
    private var sealed: [RecentWrites] = []
    /// The index of an earlier table, empty, for the next one: the system clears new memory before it gives it.
    private var spareIndex: RowIndex?

    /// - Parameter firstPercent: How full the first table gets.
    init(tableBytes: Int, firstPercent: Int = 100) {
        self.tableBytes = tableBytes
        pages = RowPages(tableBytes: tableBytes)
        newest = RecentWrites(bytes: tableBytes * firstPercent / 100, from: pages)
    }

    // MARK: For the one who writes, one at a time

    func hasRoom(for batch: WriteBatch) -> Bool { newest.hasRoom(for: batch) }

    /// Adds a batch for which there is room.
    func add(_ batch: WriteBatch) { lock.withExclusive { newest.add(batch) } }

    /// Begins a new table, with room for a batch of so many bytes, and returns the one before; nil where that has nothing.
    func seal(roomFor bytes: Int = 0) -> RecentWrites? {
        let full = newest
        if full.isEmpty, bytes == 0 { return nil }
        let next = RecentWrites(bytes: max(tableBytes, bytes), index: index(for: full.keyCount), from: pages)
        lock.withExclusive {
            if !full.isEmpty { sealed.insert(full, at: 0) }
            newest = next
        }
        return full.isEmpty ? nil : full
    }

    /// - Parameter keys: About how many keys will come.
    private func index(for keys: Int) -> RowIndex {
        let spare = lock.withExclusive {
            defer { spareIndex = nil }
            return spareIndex
        }
        if let spare, spare.isMade(for: keys) { return spare }
        return RowIndex(keys: keys)
    }

    // MARK: For the one who makes files of them

    /// Removes the oldest table, which RocksDB has now.
    func removeLast() {
        // It lets go of its memory here, not under the lock.
        let table = lock.withExclusive { sealed.removeLast() }
        var index = table.takeIndex()
        index.removeAll()
        lock.withExclusive { spareIndex = index }
    }

    /// Gives the system memory that waits for rows.
    func rest() {
        pages.rest()
        lock.withExclusive {
            newest.releaseUnused()
            spareIndex = nil
        }
    }

    // MARK: For readers

    /// Looks for a key.
    func find<R>(_ key: [UInt8], _ body: (Span<UInt8>) -> R) -> RecentWrites.Found<R> {
        key.withUnsafeBytes { key in
            let hash = RowIndex.hash(of: key)
            return lock.withShared {
                for table in sealed { table.prefetch(hash) }
                var found = newest.find(key, hash)
                for table in sealed {
                    guard case .nothing = found else { break }
                    found = table.find(key, hash)
                }
                return found.map(body)
            }
        }
    }

    /// Calls with the rows of all tables that have some, the newest first. RocksDB gets none meanwhile that these do not have.
    func withRows<R>(_ body: ([RecentRows]) -> R) -> R {
        lock.withShared {
            var all = newest.isEmpty ? [] : [newest.rows]
            for table in sealed { all.append(table.rows) }
            return body(all)
        }
    }
}
