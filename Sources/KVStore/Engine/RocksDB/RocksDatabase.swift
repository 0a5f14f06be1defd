import CRocksDB
import Glibc

/// Owns one open RocksDB.
///
/// Invariant: `pointer` is open from the end of `init` to `deinit`, and snapshots, iterators and sorted files of it
/// hold this object, so that none outlives it; RocksDB allows nothing else. The handles are made once and never
/// changed, which is what lets threads share them. RocksDB gets whole files only, and its write buffers stay empty: so all
/// that can be read is durable.
final class RocksDatabase: @unchecked Sendable {
    let pointer: OpaquePointer
    private let options: RocksHandle
    private let wholeFileOptions: RocksHandle
    let reads: RocksHandle
    private let writes: RocksHandle
    private let compactions: Pacer
    /// RocksDB uses it until it is closed.
    private let compactionFilter: RocksHandle
    let directory: String

    /// Where sorted files are built: in the database's file system, so that ingesting links them.
    var sortedFiles: String { "\(directory)/sorted-files" }

    init(_ settings: RocksOptions, compactions: Pacer) throws(EngineError) {
        try settings.validate()
        options = settings.makeHandle(.partitioned)
        wholeFileOptions = settings.makeHandle(.whole)
        self.compactions = compactions
        compactionFilter = compactions.makeCompactionFilter()
        rocksdb_options_set_compaction_filter(options.pointer, compactionFilter.pointer)
        directory = settings.directory
        reads = RocksHandle(rocksdb_readoptions_create(), destroy: rocksdb_readoptions_destroy)
        writes = RocksHandle(rocksdb_writeoptions_create(), destroy: rocksdb_writeoptions_destroy)
        rocksdb_writeoptions_disable_WAL(writes.pointer, 1)

        try Directory.create(settings.directory)
        pointer = try Self.open(options, settings.directory)
        // Only now is the directory ours alone: what lies here was built by a process that is gone.
        try Directory.create(sortedFiles)
        try Directory.removeFiles(in: sortedFiles)
        try beginHistory()
    }

    deinit { rocksdb_close(pointer) }

    /// Opens RocksDB on a thread that gives way to others, as those do then that RocksDB starts for compactions.
    private static func open(_ options: borrowing RocksHandle, _ path: String) throws(EngineError) -> OpaquePointer {
        nonisolated(unsafe) let handle = options.pointer
        nonisolated(unsafe) var opened: Result<OpaquePointer?, EngineError> = .success(nil)
        NamedThread("engine-open") {
            NamedThread.giveWay()
            opened = Result { () throws(EngineError) in try rocks { rocksdb_open(handle, path, $0) } }
        }.join()
        guard let pointer = try opened.get() else {
            preconditionFailure("RocksDB has opened nothing and reported nothing")
        }
        return pointer
    }

    /// Compactions drop what a snapshot sees that was made before the first write of all; ingestions do not count. So a new
    /// database begins with a write, which changes nothing.
    private func beginHistory() throws(EngineError) {
        guard rocksdb_get_latest_sequence_number(pointer) == 0 else { return }
        try rocks { rocksdb_delete(pointer, writes.pointer, "", 0, $0) }
        let flushes = RocksHandle(rocksdb_flushoptions_create(), destroy: rocksdb_flushoptions_destroy)
        rocksdb_flushoptions_set_wait(flushes.pointer, 1)
        try rocks { rocksdb_flush(pointer, flushes.pointer, $0) }
    }

    /// The options for writing a file. They are valid as long as this object.
    func options(for layout: RocksOptions.FileLayout) -> OpaquePointer {
        switch layout {
        case .whole: wholeFileOptions.pointer
        case .partitioned: options.pointer
        }
    }

    /// A thread that does not say otherwise counts each comparison, for nobody.
    static func countNothing() { rocksdb_set_perf_level(Int32(rocksdb_disable)) }

    func withValue<R>(
        of key: [UInt8],
        reads: OpaquePointer,
        _ body: (Span<UInt8>) -> R
    ) throws(EngineError) -> R? {
        Self.countNothing()
        let found = try rocks { error in
            key.withCharacters { rocksdb_get_pinned(pointer, reads, $0, $1, error) }
        }
        guard let found else { return nil }
        defer { rocksdb_pinnableslice_destroy(found) }
        var count = 0
        let start = rocksdb_pinnableslice_value(found, &count)
        return withRocksBytes(start, count, body)
    }

    /// Waits while RocksDB is behind with compactions, and throws what keeps it from them. It takes any number of files
    /// without that, but it makes writers wait; so a write of nothing is tried.
    func awaitCompactions() throws(EngineError) {
        compactions.isUrgent = areCompactionsBehind
        let nothing = RocksHandle(rocksdb_writebatch_create(), destroy: rocksdb_writebatch_destroy)
        try rocks { rocksdb_write(pointer, writes.pointer, nothing.pointer, $0) }
    }

    /// True well before RocksDB would make writers wait, and if it does not tell.
    private var areCompactionsBehind: Bool {
        guard let files = number("rocksdb.num-files-at-level0"),
            let bytes = number("rocksdb.estimate-pending-compaction-bytes")
        else { return true }
        return files >= RocksOptions.urgentFiles || bytes >= RocksOptions.urgentCompactionBytes
    }

    private func number(_ property: String) -> Int? {
        guard let text = rocksdb_property_value(pointer, property) else { return nil }
        defer { rocksdb_free(text) }
        return Int(String(cString: text))
    }

    /// Links a finished table file into the database; the file's own name goes. At return the file is synced, and named in
    /// the synced manifest.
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

    func checkpoint(into directory: String) throws(EngineError) {
        guard !Directory.exists(directory) else { throw .exists(directory) }
        guard let created = try rocks({ rocksdb_checkpoint_object_create(pointer, $0) }) else {
            preconditionFailure("RocksDB has made no checkpoint object and reported nothing")
        }
        let checkpoint = RocksHandle(created, destroy: rocksdb_checkpoint_object_destroy)
        // The size of RocksDB's own log up to which it is copied instead of flushed: it is off, so never.
        let flushAlways: UInt64 = 0
        try rocks { rocksdb_checkpoint_create(checkpoint.pointer, directory, flushAlways, $0) }
        try Directory.sync(Directory.parent(of: directory))
    }
}
