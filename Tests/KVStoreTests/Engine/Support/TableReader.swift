import Raft

@testable import KVStore
@testable import KVStoreHarness

/// The ways in which the store reads the partition of ``LayeredTables``.
enum TableReader: CaseIterable {
    case reverseScan
    case checksum
    case seeks
    case snapshot
    case merge
    /// What incremental backups and watches read.
    case changes
    /// What lists and full backups read.
    case list
    case scan
    case lookups
    case split

    private static let userKeys = KeyRange([1], [2])

    /// Appends each result as soon as a caller would have it, so `results` shows what came before an error.
    func read(_ engine: any Engine, into results: inout [AnyHashable]) throws {
        let keys = LayeredTables.keys
        switch self {
        case .scan, .reverseScan:
            let iterator = try engine.iterator(over: keys.range, caching: .bypass)
            var found = try self == .scan ? iterator.seekToFirst() : iterator.seekToLast()
            while found {
                results.append(Pair(iterator.key, iterator.value))
                found = try self == .scan ? iterator.next() : iterator.previous()
            }
        case .seeks:
            let iterator = try engine.iterator(over: keys.range, caching: .bypass)
            for key in stride(from: 0, to: LayeredTables.rows.count, by: 9).map(LayeredTables.key) {
                results.append(try iterator.seek(atOrAfter: key) && iterator.previous() ? iterator.value : [])
                results.append(try iterator.seek(atOrBefore: key) && iterator.next() ? iterator.value : [])
            }
        case .lookups:
            for row in LayeredTables.rows { results.append(try engine.value(of: LayeredTables.key(row)) ?? []) }
        case .list:
            results.append(try PartitionReader(keys, of: engine).entries(in: Self.userKeys, at: Timestamp(1)))
        case .changes:
            var scan = try ChangeScan(keys, engine.snapshot(), in: Self.userKeys, after: .zero, maxWrites: 1_000)
            results.append(try scan.run().writes.map(\.key))
        case .checksum:
            results.append(try PartitionReader(keys, of: engine).checksum())
        case .snapshot:
            let writer = try SnapshotWriter(keys, of: engine.snapshot(), chunkBytes: 4 << 10)
            while let chunk = try writer.nextChunk() { results.append(chunk) }
        case .merge:
            let machine = try StateMachine(keys.partition, in: engine, initial: Configuration(voters: []))
            results.append(try machine.mergePage(from: [], maxBytes: .max))
        case .split:
            let child = PartitionDescriptor(id: PartitionID(8), range: Self.userKeys, epoch: 1)
            _ = try ChildCopy(of: child, from: keys, in: engine).copyRows(maxBytes: .max)
            results.append(try engine.contents(PartitionKeys(child.id).range))
        }
    }
}
