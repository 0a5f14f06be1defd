/// The production engine: RocksDB with its WAL disabled, LZ4 compression, Bloom filters and a bounded cache.
///
/// Writes go to memtables outside RocksDB, which ingests each full one as a file. Its own write buffers stay empty.
///
///     write ──▶ active memtable ── full ──▶ sealed memtables ── flush thread ──▶ RocksDB files
///     read  ──▶ active memtable ──────────▶ sealed memtables ──────────────────▶ RocksDB
///
/// `lifetime` guards `database`: ``close()`` takes it exclusively and every other call shares it. `history` serializes
/// writes and ingestions. Readers do not take it.
///
/// RocksDB's write buffers are skip lists, in which each insertion of a scattered key misses the CPU caches. Sorting
/// each batch first does not remove that cost, and RocksDB's insertion hints
/// (`memtable_insert_with_hint_prefix_extractor`) fail an assertion in Debian's version. A write need not reach RocksDB
/// at once, because the Raft log makes it durable. Memtables are ingested in order, so a crash leaves a prefix of the
/// writes. During an ingestion, RocksDB holds its main lock while it syncs the file's sequence number, which can delay
/// new snapshots.
public final class RocksEngine: Engine, SkipLimitingReader, @unchecked Sendable {
    private let lifetime = ReadWriteLock()
    private let history = ReadWriteLock()
    private let memtables: MemtableList
    private let flushThread: FlushThread
    private let reclaimThread = ReclaimThread()
    private var database: RocksDatabase?
    /// Guarded by `history`.
    private var sortedFileCount = 0

    /// Opens or creates an engine.
    ///
    /// - Throws: ``EngineError/invalidOption(field:rule:)``, ``EngineError/locked(_:)`` if the directory is already
    ///   open, or a disk error.
    public convenience init(_ options: RocksOptions) throws(EngineError) {
        try self.init(options) { _ in }
    }

    /// - Parameter onStop: Called at most every ten minutes while compactions lack disk space.
    package static func open(
        _ options: RocksOptions,
        onStop: @escaping @Sendable () -> Void
    ) throws(EngineError) -> RocksEngine {
        try RocksEngine(options, onStop: onStop) { _ in }
    }

    /// - Parameters:
    ///   - flushes: Paces the flush thread.
    ///   - compactions: Paces RocksDB's compactions.
    ///   - watcher: Called on the flush thread.
    init(
        _ options: RocksOptions,
        flushes: Pacer = Pacer(),
        compactions: Pacer = Pacer(),
        onStop: @escaping StoppedCompactions.Observer = {},
        watcher: @escaping FlushThread.Watcher
    ) throws(EngineError) {
        let opened = try RocksDatabase(options, compactions: compactions, onStop: onStop)
        let tables = MemtableList(tableBytes: options.writeBufferBytes, firstPercent: options.firstBufferPercent)
        memtables = tables
        flushThread = FlushThread(tables, maxWaiting: options.writeBufferCount - 1, pacer: flushes, watcher: watcher)
        database = opened
        flushThread.start(opened)
    }

    deinit {
        flushThread.stop()
        if let database { reclaimThread.stop(database) }
    }

    /// Applies a batch. Blocks during another write or ingestion, and while all write buffers are full.
    public func write(_ batch: WriteBatch) throws(EngineError) {
        try batch.checkLimits()
        try withDatabase { _ throws(EngineError) in
            guard !batch.isEmpty else { return }
            try history.withExclusive { () throws(EngineError) in
                try flushThread.checkFailure()
                if !memtables.hasCapacity(for: batch) {
                    try flushThread.awaitCapacity()
                    seal(reserving: batch.sizeBytes)
                }
                memtables.add(batch)
            }
        }
    }

    package var writeBacklog: WriteBacklog { flushThread.writeBacklog }

    package var borrowedBytes: Int { (try? withDatabase { $0.borrowedBytes }) ?? 0 }

    /// RocksDB's estimate of the bytes that compactions have yet to rewrite. Never waits for the disk.
    package var compactionBacklogBytes: Int { flushThread.compactionBacklog.bytes }

    /// Seals the active memtable and queues it for flushing. The caller must hold `history`.
    private func seal(reserving bytes: Int = 0) {
        if let table = memtables.seal(reserving: bytes) { flushThread.add(table) }
    }

    private func flushAll() throws(EngineError) {
        history.withExclusive { seal() }
        try flushThread.flushAll()
    }

