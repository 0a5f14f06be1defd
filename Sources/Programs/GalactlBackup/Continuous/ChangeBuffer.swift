import BackupFormat

/// The last row of each key among those added.
struct ChangeBuffer {
    private var rows: [ArraySlice<UInt8>: BackupRow] = [:]
    /// Includes replaced rows, because the rows of a file share its memory.
    private(set) var bytes = 0

    mutating func add(_ row: BackupRow) {
        rows[row.key] = row
        bytes += row.sizeBytes
    }

    /// Removes all rows, and returns them in key order.
    mutating func take() -> [BackupRow] {
        defer { self = ChangeBuffer() }
        return rows.values.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    }
}
