import Raft

/// A node-wide cache of the latest versions of recently read or overwritten keys.
///
/// Most writes read the version they replace, and readers request the same keys repeatedly. Newly inserted keys are
/// cached only once they are read. Most are never written again and would evict counters, which change constantly.
///
/// The cache is confined to its owner's thread and always agrees with the engine: the owner reports writes, and clears
/// it if the engine rejects one. Absence is not cached, so a key's first version need not be reported.
final class VersionCache {
    /// Keys are sharded over many small tables, because rebuilding a full table blocks the owner.
    private var tables: [VersionTable]
    private let halfBytes: Int

    /// Longer rows are not cached.
    static let maxRowBytes = 4 << 10
    private static let tableBytes = 512 << 10

    init(limitBytes: Int = 16 << 20) {
        let count = max(1, limitBytes / Self.tableBytes)
        halfBytes = limitBytes / count / 2
        tables = Array(repeating: VersionTable(halfBytes: halfBytes), count: count)
    }

    /// Returns a key's latest version, or nil on a cache miss.
    func latest(of key: ArraySlice<UInt8>, in partition: PartitionID) -> LatestVersion? {
        key.withUnsafeBytes { tables[table(of: $0)].latest(at: VersionTable.Key($0, in: partition)) }
    }

    /// Prefetches the lookups of several keys, so that their memory latencies overlap.
    func prefetch(_ uses: ArraySlice<Footprint.Use>, in partition: PartitionID) {
        typealias Lookup = (table: Int, hash: UInt64, row: Int?)
        let tables = tables
        withUnsafeTemporaryAllocation(of: Lookup.self, capacity: uses.count) { lookups in
            for number in 0..<uses.count {
                let lookup: Lookup = uses[uses.startIndex + number].key.withUnsafeBytes { key in
                    (Self.table(of: key, among: tables.count), VersionTable.Key(key, in: partition).hash, nil)
                }
                lookups.initializeElement(at: number, to: lookup)
                tables[lookup.table].prefetchSlot(for: lookup.hash)
            }
            for number in 0..<uses.count {
                lookups[number].row = tables[lookups[number].table].prefetchRow(for: lookups[number].hash)
            }
            for lookup in lookups.prefix(uses.count) {
                if let row = lookup.row { tables[lookup.table].prefetchKey(ofRowAt: row) }
            }
        }
    }

    /// Reads a key's latest version from the engine after a cache miss. Returns nil if it has none.
    ///
    /// - Parameter whole: False if the value of a long row is not needed, so that reading its first bytes is enough.
    func read(
        _ key: ArraySlice<UInt8>,
        whole: Bool = true,
        _ keys: PartitionKeys,
        from engine: any EngineReader
    ) throws(StateMachineError) -> LatestVersion? {
        // One byte more than the cacheable size is enough to detect a long row.
        let bytes = whole ? Int.max : Self.maxRowBytes + 1
        let engineKey = keys.current(key)
        guard let row = try callEngine({ () throws(EngineError) in try engine.value(of: engineKey, upTo: bytes) })
        else {
            return nil
        }
        let latest = try damaged { () throws(FieldError) in try LatestVersion(row: row) }
        if row.count > Self.maxRowBytes { return whole ? latest : LatestVersion(latest.version) }
        set(latest, of: key, in: keys.partition)
        return latest
    }

    /// Caches a version that the engine has or is about to have as the latest.
    func set(_ latest: LatestVersion, of key: ArraySlice<UInt8>, in partition: PartitionID) {
        if latest.row.count > Self.maxRowBytes { return forget(key, in: partition) }
        key.withUnsafeBytes { tables[table(of: $0)].set(latest, at: VersionTable.Key($0, in: partition)) }
    }

    /// Evicts a key that was overwritten or removed.
    func forget(_ key: ArraySlice<UInt8>, in partition: PartitionID) {
        key.withUnsafeBytes { tables[table(of: $0)].forget(VersionTable.Key($0, in: partition)) }
    }

    func removeAll() { tables = Array(repeating: VersionTable(halfBytes: halfBytes), count: tables.count) }

    private func table(of key: UnsafeRawBufferPointer) -> Int { Self.table(of: key, among: tables.count) }

    /// Uses a fixed hash seed, so that evictions are deterministic in simulation.
    private static func table(of key: UnsafeRawBufferPointer, among count: Int) -> Int {
        Int(KeyHash.of(key, with: 0x9E37_79B9_7F4A_7C15).multipliedFullWidth(by: UInt64(count)).high)
    }
}
