internal import Domain
internal import KVStore
internal import PDF

extension OfflineReceipt {
    /// - Throws: `not-paid` for a void gift.
    func document(
        in language: Language,
        _ size: PaperSize?,
        _ snapshot: Snapshot,
        _ platform: Platform
    ) async throws -> Document {
        guard !gift.isVoid else { throw DomainError(.conflict, "not-paid", "A void gift has no receipt.") }
        let identity = try await snapshot.identity(of: gift.organization)
        let share = GiftReceipt.Share(
            cause: event.details.name,
            organization: identity?.legalName,
            transaction: gift.id.description,
            amount: Amount(gift.money)
        )
        let lines = contact.map {
            [$0.details.name] + ($0.details.address ?? "").split(separator: "\n").map(String.init)
        }
        var receipt = GiftReceipt(
            platform: platform.name,
            site: platform.site,
            number: gift.id.description,
            donor: lines?.joined(separator: ", "),
            givenAt: Int64(gift.date.daysSince1970) * 86_400_000 + 43_200_000,
            source: .card,
            total: Amount(gift.money),
            returned: Amount(Money.zero(gift.money.currency)),
            shares: [share]
        )
        receipt.issuer = identity.map(DocumentIssuer.init)
        receipt.offlineMethod =
            switch gift.method {
            case .cash: .cash
            case .cheque: .cheque
            case .transfer: .transfer
            case .other: .other
            }
        return receipt.document(in: DocumentLanguage(language), size ?? PaperSize(defaultFor: gift.money.currency))
    }
}

extension DonorsCapability: MailDocumentProvider {
    static func mailPrinters(_ platform: Platform) -> [String: MailPrinter] {
        [
            receiptDocument: { document, mail in
                guard let organization = mail.text("organization").flatMap({ OrganizationID($0) }),
                    let found = try await mail.snapshot.offlineReceipt(OfflineGiftID(document.id), of: organization)
                else { return nil }
                let pdf = try await found.document(in: mail.language, nil, mail.snapshot, platform)
                return try await MailAttachment(pdf: pdf, named: "receipt-\(document.id)", platform)
            }
        ]
    }
}
