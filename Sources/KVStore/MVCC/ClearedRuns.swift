/// Adjacent rows that garbage collection has deleted.
struct ClearedRun {
    /// One of ``PartitionKeys/Space``.
    let space: UInt8
    /// Engine keys.
    var range: KeyRange
    var rows: Int
}

/// The long runs of engine tombstones that garbage collection has left, as it does behind a queue or a hot key.
///
/// Every later pass skips them on the loop, and cannot stop midway because all replicas must remove the same rows. So
/// the node compacts them before they accumulate. This state is not replicated.
struct ClearedRuns {
    /// For each space, the smallest range that contains its runs.
    private var runs: [ClearedRun] = []

    mutating func add(_ run: ClearedRun) {
        guard let index = runs.firstIndex(where: { $0.space == run.space }) else { return runs.append(run) }
        let known = runs[index].range
        runs[index].rows += run.rows
        runs[index].range = KeyRange(
            KeyOrder.compare(run.range.lower, known.lower) < 0 ? run.range.lower : known.lower,
            KeyOrder.compare(run.range.upper, known.upper) > 0 ? run.range.upper : known.upper
        )
    }

    /// Removes and returns the ranges that have at least so many deleted rows.
    mutating func take(minRows: Int) -> [KeyRange] {
        defer { runs.removeAll { $0.rows >= minRows } }
        return runs.filter { $0.rows >= minRows }.map(\.range)
    }
}
