import CRocksChecks
import CRocksDB
import Glibc

/// Owns an open RocksDB instance.
///
/// Invariant: `pointer` is open from the end of `init` until `deinit`. Snapshots, iterators and sorted files retain
/// this object, because RocksDB forbids them to outlive the database. The handles are immutable, so threads can share
/// them. RocksDB receives only ingested files and its own write buffers stay empty, so everything readable is durable.
final class RocksDatabase: @unchecked Sendable {
    let pointer: OpaquePointer
    private let options: RocksHandle
    private let wholeFileOptions: RocksHandle
    let reads: RocksHandle
    private let writes: RocksHandle
    private let compactions: Pacer
    /// Must outlive the open database.
    private let compactionFilter: RocksHandle
    private let stops: StoppedCompactions
    let directory: String

    /// The directory for building sorted files. It is on the database's file system so that ingestion can hard-link
    /// them.
    var sortedFiles: String { "\(directory)/sorted-files" }

    init(
        _ settings: RocksOptions,
        compactions: Pacer,
        onStop: @escaping StoppedCompactions.Observer = {}
    ) throws(EngineError) {
        try settings.validate()
        options = settings.makeHandle(.partitioned)
        wholeFileOptions = settings.makeHandle(.whole)
        self.compactions = compactions
        compactionFilter = compactions.makeCompactionFilter()
        rocksdb_options_set_compaction_filter(options.pointer, compactionFilter.pointer)
        stops = StoppedCompactions(onStop: onStop)
        directory = settings.directory
        reads = RocksHandle(rocksdb_readoptions_create(), destroy: rocksdb_readoptions_destroy)
        writes = RocksHandle(rocksdb_writeoptions_create(), destroy: rocksdb_writeoptions_destroy)
        rocksdb_writeoptions_disable_WAL(writes.pointer, 1)

        try Directory.create(settings.directory)
        rocksdb_options_set_create_if_missing(options.pointer, try RocksFiles(settings).haveDatabase() ? 0 : 1)
        gala_options_reserve_disk_space(options.pointer, UInt64(settings.reservedDiskBytes))
        pointer = try Self.open(options, settings.directory)
        // The directory is locked only now. Any files here were left by a previous process.
        try Directory.create(sortedFiles)
        try Directory.removeFiles(in: sortedFiles)
        try beginHistory()
    }

    deinit { rocksdb_close(pointer) }

    /// Opens RocksDB on a low-priority thread, so that its compaction threads inherit that priority.
    private static func open(_ options: borrowing RocksHandle, _ path: String) throws(EngineError) -> OpaquePointer {
        nonisolated(unsafe) let handle = options.pointer
        nonisolated(unsafe) var opened: Result<OpaquePointer?, EngineError> = .success(nil)
        NamedThread("engine-open") {
            NamedThread.lowerPriority()
            opened = Result { () throws(EngineError) in try rocks { rocksdb_open(handle, path, $0) } }
        }.join()
        guard let pointer = try opened.get() else {
            preconditionFailure("RocksDB returned neither a database nor an error")
        }
        return pointer
    }

    /// Starts a new database with a no-op write. Compactions drop data visible to a snapshot that was taken before the
    /// very first write, and ingestions do not count as writes.
    private func beginHistory() throws(EngineError) {
        guard rocksdb_get_latest_sequence_number(pointer) == 0 else { return }
        try rocks { rocksdb_delete(pointer, writes.pointer, "", 0, $0) }
        let flushes = RocksHandle(rocksdb_flushoptions_create(), destroy: rocksdb_flushoptions_destroy)
        rocksdb_flushoptions_set_wait(flushes.pointer, 1)
        try rocks { rocksdb_flush(pointer, flushes.pointer, $0) }
    }

    /// Returns the options for writing a file. They are valid for the lifetime of this object.
    func options(for layout: RocksOptions.FileLayout) -> OpaquePointer {
        switch layout {
        case .whole: wholeFileOptions.pointer
        case .partitioned: options.pointer
        }
    }

    /// Disables RocksDB's per-thread performance counters, which by default count every comparison and are never read.
    static func disablePerfCounters() { rocksdb_set_perf_level(Int32(rocksdb_disable)) }

    func withValue<R>(
        of key: [UInt8],
        reads: OpaquePointer,
        _ body: (Span<UInt8>) -> R
    ) throws(EngineError) -> R? {
        Self.disablePerfCounters()
        var message: UnsafeMutablePointer<CChar>?
        let found = key.withCharacters { rocksdb_get_pinned(pointer, reads, $0, $1, &message) }
        defer {
            if let found { rocksdb_pinnableslice_destroy(found) }
            if let message { rocksdb_free(message) }
        }
        if gala_take_cache_miss() { throw .notCached }
        if let message { throw EngineError(rocksDB: String(cString: message)) }
        guard let found else { return nil }
        var count = 0
        let start = rocksdb_pinnableslice_value(found, &count)
        return withRocksBytes(start, count, body)
    }

