import DomainCore
import KVStore

/// The number of one new case. Create it before the transaction, so that a retry uses the same number.
///
/// A small commit of its own adds 1 to a counter, and the counter's value at that commit's timestamp is the number.
/// Additions do not conflict and no two commits have the same timestamp, so numbers are unique and in real-time order
/// across nodes. A gap is left only by a case that fails afterwards, and by a ``DataGap``.
///
/// Nodes of feature level 3 rewrite ``SupportCaseCount`` instead. All nodes do so until a backfill of level 4 has begun,
/// which they check in that transaction. The record then never changes again, and the counter continues from it.
package final class SupportCaseNumber {
    private static let first: UInt64 = 1_001

    private var taken: UInt64?

    package init() {}

    func take(from database: Database, in txn: Transaction) async throws -> UInt64 {
        if let taken { return taken }
        guard try await txn.maintains(.supportDeadlines) else {
            let count = try await SupportCaseCount.read(txn)
            txn.put(SupportCaseCount(count + 1), at: SupportKeys.caseCount)
            return Self.first + count
        }
        let commit = try await database.transact { try $0.add(1, to: SupportKeys.numberCounter.bytes) }
        let snapshot = try await database.snapshot(at: commit.timestamp)
        let counted = UInt64(clamping: try await snapshot.count(at: SupportKeys.numberCounter))
        let skipped = try await snapshot.dataGaps().count * NumberSeries.length
        let number = try await Self.first + SupportCaseCount.read(snapshot) + skipped + counted - 1
        taken = number
        return number
    }
}

/// The number of cases that were opened before the counter took over.
struct SupportCaseCount: Record {
    let count: UInt64
    var unknownFields = UnknownFields()

    init(_ count: UInt64) { self.count = count }

    init(from reader: inout RecordReader) throws(RecordError) { count = try reader.number(1) }

    func write(to writer: inout RecordWriter) { writer.number(1, count) }

    fileprivate static func read(_ view: some RecordView) async throws -> UInt64 {
        try await view.record(Self.self, at: SupportKeys.caseCount)?.record.count ?? 0
    }
}
