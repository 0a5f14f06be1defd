package import DomainCore
package import DomainDonors
package import DomainTickets
package import KVStore

/// Keeps the books, receipts and invoices in step with ticket sales. `salesChanged` plans the writes of a job, and the
/// other two methods run in the transaction that makes the change.
extension CharitiesCapability: SaleObserver {
    package static func offlineSaleChanged(
        _ sale: OfflineSale,
        from old: OfflineSale?,
        in txn: Transaction
    ) async throws {
        try await Bookkeeper(of: sale.organization, in: txn).book(sale, replacing: old)
    }

    package static func billingChanged(of sale: Reservation, _ services: Services, in txn: Transaction) async throws {
        let snapshot = try await services.database.snapshot()
        _ = try await InvoiceWriter(for: sale, snapshot).update(.amountsAndIssuer, in: txn)
    }

    package static func salesChanged(
        _ sales: [Reservation],
        _ snapshot: Snapshot,
        _ group: JobGroup
    ) async throws -> JobChanges {
        let updates = try await snapshot.registerUpdates(for: sales)
        var writers: [InvoiceWriter] = []
        // An erasure removes the billing details but leaves the invoice, so a refunded sale may have an invoice without
        // them.
        for sale in sales where sale.billing != nil || !sale.refunds.isEmpty {
            writers.append(try await InvoiceWriter(for: sale, snapshot))
        }
        let book = try await LateCredit.book(LateCredit.candidates(among: sales), group)
        let invoices = writers
        return { txn in
            try await book(txn)
            for update in updates { try await update.apply(in: txn) }
            for writer in invoices { _ = try await writer.update(.amounts, in: txn) }
        }
    }
}

/// Runs in the transaction that changes offline gifts, moves gifts, or merges or separates donors. The books and Gift
/// Aid declarations are updated at once, and jobs correct the receipts.
extension CharitiesCapability: DonorBookObserver {
    package static func donorBookChanged(
        _ change: DonorBookChange,
        _ services: Services,
        in txn: Transaction
    ) async throws {
        try await Bookkeeper.book(change, in: txn)
        try await DonorBookChanged.schedule(change, services, in: txn)
        try await DonorSeparated.schedule(change, services, in: txn)
        try await GiftAidDeclaration.recordReassignments(of: change, in: txn)
    }
}
