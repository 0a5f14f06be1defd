internal import Raft

/// The large values that the current entry replaces.
struct ReplacedValues {
    /// The size of those that are held in memory.
    fileprivate var heldBytes = 0
    /// The keys of the others. Never iterated.
    fileprivate var cutKeys: Set<[UInt8]> = []
}

/// Limits what an entry holds in memory and adds to a batch. A write copies the value that it replaces to the history,
/// so a few kilobytes of deletes can move a gigabyte.
///
/// Beyond ``maxBatchBytes``, each copy is written to the engine by itself, ahead of the entry's batch. No read reaches a
/// history row while the same version is the current one. All earlier entries are written first, so after a crash this
/// entry is the next to be applied, and writes the same rows again.
extension EntryApplier {
    /// The size at which a batch is written, and up to which an entry holds large values.
    static var maxBatchBytes: Int { 4 << 20 }

    /// Returns the version, with only the start of its value if the entry holds too much already.
    mutating func limited(
        _ latest: LatestVersion?,
        of key: ArraySlice<UInt8>
    ) throws(StateMachineError) -> LatestVersion? {
        guard let row = latest?.row, row.count > VersionCache.maxRowBytes else { return latest }
        if replacedValues.heldBytes + row.count <= Self.maxBatchBytes {
            replacedValues.heldBytes += row.count
            return latest
        }
        try writeEarlier()
        // Earlier entries may have changed only the metadata.
        try write()
        replacedValues.cutKeys.insert(Array(key))
        let start = Array(row.prefix(CurrentVersion.headerBytes + WriteCount.headerBytes))
        return try damaged { () throws(FieldError) in try LatestVersion(row: start) }
    }

    /// Moves a version that has passed through ``limited(_:of:)`` to its key's history.
    mutating func keepWhole(_ found: LatestVersion, of key: ArraySlice<UInt8>) throws(StateMachineError) {
        guard !replacedValues.cutKeys.isEmpty, replacedValues.cutKeys.contains(Array(key)) else {
            return keep(found, of: key)
        }
        guard let whole = try versions.read(key, keys, from: engine), whole.version == found.version else {
            throw .damaged(FieldError("version", "must not change while an entry is applied"))
        }
        var copy = WriteBatch()
        swap(&copy, &batch)
        keep(whole, of: key)
        swap(&copy, &batch)
        try callEngine { () throws(EngineError) in try engine.write(copy) }
        changedRows?.note(copy)
    }
}
