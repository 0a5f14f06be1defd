import APIGiving
import APISiteServices
import KVStore
import PDF

/// Prints the receipts, invoices and statements that are attached to emails, as PDF files. If a printer returns nil,
/// the email goes without its document.
extension CharitiesCapability: MailDocumentProvider {
    static func mailPrinters(_ platform: Platform) -> [String: MailPrinter] {
        let receipts = platform.receipts
        @Sendable func attach(
            _ found: [Receipt],
            _ mail: MailContext,
            id: UInt64? = nil
        ) async throws -> MailAttachment? {
            guard let first = found.first else { return nil }
            let document = try await found.document(in: mail.language, size: nil, platform)
            return try await MailAttachment(
                pdf: document,
                named: id.map { "receipt-\($0)" } ?? first.fileName,
                platform
            )
        }
        return [
            MailDocument.receipt: { document, mail in
                guard let donation = try await mail.receiptedDonation() else { return nil }
                let found = try await receipts.receipts(ofDonation: donation.id, by: donation.donor, in: mail.snapshot)
                return try await attach(found.filter(donation.isListed), mail, id: document.id)
            },
            MailDocument.ticketReceipt: { document, mail in
                guard let user = mail.user,
                    let sale = try await mail.snapshot.reservation(ReservationID(document.id), of: user),
                    let found = try await receipts.receipt(of: sale, in: mail.snapshot)
                else { return nil }
                return try await attach([found], mail)
            },
            MailDocument.ticketInvoice: { document, mail in
                guard let user = mail.user,
                    let sale = try await mail.snapshot.reservation(ReservationID(document.id), of: user),
                    let found = try await receipts.invoice(of: sale)
                else { return nil }
                let printed = try await found.document(in: mail.language, size: nil, platform)
                return try await MailAttachment(pdf: printed, named: found.fileName, platform)
            },
            MailDocument.numberedInvoice: { document, mail in
                guard let found = try await mail.invoices().first(where: { $0.number == document.id }) else {
                    return nil
                }
                let printed = try await found.document(in: mail.language, size: nil, platform)
                return try await MailAttachment(pdf: printed, named: found.fileName, platform)
            },
            DonorsCapability.receiptDocument: { document, mail in
                guard let organization = mail.text("organization").flatMap({ OrganizationID($0) }) else { return nil }
                let found = try await receipts.receipt(ofOfflineGift: OfflineGiftID(document.id), of: organization)
                try await receipts.markMailed(found, to: mail.text("proxy").flatMap { UserID($0) })
                return try await attach([found], mail, id: document.id)
            },
            MailDocument.registered: { document, mail in
                try await attach([mail.registeredDocuments()[Int(document.id)]], mail)
            },
            MailDocument.statement: { _, mail in try await attach(receipts.statements(in: mail), mail) },
        ]
    }
}
