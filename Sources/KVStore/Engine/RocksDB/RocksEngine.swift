/// The engine of a real node: RocksDB, with its own log off, LZ4, Bloom filters and a bounded cache.
///
/// Writes are collected in tables in memory. RocksDB gets each full table as a file; its own write buffers stay empty.
///
///     write ──▶ newest table ── full ──▶ sealed tables ── another thread ──▶ files of RocksDB
///     read  ──▶ newest table ──────────▶ sealed tables ────────────────────▶ RocksDB
///
/// `lifetime` guards `database`: everybody shares it, except ``close()``. `history` makes writes and ingestions one
/// history: whoever writes holds it. Readers do not need it.
public final class RocksEngine: Engine, @unchecked Sendable {
    private let lifetime = ReadWriteLock()
    private let history = ReadWriteLock()
    private let recent: RecentTables
    private let flushThread: FlushThread
    private var database: RocksDatabase?
    /// Guarded by `history`.
    private var sortedFileCount = 0

    /// Opens, or creates, an engine.
    ///
    /// - Throws: ``EngineError/invalidOption(field:rule:)``, ``EngineError/locked(_:)`` if the directory is open
    ///   already, or what the disk gives rise to.
    public convenience init(_ options: RocksOptions) throws(EngineError) {
        try self.init(options) { _ in }
    }

    /// - Parameters:
    ///   - flushes: Paces the thread that makes files of tables.
    ///   - compactions: Paces RocksDB's compactions.
    ///   - watcher: Is called by the thread that makes files of tables.
    init(
        _ options: RocksOptions,
        flushes: Pacer = Pacer(),
        compactions: Pacer = Pacer(),
        watcher: @escaping FlushThread.Watcher
    ) throws(EngineError) {
        let opened = try RocksDatabase(options, compactions: compactions)
        let tables = RecentTables(tableBytes: options.writeBufferBytes, firstPercent: options.firstBufferPercent)
        recent = tables
        flushThread = FlushThread(tables, mostWaiting: options.writeBufferCount - 1, pacer: flushes, watcher: watcher)
        database = opened
        flushThread.start(opened)
    }

    deinit { flushThread.stop() }

    /// Beyond the promise: waits for its turn behind another write or an ingestion, and while all write buffers are full.
    public func write(_ batch: WriteBatch) throws(EngineError) {
        try batch.checkLimits()
        try withDatabase { _ throws(EngineError) in
            guard !batch.isEmpty else { return }
            try history.withExclusive { () throws(EngineError) in
                try flushThread.checkFailure()
                if !recent.hasRoom(for: batch) {
                    try flushThread.awaitRoom()
                    seal(roomFor: batch.sizeBytes)
                }
                recent.add(batch)
            }
        }
    }

    /// Has what was written so far become a file. The caller holds `history`.
    private func seal(roomFor bytes: Int = 0) {
        if let table = recent.seal(roomFor: bytes) { flushThread.add(table) }
    }

    private func flushAll() throws(EngineError) {
        history.withExclusive { seal() }
        try flushThread.flushAll()
    }

    /// Beyond the promise: the bytes are those of the block cache, pinned until `body` returns.
    public func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try withDatabase { database throws(EngineError) in
            switch recent.find(key, body) {
            case .value(let result): result
            case .removed: nil
            case .nothing: try database.withValue(of: key, reads: database.reads.pointer, body)
            }
        }
    }

    /// Beyond the promise: whoever knows only the protocol gets code that is made for bytes, which generic code is not.
    public func value(of key: [UInt8], upTo bytes: Int) throws(EngineError) -> [UInt8]? {
        try withValue(of: key) { [UInt8](copying: $0.extracting(first: bytes)) }
    }

    /// Reads table files only, which is all that a crash leaves.
    public func persistedValue(of key: [UInt8]) throws(EngineError) -> [UInt8]? {
        try withDatabase { database throws(EngineError) in
            try database.withValue(of: key, reads: database.reads.pointer) { [UInt8](copying: $0) }
        }
    }

    /// Beyond the promise: it keeps the files and the tables that it reads from being removed.
    public func iterator(
        over range: KeyRange?,
        caching: CacheUse
    ) throws(EngineError) -> any EngineIterator {
        try withDatabase { database throws(EngineError) in
            let (tables, base) = recent.withRows { tables in
                (tables, RocksIterator(database, snapshot: nil, range: range, caching: caching))
            }
            return OverlaidIterator.laid(tables, over: base, in: range)
        }
    }

    /// Beyond the promise: no file is held, but compaction keeps every version that the snapshot may see, and tables that were
    /// not yet files stay in memory.
    public func snapshot() throws(EngineError) -> any EngineSnapshot {
        try withDatabase { database throws(EngineError) in
            recent.withRows { tables in
                let base = RocksSnapshot(database)
                return tables.isEmpty ? base : OverlaidSnapshot(base, tables)
            }
        }
    }

    /// Beyond the promise: writers go on meanwhile, into the next table.
    public func flush() throws(EngineError) {
        try withDatabase { _ throws(EngineError) in try flushAll() }
    }

    /// The file is built in a directory inside the engine's own.
    public func makeSortedFile() throws(EngineError) -> any SortedFile {
        try withDatabase { database throws(EngineError) in
            let number = history.withExclusive {
                sortedFileCount += 1
                return sortedFileCount
            }
            return try RocksSortedFile(database, path: "\(database.sortedFiles)/\(number).sst", .partitioned)
        }
    }

    /// Beyond the promise: other writers wait only for the flush of what was written during the first flush.
    public func ingest(_ file: any SortedFile) throws(EngineError) {
        try withDatabase { database throws(EngineError) in
            guard let file = file as? RocksSortedFile, file.database === database else {
                preconditionFailure("a sorted file of another engine was ingested")
            }
            let path = file.takePath()
            try flushAll()
            try history.withExclusive { () throws(EngineError) in
                seal()
                try flushThread.flushAll()
                try database.ingest(path: path)
            }
        }
    }

    /// Table files are linked if the directory lies in the same file system, and copied if not.
    public func checkpoint(into directory: String) throws(EngineError) {
        try withDatabase { database throws(EngineError) in
            try flushAll()
            try database.checkpoint(into: directory)
        }
    }

    /// Beyond the promise: waits for calls and compactions that are under way, and for the table that is becoming a file.
    public func close() throws(EngineError) {
        try lifetime.withExclusive { () throws(EngineError) in
            guard database != nil else { throw .closed }
            flushThread.stop()
            // No call is under way, so whoever else holds the database is a snapshot, an iterator or a sorted file.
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
