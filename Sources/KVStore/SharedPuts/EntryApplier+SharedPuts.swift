extension EntryApplier {
    /// Writes the validated puts of a shared draft at consecutive timestamps. A put replaces the preceding one if they
    /// have the same key, as it would in an entry of its own.
    mutating func writeShared(
        _ puts: [Footprint.Use],
        over found: FoundVersions,
        from first: Timestamp
    ) throws(StateMachineError) {
        var preceding: LatestVersion?
        for index in puts.indices {
            guard case .put(var value)? = puts[index].change else {
                preconditionFailure("a shared draft has only puts")
            }
            let key = puts[index].key
            let timestamp = first.advanced(byCommits: index)
            let replaced = preceding ?? found[index]
            if puts[index].isCounted, let replaced { value = WriteCount.value(value, after: replaced)[...] }
            try write(.put(value), of: key, over: replaced, at: timestamp)
            let isRepeated = index + 1 < puts.count && KeyOrder.compare(puts[index + 1].key, key) == 0
            preceding = isRepeated ? LatestVersion(value, timestamp) : nil
        }
    }
}
