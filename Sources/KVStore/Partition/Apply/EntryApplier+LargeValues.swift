import Raft

/// The large values that the current entry replaces. They are remembered across its attempts.
struct ReplacedValues {
    /// The size of those that are held in memory.
    fileprivate var heldBytes = 0
    /// The others, with only the start of their values. Never iterated.
    fileprivate var cut: [[UInt8]: (start: LatestVersion, size: RowSize?)] = [:]
    /// The keys of the cut values that are not in the history yet.
    fileprivate var uncopied: [[UInt8]] = []
    /// How much more of them the current attempt may read.
    var budgetBytes = Int.max

    func cutVersion(of key: ArraySlice<UInt8>) -> LatestVersion? { cut.isEmpty ? nil : cut[Array(key)]?.start }

    fileprivate mutating func spend(_ bytes: Int) throws(StateMachineError) {
        budgetBytes -= bytes
        if budgetBytes <= 0 { throw .paused }
    }
}

extension StateMachineError {
    /// Ends an attempt to apply an entry. It never leaves the state machine.
    static let paused = StateMachineError.engine(.refused("an entry continues in the next turn"))
}

/// Limits what an entry holds in memory, adds to a batch, and does in one turn. A write copies the value that it
/// replaces to the history, so a few kilobytes of deletes can move a gigabyte.
///
/// Beyond ``maxBatchBytes``, each copy is written to the engine by itself, ahead of the entry's batch. No read reaches a
/// history row while the same version is the current one. All earlier entries are written first, so after a crash, or
/// on a replica that installs a snapshot of this state, this entry is the next one, and writes the same rows again.
///
/// The bytes that a transaction replaces are limited only by free space, because a lease must end together with its
/// keys, whatever their size.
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
        let start = Array(row.prefix(CurrentVersion.headerBytes + WriteCount.headerBytes))
        let cut = try damaged { () throws(FieldError) in try LatestVersion(row: start) }
        replacedValues.cut[Array(key)] = (cut, latest.flatMap { RowSize($0) })
        replacedValues.uncopied.append(Array(key))
        try replacedValues.spend(row.count)
        return cut
    }

    /// Copies the cut values to the history. Call it once the entry is certain to replace them, before its first write.
    mutating func copyCutValues() throws(StateMachineError) {
        while let key = replacedValues.uncopied.popLast() {
            guard let whole = try versions.read(key[...], keys, from: engine),
                whole.version == replacedValues.cut[key]?.start.version
            else { throw .damaged(FieldError("version", "must not change while an entry is applied")) }
            var copy = WriteBatch()
            swap(&copy, &batch)
            keep(whole, of: key[...])
            swap(&copy, &batch)
            try callEngine { () throws(EngineError) in try engine.write(copy) }
            changedRows?.note(copy)
            try replacedValues.spend(whole.row.count)
        }
    }

    /// Moves a version that has passed through ``limited(_:of:)`` to its key's history, unless it is there already.
    /// Returns its whole size.
    mutating func keepWhole(_ found: LatestVersion, of key: ArraySlice<UInt8>) -> RowSize? {
        precondition(replacedValues.uncopied.isEmpty, "cut values must be copied before the entry's writes")
        // In a shared draft, `found` may be a later version than the one that was cut.
        if !replacedValues.cut.isEmpty, let cut = replacedValues.cut[Array(key)], cut.start.version == found.version {
            return cut.size
        }
        keep(found, of: key)
        return RowSize(found)
    }
}
