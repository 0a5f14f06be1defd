import Glibc
public import KVStore
import Logging

/// A node's files, in a directory that only the node's user can access:
///
///     ‹directory›/log/       the write-ahead log
///     ‹directory›/engine/    RocksDB
///
/// Missing directories are created and made durable before use: losing the log in a crash would break Raft's
/// guarantees.
public final class DirectoryStorage: NodeStorage, Sendable {
    private let directory: String
    private let options: RocksOptions
    private let counters: NodeCounters
    private let logger: Logger?

    /// - Parameters:
    ///   - directory: The data directory. Its parent must exist.
    ///   - engine: Engine options, whose directory is overridden.
    public convenience init(directory: String, engine options: RocksOptions? = nil) {
        self.init(directory: directory, engine: options, counters: NodeCounters())
    }

    init(directory: String, engine options: RocksOptions?, counters: NodeCounters, logger: Logger? = nil) {
        var engine = options ?? RocksOptions(directory: "")
        engine.directory = "\(directory)/engine"
        self.directory = directory
        self.options = engine
        self.counters = counters
        self.logger = logger
    }

    /// Opens `log/`, creating it if necessary.
    public func logDirectory() throws(DiskError) -> any DiskDirectory {
        try create(directory)
        try create("\(directory)/log")
        return MeteredDirectory(try PosixDirectory(path: "\(directory)/log"), counters)
    }

    /// Opens `engine/`, creating it if necessary.
    public func openEngine() throws(EngineError) -> any Engine {
        do throws(DiskError) {
            try create(directory)
            try create(options.directory)
        } catch {
            if case .noSpace(let operation) = error { throw .noSpace(operation) }
            throw .inputOutput("\(error)")
        }
        let engine = try RocksEngine.open(options) { [logger] in
            logger?.warning("a compaction waits for disk space: see `galactl doctor`")
        }
        return MeteredEngine(engine, counters)
    }

    /// Reads keys from the files in `engine/`.
    public func peekEngine(at keys: [[UInt8]]) throws(EngineError) -> [[UInt8]?]? {
        try RocksFiles(options).values(of: keys)
    }

    /// Durably creates a directory if it is missing. The parent is synced either way, because a process may have
    /// created the directory and crashed before syncing.
    private func create(_ path: String) throws(DiskError) {
        if mkdir(path, 0o700) != 0, errno != EEXIST {
            let code = errno
            if code == ENOSPC || code == EDQUOT { throw .noSpace(operation: "create \(path)") }
            throw .device(operation: "create \(path)", code: code)
        }
        try PosixDirectory(path: "\(path)/..").synchronize()
    }
}
