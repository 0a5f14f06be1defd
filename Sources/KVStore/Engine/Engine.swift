/// The local storage engine: an ordered map from byte strings to byte strings, with no write-ahead log of its own.
///
/// Keys sort in `memcmp` order, with a prefix before its extensions. Keys and values are arbitrary bytes and may be
/// empty. ``EngineLimits`` bounds their sizes.
///
/// **Ordering.** Writes and ingestions are atomic and form a single serial history.
///
///     history:   w1  w2  w3  ingest4  w5  w6  w7
///                                     ▲         ▲
///                            durable ─┘         └─ what readers see
///
/// **Durability.** A write is visible when it returns, but durable only after an automatic or explicit flush. A crash
/// always leaves the state after some *prefix* of the history, at least as long as the one covered by the last
/// completed ``flush()``, ``ingest(_:)`` or ``checkpoint(into:)``. A key that is part of every write (the applied
/// index) therefore identifies exactly which writes survived a crash, and ``persistedValue(of:)`` gives the same
/// information while running. The caller must be able to replay the writes after that point. ``close()`` does not
/// flush.
///
/// **Threads.** An engine and its snapshots are thread-safe. Every call may block on the disk: reads while loading a
/// block, ``write(_:)`` while flushing catches up, and other calls for the duration of their work.
///
/// **Errors.** After ``EngineError/corruption(_:)`` or ``EngineError/inputOutput(_:)`` the data must not be trusted and
/// the process must exit.
public protocol Engine: EngineReader {
    /// Applies the batch's operations in order as one atomic step of the history. An empty batch is a no-op.
    ///
    /// On return the batch is visible to all readers but not yet durable.
    func write(_ batch: WriteBatch) throws(EngineError)

    /// Returns a key's value in the durable state, which is the state that a crash would leave now.
    ///
    /// Once this has returned the result of a write, no crash can lose that write or an earlier one.
    func persistedValue(of key: [UInt8]) throws(EngineError) -> [UInt8]?

    /// Makes all writes that completed before this call durable.
    func flush() throws(EngineError)

    /// Returns a point-in-time view of the engine. It copies no data, but prevents old versions from being reclaimed
    /// while it is alive.
    func snapshot() throws(EngineError) -> any EngineSnapshot

    /// Creates a file for ``ingest(_:)``.
    ///
    /// The file belongs to this engine. If it is never ingested, it is deleted when released or, after a crash, when
    /// the engine is reopened.
    func makeSortedFile() throws(EngineError) -> any SortedFile

    /// Applies a finished file as one atomic step of the history: first its range deletions, then its entries.
    ///
    /// This replaces a replica's data as a whole, including the applied index. On return the file and all earlier
    /// writes are durable. The file is consumed even if an error is thrown.
    ///
    /// - Precondition: The file came from this engine's ``makeSortedFile()``, is finished, and has not been ingested.
    func ingest(_ file: any SortedFile) throws(EngineError)

    /// Flushes, then copies the durable state to a new directory that can be opened by an engine of the same kind.
    ///
    /// The copy contains every write that completed before this call and is durable on return. Files are hard-linked if
    /// the file system allows it.
    ///
    /// - Throws: ``EngineError/exists(_:)`` if the directory exists. Its parent must exist.
    func checkpoint(into directory: String) throws(EngineError)

    /// Returns an estimate of the disk space that a range's flushed rows take, including deleted ones.
    func fileBytes(in range: KeyRange) throws(EngineError) -> Int

    /// Starts to free the disk space of a range's rows whose deletion or replacement has been flushed, and returns
    /// without waiting. It changes no data. If it fails, the space stays in use.
    func reclaim(_ range: KeyRange) throws(EngineError)

    /// Closes the engine and releases its directory. Later calls throw ``EngineError/closed``.
    ///
    /// Unflushed writes are lost, so a clean shutdown should flush first to keep recovery short.
    ///
    /// - Throws: ``EngineError/inUse`` if a snapshot, iterator or sorted file of this engine is still alive. The engine
    ///   then stays open.
    func close() throws(EngineError)
}

extension Engine {
    /// The default implementation is for engines without files.
    public func fileBytes(in range: KeyRange) throws(EngineError) -> Int { 0 }

    /// The default implementation does nothing.
    public func reclaim(_ range: KeyRange) throws(EngineError) {}
}

/// A consistent point-in-time view of an engine.
public protocol EngineSnapshot: EngineReader {}
