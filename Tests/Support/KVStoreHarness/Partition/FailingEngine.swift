import KVStore

/// An engine whose writes, ingestions and reads of a given range fail on demand. Used by one thread.
final class FailingEngine: Engine, @unchecked Sendable {
    private let engine: any Engine
    var failure: EngineError?
    /// The range whose reads fail, and their error.
    var unreadable: (range: KeyRange, error: EngineError)?
    /// Whether the range becomes readable after one failed read.
    var heals = false
    private(set) var ingestions = 0
    var onWrite: ((WriteBatch) -> Void)?
    /// The size that it reports for any range.
    var fileBytes = 0
    var borrowedBytes = 0
    private(set) var reclaimed: [KeyRange] = []
    let rows = RowCounter()

    init(_ engine: any Engine) { self.engine = engine }

    private func check() throws(EngineError) { if let failure { throw failure } }

    private func checkReading(_ isMet: (KeyRange) -> Bool) throws(EngineError) {
        guard let unreadable, isMet(unreadable.range) else { return }
        if heals { self.unreadable = nil }
        throw unreadable.error
    }

    func write(_ batch: WriteBatch) throws(EngineError) {
        try check()
        onWrite?(batch)
        try engine.write(batch)
    }

    func ingest(_ file: any SortedFile) throws(EngineError) {
        try check()
        ingestions += 1
        try engine.ingest(file)
    }

    func makeSortedFile() throws(EngineError) -> any SortedFile {
        try check()
        return try engine.makeSortedFile()
    }

    func persistedValue(of key: [UInt8]) throws(EngineError) -> [UInt8]? { try engine.persistedValue(of: key) }
    func flush() throws(EngineError) { try engine.flush() }
    func snapshot() throws(EngineError) -> any EngineSnapshot { FailingSnapshot(try engine.snapshot(), of: self) }
    func checkpoint(into directory: String) throws(EngineError) { try engine.checkpoint(into: directory) }
    func fileBytes(in range: KeyRange) -> Int { fileBytes }
    func reclaim(_ range: KeyRange) { reclaimed.append(range) }
    func close() throws(EngineError) { try engine.close() }

    func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try willRead(key)
        return try engine.withValue(of: key, body)
    }

    func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        try willScan(range)
        return rows.counting(try engine.iterator(over: range, caching: caching))
    }

    fileprivate func willRead(_ key: [UInt8]) throws(EngineError) {
        try checkReading { $0.contains(key) }
        rows.count += 1
    }

    fileprivate func willScan(_ range: KeyRange?) throws(EngineError) {
        try checkReading { damaged in
            range.map { $0.contains(damaged.lower) || damaged.contains($0.lower) } ?? true
        }
    }
}

/// Has the damage of its engine, whose files it reads.
private final class FailingSnapshot: EngineSnapshot {
    private let base: any EngineSnapshot
    private let engine: FailingEngine

    init(_ base: any EngineSnapshot, of engine: FailingEngine) {
        self.base = base
        self.engine = engine
    }

    func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try engine.willRead(key)
        return try base.withValue(of: key, body)
    }

    func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        try engine.willScan(range)
        return engine.rows.counting(try base.iterator(over: range, caching: caching))
    }
}

extension FailingEngine: BufferingEngine {
    var writeBacklog: WriteBacklog { WriteBacklog() }

    func ingestDisjoint(_ file: any SortedFile) throws(EngineError) { try ingest(file) }
}
