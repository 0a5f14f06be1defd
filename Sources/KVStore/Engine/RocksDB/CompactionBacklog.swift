/// The work that RocksDB's compactions have yet to do.
struct CompactionBacklog: Hashable {
    var levelZeroFiles = 0
    /// RocksDB's estimate.
    var bytes = 0

    /// True well before RocksDB would stall writes.
    var isUrgent: Bool { levelZeroFiles >= RocksOptions.urgentFiles || bytes >= RocksOptions.urgentCompactionBytes }

    /// The lowest limit for writers. The largest transaction then takes about a second.
    static let minBytesPerSecond = 2 << 20

    /// Halves with each further file, so it settles at the rate that this disk sustains.
    var maxBytesPerSecond: Int? {
        let excessFiles = levelZeroFiles - RocksOptions.urgentFiles
        return excessFiles < 0 ? nil : max(Self.minBytesPerSecond, (32 << 20) >> excessFiles)
    }
}
