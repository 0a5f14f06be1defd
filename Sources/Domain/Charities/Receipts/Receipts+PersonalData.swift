import DomainCore
import DomainDonations
import DomainEvents
import DomainTickets
import KVStore

extension PersonalDataPart {
    /// The receipts of the user's online donations that are not anonymous. The register keeps its documents after an
    /// erasure.
    static let issuedReceipts = export("issuedReceipts") { context in
        let page = try await context.snapshot.donations(of: context.user, context.page)
        let legs = page.items.filter { !$0.record.isAnonymous }.flatMap(\.record.legs)
        return (try await context.snapshot.exportedReceipts(of: legs.map { ($0.transfer, $0.event) }), page.next)
    }

    static let ticketReceipts = export("ticketReceipts") { context in
        let page = try await context.snapshot.reservations(heldBy: context.user, context.page)
        let sales = page.items.filter(\.isPricedSale).map { (TransferID($0.receiptID), $0.event) }
        return (try await context.snapshot.exportedReceipts(of: sales), page.next)
    }

    /// The receipts of anonymous donations. They are in no register, and an erasure deletes them.
    static let privateReceipts = export("privateReceipts", under: Table.privateReceipts.rows(of:)) {
        (stored: PrivateReceipt) in stored.receipt.exported
    }
}

extension Snapshot {
    /// Returns the latest receipts of some payments, and their predecessors.
    fileprivate func exportedReceipts(of payments: [(TransferID, EventID)]) async throws -> [ExportValue] {
        let organizations = try await requiredEvents(payments.map(\.1)).map(\.organizationID)
        let found: [ReceiptReference?] = try await optionalRecords(
            at: zip(payments, organizations).map { ReceiptKeys.latest(ofGift: $0.0.rawValue, of: $1) }
        )
        var seen: Set<DomainKey> = []
        var keys = zip(found, organizations).compactMap { found, id in
            found.map { ReceiptKeys.receipt($0.number, of: id) }
        }
        .filter { seen.insert($0).inserted }
        var rows: [ExportValue] = []
        while !keys.isEmpty {
            let receipts: [Receipt] = try await records(at: keys).map(\.record)
            rows += receipts.map(\.exported)
            keys = receipts.flatMap { receipt in
                receipt.replaces.map { ReceiptKeys.receipt($0, of: receipt.organization) }
            }
        }
        return rows
    }
}

extension Receipt {
    fileprivate var exported: ExportValue {
        [
            "number": .text(issuedNumber.description), "organizationId": .init(organization),
            kind == .tickets ? "reservationId" : "donationId": .init(DonationID(subject)), "status": .text(status),
            "name": .init(recipient.name), "address": .init(recipient.address), "inHonorOf": .init(dedication),
            "totals": .list(lines.totals.map { .init($0) }),
        ]
    }
}
