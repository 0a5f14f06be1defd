import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// A migration that lists the wrong documents that earlier releases have left. It cancels nothing and sends no email.
enum OutdatedDocuments {
    private static let backfill = Backfill("outdated-documents", since: 6)

    static let invoiceScan = BackfillScan(backfill, over: SaleInvoice.table) { rows, snapshot, database in
        guard let start = try await snapshot.get(backfill.stateKey.bytes)?.version else { return }
        for row in rows {
            let stored = try Stored<SaleInvoice>(row.entry, at: row.key)
            // The buyer has already been notified of any cancellation after the start of the migration.
            guard stored.version < start,
                try await wasCancelledSilently(stored.record, snapshot)
            else { continue }
            let number = DocumentNumber.invoice(stored.record.number)
            let key = PendingCorrection.key(number, of: stored.record.organization)
            _ = try await database.transact { $0.put(PendingCorrection(number: number, status: .outdated), at: key) }
        }
    }

    static let receiptScan = BackfillScan(backfill, over: Receipt.table, after: [.donorRecords]) {
        rows,
        snapshot,
        database in
        let documents = try rows.map { try Stored<Receipt>($0.entry, at: $0.key).record }
        let cached = snapshot.remembering()
        for (id, own) in Dictionary(grouping: documents, by: \.organization).sorted(by: { $0.key < $1.key }) {
            // One round trip fills the cache.
            _ = try await cached.donors(own.compactMap(\.donor), of: id)
            for document in own where try await isOutdated(document, cached) { try await list(document, database) }
        }
    }

    private static func isOutdated(_ document: Receipt, _ snapshot: Snapshot) async throws -> Bool {
        guard document.isValid else { return try await wasCancelledSilently(document, snapshot) }
        guard document.mayBeOutdated else { return false }
        if document.kind == .offlineGift {
            guard let donor = try await snapshot.donor(of: document) else { return false }
            return try await snapshot.isMisaddressed(document, for: donor)
        }
        guard let target = try await snapshot.target(for: document) else { return false }
        return try await RegisterUpdate([target], of: document.organization, snapshot).unchanged == nil
    }

    /// Returns whether the holder was never notified of a cancellation. Earlier releases notified only by email, and
    /// never about the statements of a year end.
    private static func wasCancelledSilently(_ document: Receipt, _ snapshot: Snapshot) async throws -> Bool {
        guard document.isDelivered, !document.isRecalled else { return false }
        let holder = try await snapshot.addressee(of: document)
        if holder.email != nil, document.isMailed || document.printedForm != nil { return false }
        guard let replacement = try await snapshot.replacement(of: document, for: holder) else { return true }
        return !replacement.isDelivered && !replacement.restates(document)
    }

    /// Returns whether the buyer was never notified of a cancellation. Earlier releases emailed the replacement only
    /// after new billing details or a final payment, and never sent a cancelled copy.
    private static func wasCancelledSilently(_ invoice: SaleInvoice, _ snapshot: Snapshot) async throws -> Bool {
        guard let number = invoice.replacedBy else { return invoice.cancelledAt != nil }
        guard
            let next = try await snapshot.record(
                SaleInvoice.self,
                at: SaleInvoice.key(number, of: invoice.organization)
            )?.record
        else { return false }
        return next.billing.agrees(with: invoice.billing)
            && (next.due > invoice.due || invoice.due == 0 && next.total != invoice.total)
    }

    private static func list(_ document: Receipt, _ database: Database) async throws {
        let id = document.organization
        let number = DocumentNumber.receipt(document.issuedNumber)
        _ = try await database.transact { txn in
            guard let stored = try await txn.receipt(document.issuedNumber, of: id), stored.isValid == document.isValid,
                !stored.isRecalled, try await txn.get(PendingCorrection.key(number, of: id).bytes) == nil
            else { return }
            txn.put(PendingCorrection(number: number, status: .outdated), at: PendingCorrection.key(number, of: id))
        }
    }
}
