import DomainCore
import KVStore

/// The number of one new case. Create it before the transaction, so that a retry uses the same number.
///
/// A small commit of its own adds 1 to a counter, and the counter's value at that commit's timestamp is the number.
/// Additions do not conflict and no two commits have the same timestamp, so numbers are unique and in real-time order
/// across nodes. A gap is left only by a case that fails afterwards, and by a ``DataGap``.
///
/// The counter continues from the ``SupportCaseCount``.
///
/// Blocks of numbers for each node would save the extra commit, but lists are ordered by number, and would no longer
/// show the newest case first.
package final class SupportCaseNumber {
    private static let first: UInt64 = 1_001

    private var taken: UInt64?

    package init() {}

    func take(from database: Database) async throws -> UInt64 {
        if let taken { return taken }
        let commit = try await database.transact { try $0.add(1, to: SupportKeys.numberCounter.bytes) }
        let snapshot = try await database.snapshot(at: commit.timestamp)
        let counted = UInt64(clamping: try await snapshot.count(at: SupportKeys.numberCounter))
        let skipped = try await snapshot.dataGaps().count * NumberSeries.length
        let number = try await Self.first + SupportCaseCount.read(snapshot) + skipped + counted - 1
        taken = number
        return number
    }
}