    /// Calls `body` with bytes in a memtable or the block cache, which stay pinned until `body` returns.
    public func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try withDatabase { database throws(EngineError) in
            switch memtables.find(key, body) {
            case .value(let result): result
            case .removed: nil
            case .nothing: try database.withValue(of: key, reads: database.reads.pointer, body)
            }
        }
    }

    /// Duplicates the default implementation so that callers of the protocol get specialized rather than generic code.
    public func value(of key: [UInt8], upTo bytes: Int) throws(EngineError) -> [UInt8]? {
        try withValue(of: key) { [UInt8](copying: $0.extracting(first: bytes)) }
    }

    /// Reads only the SST files, which are all that survives a crash.
    public func persistedValue(of key: [UInt8]) throws(EngineError) -> [UInt8]? {
        try withDatabase { database throws(EngineError) in
            try database.withValue(of: key, reads: database.reads.pointer) { [UInt8](copying: $0) }
        }
    }

    /// Returns an iterator that pins the files and memtables it reads.
    public func iterator(
        over range: KeyRange?,
        caching: CacheUse
    ) throws(EngineError) -> any EngineIterator {
        try iterator(over: range, caching: caching, maxSkipped: nil)
    }

    package func iterator(over range: KeyRange, maxSkipped: Int) throws(EngineError) -> any EngineIterator {
        try iterator(over: range, caching: .fill, maxSkipped: maxSkipped)
    }

    private func iterator(
        over range: KeyRange?,
        caching: CacheUse,
        maxSkipped: Int?
    ) throws(EngineError) -> any EngineIterator {
        try withDatabase { database throws(EngineError) in
            let (tables, base) = memtables.withRows { tables in
                (tables, RocksIterator(database, snapshot: nil, range: range, caching: caching, maxSkipped: maxSkipped))
            }
            return OverlaidIterator.overlaying(tables, over: base, in: range, maxSkipped: maxSkipped)
        }
    }

    /// Returns a snapshot. It pins no files, but compaction keeps every version visible to it, and the memtables that
    /// were unflushed stay in memory.
    public func snapshot() throws(EngineError) -> any EngineSnapshot {
        try withDatabase { database throws(EngineError) in
            memtables.withRows { tables in
                let base = RocksSnapshot(database)
                return tables.isEmpty ? base : OverlaidSnapshot(base, tables)
            }
        }
    }

    /// Flushes all memtables. Concurrent writes continue into the next one.
    public func flush() throws(EngineError) {
        try withDatabase { _ throws(EngineError) in try flushAll() }
    }

    /// Creates a file in a subdirectory of the engine's directory.
    public func makeSortedFile() throws(EngineError) -> any SortedFile {
        try withDatabase { database throws(EngineError) in
            let number = history.withExclusive {
                sortedFileCount += 1
                return sortedFileCount
            }
            return try RocksSortedFile(database, path: "\(database.sortedFiles)/\(number).sst", .partitioned)
        }
    }

    /// Ingests a file. It flushes twice and blocks writers only from the second flush on, which covers just the writes
    /// made during the first.
    public func ingest(_ file: any SortedFile) throws(EngineError) {
        try withDatabase { database throws(EngineError) in
            let path = Self.takePath(of: file, in: database)
            // The caller is the store loop, which installs a snapshot or destroys a replica.
            try flushThread.ignoringStalls { () throws(EngineError) in
                try flushAll()
                try history.withExclusive { () throws(EngineError) in
                    seal()
                    try flushThread.flushAll()
                    try database.ingest(path: path)
                }
            }
        }
    }

    package func ingestDisjoint(_ file: any SortedFile) throws(EngineError) {
        defer { withExtendedLifetime(file) {} }
        try withDatabase { database throws(EngineError) in
            let path = Self.takePath(of: file, in: database)
            try flushAll()
            try database.ingest(path: path)
        }
    }

    private static func takePath(of file: any SortedFile, in database: RocksDatabase) -> String {
        guard let file = file as? RocksSortedFile, file.database === database else {
            preconditionFailure("a sorted file of another engine was ingested")
        }
        return file.takePath()
    }

    /// Hard-links the SST files if the directory is on the same file system, and copies them otherwise.
    public func checkpoint(into directory: String) throws(EngineError) {
        try withDatabase { database throws(EngineError) in
            try flushAll()
            try database.checkpoint(into: directory)
        }
    }

    /// Estimates from the files' indexes.
    public func fileBytes(in range: KeyRange) throws(EngineError) -> Int {
        try withDatabase { database throws(EngineError) in try database.fileBytes(in: range) }
    }

    /// Returns the SST files that currently hold the data.
    package func tables() throws(EngineError) -> [RocksTable] {
        try withDatabase { database throws(EngineError) in database.tables }
    }

    /// Compacts the range in the background. RocksDB by itself compacts only as more data is written.
    public func reclaim(_ range: KeyRange) throws(EngineError) {
        try withDatabase { database throws(EngineError) in reclaimThread.add(range, database) }
    }

    /// Closes the engine after waiting for the calls, compactions and flush in progress.
    public func close() throws(EngineError) {
        try lifetime.withExclusive { () throws(EngineError) in
            guard database != nil else { throw .closed }
            flushThread.stop()
            if let database { reclaimThread.stop(database) }
            // No call is in progress, so any other reference is a snapshot, an iterator or a sorted file.
            guard isKnownUniquelyReferenced(&database) else {
                if let database { flushThread.start(database) }
                throw .inUse
            }
            database = nil
        }
    }

    private func withDatabase<R>(
        _ body: (RocksDatabase) throws(EngineError) -> R
    ) throws(EngineError) -> R {
        try lifetime.withShared { () throws(EngineError) -> R in
            guard let database else { throw .closed }
            return try body(database)
        }
    }
}

extension RocksEngine: BufferingEngine {}