    /// Returns whether compactions are too far behind for further files, and throws any background error. RocksDB stalls
    /// writes but never ingestions, so this tries an empty write.
    func isStalled() throws(EngineError) -> Bool {
        let nothing = RocksHandle(rocksdb_writebatch_create(), destroy: rocksdb_writebatch_destroy)
        let options = RocksHandle(rocksdb_writeoptions_create(), destroy: rocksdb_writeoptions_destroy)
        rocksdb_writeoptions_disable_WAL(options.pointer, 1)
        rocksdb_writeoptions_set_no_slowdown(options.pointer, 1)
        do {
            try rocks { rocksdb_write(pointer, options.pointer, nothing.pointer, $0) }
            return false
        } catch {
            guard error == .refused("Result incomplete: Write stall") else { throw error }
            return true
        }
    }

    /// Whether a compaction runs or is about to. One that was stopped for lack of space may wait for the next flush.
    var hasCompactions: Bool {
        number("rocksdb.compaction-pending") ?? 0 > 0 || number("rocksdb.num-running-compactions") ?? 0 > 0
    }

    /// The size of the tables that are on the disk, but not in the database. A compaction counts as running until it has
    /// deleted its input.
    var borrowedBytes: Int {
        guard number("rocksdb.num-running-compactions") ?? 0 > 0,
            let onDisk = try? Directory.bytes(ofFilesEndingIn: ".sst", in: directory),
            let inUse = number("rocksdb.total-sst-files-size")
        else { return 0 }
        return max(0, onDisk - inUse)
    }

    /// How often a compaction has been stopped for lack of space. RocksDB counts those among its background errors, and
    /// reports the others to the next flush.
    var stoppedCompactions: Int { number("rocksdb.background-errors") ?? 0 }

    private func reportStops() { stops.note(stoppedCompactions) }

    /// Returns the backlog, and suspends the pacing of compactions while it is urgent. It takes RocksDB's main lock,
    /// which is held during some syncs.
    func checkCompactions() -> CompactionBacklog {
        reportStops()
        let backlog = CompactionBacklog(
            levelZeroFiles: number("rocksdb.num-files-at-level0") ?? RocksOptions.urgentFiles,
            bytes: number("rocksdb.estimate-pending-compaction-bytes") ?? 0
        )
        compactions.isUrgent = backlog.isUrgent
        return backlog
    }

    private func number(_ property: String) -> Int? {
        guard let text = rocksdb_property_value(pointer, property) else { return nil }
        defer { rocksdb_free(text) }
        return Int(String(cString: text))
    }

    /// Moves a finished SST file into the database. On return the file is synced and recorded in RocksDB's synced
    /// manifest.
    func ingest(path: String) throws(EngineError) {
        let ingestion = RocksHandle(
            rocksdb_ingestexternalfileoptions_create(),
            destroy: rocksdb_ingestexternalfileoptions_destroy
        )
        rocksdb_ingestexternalfileoptions_set_move_files(ingestion.pointer, 1)
        try rocks { error in
            path.withCString { path in
                var paths: [UnsafePointer<CChar>?] = [path]
                rocksdb_ingest_external_file(pointer, &paths, paths.count, ingestion.pointer, error)
            }
        }
    }

    func fileBytes(in range: KeyRange) throws(EngineError) -> Int {
        var size: UInt64 = 0
        try rocks { error in
            range.lower.withCharacters { lower, lowerCount in
                range.upper.withCharacters { upper, upperCount in
                    rocksdb_approximate_sizes(pointer, 1, [lower], [lowerCount], [upper], [upperCount], &size, error)
                }
            }
        }
        return Int(clamping: size)
    }

    /// Merges a range's files down to the last level, which drops deleted and replaced rows. Blocks until that is done
    /// or has failed; a failure that matters is reported by the next flush.
    ///
    /// - Returns: False if the disk lacks the space.
    @discardableResult
    func compact(_ range: KeyRange) -> Bool {
        defer { reportStops() }
        return range.lower.withCharacters { lower, lowerCount in
            range.upper.withCharacters { gala_compact_range(pointer, lower, lowerCount, $0, $1) }
        }
    }

    func checkpoint(into directory: String) throws(EngineError) {
        guard !Directory.exists(directory) else { throw .exists(directory) }
        guard let created = try rocks({ rocksdb_checkpoint_object_create(pointer, $0) }) else {
            preconditionFailure("RocksDB returned neither a checkpoint object nor an error")
        }
        let checkpoint = RocksHandle(created, destroy: rocksdb_checkpoint_object_destroy)
        // The WAL size below which RocksDB copies its WAL instead of flushing. The WAL is disabled, so always flush.
        let flushAlways: UInt64 = 0
        try rocks { rocksdb_checkpoint_create(checkpoint.pointer, directory, flushAlways, $0) }
        try Directory.sync(Directory.parent(of: directory))
    }
}
