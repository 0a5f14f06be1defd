/// What a replica has written that garbage collection must visit, and what has become useless in the engine, since the
/// replica was opened. The counts pace the background work. They are not replicated, and need not be exact.
struct GarbageCounts: Hashable {
    /// History rows written.
    var versions = 0
    /// The size of the values among them. Deleting a value copies it to the history, so it takes space at first.
    var versionBytes = 0
    /// Writes of transaction records.
    var records = 0
    /// The size of the rows that garbage collection has removed.
    var collectedBytes = 0

    /// The size of the rows that were overwritten or removed. The engine stores them until it compacts their files.
    var obsoleteBytes: Int { versionBytes + collectedBytes }
}
