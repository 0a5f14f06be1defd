internal import Raft

/// Latest versions that were read or replaced lately, of all partitions of a node: most writes look at what they replace, and
/// readers ask for the same keys again and again. Records that are inserted once, as most are, would drive out counters, which
/// change all the time: they come to be here when somebody reads them.
///
/// Its owner's thread alone uses it. What it has is what the engine has: it is told of writes, and forgets everything where
/// the engine does not take them. It does not remember that a key has nothing, so nobody has to tell it of the first version.
final class VersionCache {
    /// A full table is built anew while its owner waits. So keys are spread over many small ones.
    private var tables: [VersionTable]
    private let halfBytes: Int

    /// Longer rows are read from the engine each time.
    static let mostRowBytes = 4 << 10
    private static let tableBytes = 512 << 10

    init(limitBytes: Int = 16 << 20) {
        let count = max(1, limitBytes / Self.tableBytes)
        halfBytes = limitBytes / count / 2
        tables = Array(repeating: VersionTable(halfBytes: halfBytes), count: count)
    }

    /// What a key has at last; nil where it is not known here.
    func latest(of key: ArraySlice<UInt8>, in partition: PartitionID) -> LatestVersion? {
        key.withUnsafeBytes { tables[table(of: $0)].latest(at: VersionTable.Key($0, in: partition)) }
    }

    /// Starts to load what look-ups of several keys will read, so that they wait for memory together and not one after another.
    func prefetch(_ uses: ArraySlice<Footprint.Use>, in partition: PartitionID) {
        typealias LookUp = (table: Int, hash: UInt64, row: Int?)
        let tables = tables
        withUnsafeTemporaryAllocation(of: LookUp.self, capacity: uses.count) { lookUps in
            for number in 0..<uses.count {
                let lookUp: LookUp = uses[uses.startIndex + number].key.withUnsafeBytes { key in
                    (Self.table(of: key, among: tables.count), VersionTable.Key(key, in: partition).hash, nil)
                }
                lookUps.initializeElement(at: number, to: lookUp)
                tables[lookUp.table].prefetchSlot(for: lookUp.hash)
            }
            for number in 0..<uses.count {
                lookUps[number].row = tables[lookUps[number].table].prefetchRow(for: lookUps[number].hash)
            }
            for lookUp in lookUps.prefix(uses.count) {
                if let row = lookUp.row { tables[lookUp.table].prefetchKey(ofRowAt: row) }
            }
        }
    }

    /// What a key has, from the engine, for who has found nothing here; nil where the key has nothing.
    ///
    /// - Parameter whole: False where a long row's first bytes are enough, which tell all but the value.
    func read(
        _ key: ArraySlice<UInt8>,
        whole: Bool = true,
        _ keys: PartitionKeys,
        from engine: any EngineReader
    ) throws(StateMachineError) -> LatestVersion? {
        // With one byte more than is kept, a row is known to be long.
        let bytes = whole ? Int.max : Self.mostRowBytes + 1
        let place = keys.current(key)
        guard let row = try callEngine({ () throws(EngineError) in try engine.value(of: place, upTo: bytes) }) else {
            return nil
        }
        let latest = try damaged { () throws(FieldError) in try LatestVersion(row: row) }
        if row.count > Self.mostRowBytes { return whole ? latest : LatestVersion(latest.version) }
        set(latest, of: key, in: keys.partition)
        return latest
    }

    /// Notes what the engine has at last, or will have in a moment.
    func set(_ latest: LatestVersion, of key: ArraySlice<UInt8>, in partition: PartitionID) {
        if latest.row.count > Self.mostRowBytes { return forget(key, in: partition) }
        key.withUnsafeBytes { tables[table(of: $0)].set(latest, at: VersionTable.Key($0, in: partition)) }
    }

    /// Forgets a key, which has another version now, or none.
    func forget(_ key: ArraySlice<UInt8>, in partition: PartitionID) {
        key.withUnsafeBytes { tables[table(of: $0)].forget(VersionTable.Key($0, in: partition)) }
    }

    func removeAll() { tables = Array(repeating: VersionTable(halfBytes: halfBytes), count: tables.count) }

    private func table(of key: UnsafeRawBufferPointer) -> Int { Self.table(of: key, among: tables.count) }

    /// The same in every process, so that a simulation forgets the same keys each time.
    private static func table(of key: UnsafeRawBufferPointer, among count: Int) -> Int {
        Int(KeyHash.of(key, with: 0x9E37_79B9_7F4A_7C15).multipliedFullWidth(by: UInt64(count)).high)
    }
}
