package import KVStore

/// Wraps an engine to count writes and lookups. Reads through snapshots are not counted.
final class MeteredEngine: CachingEngine, SkipLimitingReader {
    let base: any Engine
    private let cachingBase: (any CachingEngine)?
    private let counters: NodeCounters
    private let buffering: (any BufferingEngine)?

    init(_ base: any Engine, _ counters: NodeCounters) {
        self.base = base
        cachingBase = base as? any CachingEngine
        self.counters = counters
        buffering = base as? any BufferingEngine
    }

    func write(_ batch: WriteBatch) throws(EngineError) {
        try base.write(batch)
        counters.rowsWritten.add(batch.count)
    }

    func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        let found = try base.withValue(of: key, body)
        let isFound = if case .none = found { false } else { true }
        countLookUp(isFound: isFound)
        return found
    }

    func value(of key: [UInt8], upTo bytes: Int) throws(EngineError) -> [UInt8]? {
        let found = try base.value(of: key, upTo: bytes)
        countLookUp(isFound: found != nil)
        return found
    }

    private func countLookUp(isFound: Bool) {
        counters.rowsLookedUp.add(1)
        if !isFound { counters.rowsMissed.add(1) }
    }

    func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        counters.iterators.add(1)
        return try base.iterator(over: range, caching: caching)
    }

    func iterator(over range: KeyRange, maxSkipped: Int) throws(EngineError) -> any EngineIterator {
        counters.iterators.add(1)
        return try base.limitedIterator(over: range, maxSkipped: maxSkipped)
    }

    func setCacheOnly(_ isCacheOnly: Bool) -> Bool { cachingBase?.setCacheOnly(isCacheOnly) ?? false }
    func persistedValue(of key: [UInt8]) throws(EngineError) -> [UInt8]? { try base.persistedValue(of: key) }

    func flush() throws(EngineError) { try base.flush() }

    func snapshot() throws(EngineError) -> any EngineSnapshot { try base.snapshot() }

    func makeSortedFile() throws(EngineError) -> any SortedFile { try base.makeSortedFile() }

    func ingest(_ file: any SortedFile) throws(EngineError) { try base.ingest(file) }

    func checkpoint(into directory: String) throws(EngineError) { try base.checkpoint(into: directory) }

    func fileBytes(in range: KeyRange) throws(EngineError) -> Int { try base.fileBytes(in: range) }

    func reclaim(_ range: KeyRange) throws(EngineError) { try base.reclaim(range) }

    func close() throws(EngineError) { try base.close() }
}

extension MeteredEngine: BufferingEngine {
    var writeBacklog: WriteBacklog { buffering?.writeBacklog ?? WriteBacklog() }
    var borrowedBytes: Int { buffering?.borrowedBytes ?? 0 }

    func ingestDisjoint(_ file: any SortedFile) throws(EngineError) {
        if let buffering { try buffering.ingestDisjoint(file) } else { try base.ingest(file) }
    }
}

extension StoreLoop {
    /// Nil on custom storage.
    package var rocksEngine: RocksEngine? { (engine as? MeteredEngine)?.base as? RocksEngine }
}
