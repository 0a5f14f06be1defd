import DomainAccounts
import DomainCore
package import KVStore

extension OrderMovement {
    /// Stores the movements that have no record yet, for the migration of orders that an earlier release has billed.
    /// Their sources never change, so they may come from any snapshot.
    package static func noteEarlier(_ movements: [OrderMovement], in database: Database) async throws {
        for start in stride(from: 0, to: movements.count, by: Reconciliation.batchSize) {
            let explained = try await lastExplanation(in: database.snapshot())
            _ = try await database.transact { txn in
                for var movement in movements[start...].prefix(Reconciliation.batchSize) {
                    guard try await txn.get(movement.key.bytes) == nil else { continue }
                    movement.wasUnassigned = explained.map { movement.madeAt <= $0 } ?? false
                    try await txn.note(movement)
                }
            }
        }
    }

    /// Returns when the books of the site's charity were last given the gateway's whole balance. If this time is wrong
    /// for a movement, the next reconciliation books the difference.
    ///
    /// Only a reconciliation that ran after ``Backfill/accountSums`` was complete has done that. For data below level 6,
    /// that migration completes while this one runs, and thus after the last reconciliation.
    private static func lastExplanation(in snapshot: Snapshot) async throws -> Instant? {
        let progress = try await snapshot.record(ReconciliationProgress.self, at: ReconciliationKeys.progress)?.record
        let run = try await snapshot.record(ReconciliationRun.self, at: ReconciliationKeys.lastRun)?.record
        guard progress?.begin != nil, let completedAt = run?.completedAt, try await snapshot.siteCharity() != nil,
            let sums = try await snapshot.get(Backfill.accountSums.stateKey.bytes),
            try Backfill.accountSums.state(from: sums) == .readable, sums.version.instant <= completedAt
        else { return nil }
        return completedAt
    }

    /// Records the fees of earlier orders. It runs after the scan that builds ``Payment/ofOrderByIntent``.
    static let feeScan = BackfillScan(.orderMovements, over: BalanceEntry.table) { rows, snapshot, database in
        let entries = try rows.map { try Stored<BalanceEntry>($0.entry, at: $0.key).record }
            .filter { $0.fee != 0 && !$0.isOfAccount }
        let lists = Set(entries.compactMap(\.intent)).sorted().map { Payment.orders(chargedBy: $0).range }
        var keys: [DomainKey] = []
        try await snapshot.forEachPage(in: lists) { listed in
            keys += try listed.map { try Payment.key(listedByIntent: ScannedEntry($0)) }
        }
        let payments: [Stored<Payment>] = try await snapshot.records(at: keys)
        let fees = payments.map(\.record).flatMap { payment in
            entries.filter { $0.intent == payment.intent }
                .compactMap { OrderMovement(feeOf: $0, order: payment.purpose.id) }
        }
        try await noteEarlier(fees, in: database)
    }
}
