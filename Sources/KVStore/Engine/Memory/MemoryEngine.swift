/// A deterministic in-memory engine for simulation, with the same guarantees as the real one.
///
/// The caller alone decides which writes a crash loses. The engine never flushes automatically. Instead, the simulation
/// calls ``flush(through:)`` with a write number of its choice. No clock or randomness is involved.
///
///     history      1   2   3   4   5   6
///                      ▲               ▲
///     durable, on the disk             │
///             unflushed: the versions after 3, 4, 5 and 6; the last one is `current`
///
/// Versions share structure, so keeping the unflushed ones costs a few hundred bytes per operation.
public final class MemoryEngine: Engine, @unchecked Sendable {
    private struct Version {
        let number: UInt64
        let state: SortedTree
    }

    private let lock = ReadWriteLock()
    /// Nil once the engine is closed or has crashed.
    private var lease: MemoryLease?
    private var current: SortedTree
    private var unflushed: [Version] = []
    private var lastNumber: UInt64 = 0
    private var backlog = WriteBacklog()
    /// Nil if all rows count as cached. Only for an engine on the simulation's single thread.
    package var cache: SimulatedCache?

    /// Opens an engine on a directory's durable state, creating the directory if necessary.
    ///
    /// - Throws: ``EngineError/locked(_:)`` if the directory is already open.
    public init(_ disk: MemoryDisk, directory: String) throws(EngineError) {
        let (number, state) = try disk.open(directory)
        lease = MemoryLease(disk, directory, number: number)
        current = state
    }

    /// The number of the last write or ingestion. Numbering restarts at 1 each time an engine is opened.
    public var writeNumber: UInt64 { lock.withShared { lastNumber } }

    /// The number of the last durable write or ingestion.
    public var durableWriteNumber: UInt64 {
        lock.withShared { unflushed.first.map { $0.number - 1 } ?? lastNumber }
    }

    /// Makes exactly the writes up to and including `number` durable, as a real engine does when a write buffer fills
    /// up.
    ///
    /// - Precondition: `number` is at most ``writeNumber``.
    public func flush(through number: UInt64) throws(EngineError) {
        try withLease { lease in
            precondition(number <= lastNumber, "a write that has not happened was flushed")
            flush(through: number, lease)
        }
    }

    /// Simulates a process crash, losing all unflushed writes. The directory can be reopened immediately. The caller
    /// must not use this engine's snapshots or iterators afterwards.
    public func crash() {
        lock.withExclusive {
            lease?.end()
            discardState()
        }
    }

    /// Applies a batch. It stays volatile until the caller flushes.
    public func write(_ batch: WriteBatch) throws(EngineError) {
        try batch.checkLimits()
        try withLease { _ in
            guard !batch.isEmpty else { return }
            current.apply(batch)
            cache?.insert(batch)
            appendVersion()
        }
    }

    public func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try cache?.read(key)
        return try read { state, _ in state.value(of: key) }.map { body($0.span) }
    }

    public func persistedValue(of key: [UInt8]) throws(EngineError) -> [UInt8]? {
        try read { _, lease in lease.disk.state(of: lease.directory).value(of: key) }
    }

    /// Returns an iterator over the latest version without copying it. `caching` is ignored.
    public func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        let iterator = try read { state, lease in MemoryIterator(state, range: range, lease) }
        return cache.map { ColdIterator(iterator, $0) } ?? iterator
    }

    public func snapshot() throws(EngineError) -> any EngineSnapshot {
        try read { state, lease in MemorySnapshot(state, lease, cache) }
    }

    public func flush() throws(EngineError) {
        try withLease { lease in flush(through: lastNumber, lease) }
    }

    /// Creates a file that is held entirely in memory and is lost with the engine.
    public func makeSortedFile() throws(EngineError) -> any SortedFile {
        try read { _, lease in MemorySortedFile(lease) }
    }

    /// Applies the file and flushes in one atomic step.
    public func ingest(_ file: any SortedFile) throws(EngineError) {
        try withLease { lease in
            guard let file = file as? MemorySortedFile, file.lease === lease else {
                preconditionFailure("a sorted file of another engine was ingested")
            }
            let content = file.takeContent()
            for range in content.deletions { current.delete(range) }
            for (key, value) in content.entries { current.put(key, value) }
            appendVersion()
            flush(through: lastNumber, lease)
        }
    }

    /// Directories are just names on a ``MemoryDisk``, so the parent need not exist.
    public func checkpoint(into directory: String) throws(EngineError) {
        try withLease { lease throws(EngineError) in
            try lease.disk.create(directory, with: current)
            flush(through: lastNumber, lease)
        }
    }

    /// Closes the engine. Unflushed writes are lost, as in a crash.
    public func close() throws(EngineError) {
        try lock.withExclusive { () throws(EngineError) in
            guard lease != nil else { throw .closed }
            guard isKnownUniquelyReferenced(&lease) else { throw .inUse }
            discardState()
        }
    }

    private func appendVersion() {
        lastNumber += 1
        unflushed.append(Version(number: lastNumber, state: current))
    }

    private func flush(through number: UInt64, _ lease: MemoryLease) {
        let flushed = unflushed.prefix { $0.number <= number }
        guard let last = flushed.last else { return }
        lease.disk.replaceState(of: lease.directory, by: last.state)
        unflushed.removeFirst(flushed.count)
    }

    private func discardState() {
        lease = nil
        current = SortedTree()
        unflushed = []
    }

    private func read<R>(_ body: (SortedTree, MemoryLease) -> R) throws(EngineError) -> R {
        try lock.withShared { () throws(EngineError) -> R in
            guard let lease else { throw .closed }
            return body(current, lease)
        }
    }

    private func withLease<R>(_ body: (MemoryLease) throws(EngineError) -> R) throws(EngineError) -> R {
        try lock.withExclusive { () throws(EngineError) -> R in
            guard let lease else { throw .closed }
            return try body(lease)
        }
    }
}

extension MemoryEngine: BufferingEngine {
    /// Set by the simulation. Writes never block.
    package var writeBacklog: WriteBacklog {
        get { lock.withShared { backlog } }
        set { lock.withExclusive { backlog = newValue } }
    }

    package var borrowedBytes: Int { 0 }

    package func ingestDisjoint(_ file: any SortedFile) throws(EngineError) { try ingest(file) }
}

extension MemoryEngine: CachingEngine {
    package func setCacheOnly(_ isCacheOnly: Bool) -> Bool {
        defer { cache?.isCacheOnly = isCacheOnly }
        return cache?.isCacheOnly ?? false
    }
}
