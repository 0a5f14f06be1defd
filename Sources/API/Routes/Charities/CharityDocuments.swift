internal import APIKit
internal import Domain
internal import PDF

extension CharitiesCapability: MailDocumentProvider {
    static func mailPrinters(_ platform: Platform) -> [String: MailPrinter] {
        [
            MailDocument.receipt: { document, mail in
                guard let user = mail.user else { return nil }
                let contents = DocumentContents(
                    platform.services,
                    donations: platform.donations,
                    tickets: platform.tickets.holders
                )
                let facts = try await contents.receipt(of: DonationID(document.id), for: user, isPrivileged: false)
                let receipt = GiftReceipt(facts, platform: platform.name, site: platform.site)
                    .document(in: DocumentLanguage(mail.language), PaperSize(defaultFor: facts.donation.currency))
                return try await MailAttachment(pdf: receipt, named: "receipt-\(document.id)", platform)
            },
            MailDocument.statement: { _, mail in
                guard let statement = try await mail.statement() else { return nil }
                let document = statement.document(in: mail.language, size: nil, platform)
                return try await MailAttachment(pdf: document, named: "gifts-\(statement.year)", platform)
            },
        ]
    }
}

extension YearlyStatement {
    /// - Parameter size: Nil for the usual size of the latest gift's currency.
    func document(in language: Language, size: PaperSize?, _ platform: Platform) -> Document {
        // The dates are local already, and the document prints times in UTC.
        let midnight = { (date: CalendarDate) in Int64(date.daysSince1970) * 86_400_000 }
        let entries = lines.map { line in
            GiftStatement.Entry(
                givenAt: midnight(line.date),
                share: .init(
                    cause: line.cause,
                    organization: nil,
                    transaction: "\(line.reference)",
                    amount: Amount(line.money)
                ),
                returned: Amount(Money(line.returned, line.money.currency))
            )
        }
        var statement = GiftStatement(
            platform: platform.name,
            site: platform.site,
            donor: donor,
            year: year,
            entries: entries
        )
        statement.issuer = issuer.map(DocumentIssuer.init)
        statement.donorAddress = donorAddress
        statement.period = GiftStatement.Period(
            label: label,
            first: midnight(period.lowerBound),
            last: midnight(period.upperBound),
            zone: issuer?.profile.timeZone.map { NamedTimeZone(storedOrUTC: $0).label }
        )
        let usual = lines.last.map { PaperSize(defaultFor: $0.money.currency) }
        return statement.document(in: DocumentLanguage(language), size ?? usual ?? .a4)
    }
}
