package import DomainCore
import DomainDonations
package import DomainDonors
import DomainEvents
import DomainTickets
package import KVStore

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

extension CharitiesCapability {
    package static func exportedDocuments(
        of record: DonorRecord,
        gifts: [ReceivedGift],
        in snapshot: Snapshot
    ) async throws -> [(name: String, value: ExportValue)] {
        let id = record.organization
        let statements = ReceiptKeys.statements(ofDonor: record.id.rawValue, of: id)
        var latest = try await snapshot.all(ReceiptReference.self, under: statements).collect().map(\.record)
        let found: [ReceiptReference?] =
            try await snapshot.optionalRecords(at: gifts.map { ReceiptKeys.latest(ofGift: $0.id, of: id) })
        latest += found.compactMap(\.self)
        var receipts: [ExportValue] = []
        for receipt in try await snapshot.receipts(endingIn: latest.map { ReceiptKeys.receipt($0.number, of: id) }) {
            // A gift that staff have moved here may have receipts in another person's name.
            if try await snapshot.addressedDonor(of: receipt)?.id == record.root { receipts.append(receipt.exported) }
        }
        let list = GiftAidKeys.declarations(ofRecord: record.id, of: id)
        let declarations = try await snapshot.all(GiftAidDeclaration.byDonor, under: list).collect()
        return [("receipts", .list(receipts)), ("giftAidDeclarations", .list(declarations.map(\.record.exported)))]
    }
}

extension Snapshot {
    /// Returns the latest receipts of some payments, and their predecessors.
    fileprivate func exportedReceipts(of payments: [(TransferID, EventID)]) async throws -> [ExportValue] {
        let organizations = try await requiredEvents(payments.map(\.1)).map(\.organizationID)
        let found: [ReceiptReference?] = try await optionalRecords(
            at: zip(payments, organizations).map { ReceiptKeys.latest(ofGift: $0.0.rawValue, of: $1) }
        )
        let keys = zip(found, organizations).compactMap { found, id in
            found.map { ReceiptKeys.receipt($0.number, of: id) }
        }
        return try await receipts(endingIn: keys).map(\.exported)
    }

    /// Returns the documents at some keys, and all that they have replaced.
    fileprivate func receipts(endingIn latest: [DomainKey]) async throws -> [Receipt] {
        var seen: Set<DomainKey> = []
        var keys = latest.filter { seen.insert($0).inserted }
        var all: [Receipt] = []
        while !keys.isEmpty {
            let receipts: [Receipt] = try await records(at: keys).map(\.record)
            all += receipts
            keys = receipts.flatMap { receipt in
                receipt.replaces.map { ReceiptKeys.receipt($0, of: receipt.organization) }
            }
        }
        return all
    }
}

extension Receipt {
    fileprivate var exported: ExportValue {
        let member =
            switch kind {
            case .donation: "donationId"
            case .offlineGift: "offlineGiftId"
            case .tickets: "reservationId"
            case .statement: "donorId"
            }
        return [
            "number": .text(issuedNumber.description), "organizationId": .init(organization),
            member: .text(String(subject)), "status": .text(status),
            "name": .init(recipient.name), "address": .init(recipient.address), "inHonorOf": .init(dedication),
            "totals": .list(lines.totals.map { .init($0) }),
        ]
    }
}
