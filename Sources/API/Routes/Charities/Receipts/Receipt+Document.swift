internal import Domain
internal import PDF

extension [Receipt] {
    /// Lays out one or more receipts or statements as one file. Each begins on a new page.
    ///
    /// - Parameter size: Nil for the usual size of the currency.
    func document(in language: Language, size: PaperSize?, _ platform: Platform) -> Document {
        let size = size ?? last?.lines.last.map { PaperSize(defaultFor: $0.money.currency) } ?? .a4
        let documents = map { $0.document(in: language, size, platform) }
        var file = documents[0]
        file.parts = documents.flatMap(\.parts)
        return file
    }
}

extension Receipt {
    /// A draft, which is in no register, is numbered by its payment.
    package var printedNumber: String { number?.description ?? "\(subject)" }

    var fileName: String { period.map { "gifts-\($0.year)" } ?? "receipt-\(printedNumber)" }

    fileprivate func document(in wanted: Language, _ size: PaperSize, _ platform: Platform) -> Document {
        let allowed = taxForm?.languages ?? [wanted]
        let language = DocumentLanguage(allowed.contains(wanted) ? wanted : allowed[0])
        if let period { return statement(period, platform).document(in: language, size) }
        return receipt(in: language, platform).document(in: language, size)
    }

    private func receipt(in language: DocumentLanguage, _ platform: Platform) -> GiftReceipt {
        let first = lines[0]
        var receipt = GiftReceipt(
            platform: platform.name,
            site: platform.site,
            number: printedNumber,
            donor: recipient.name,
            givenAt: paidAt.map { Int64($0.milliseconds) } ?? first.date.midnight,
            source: first.method == "wallet" ? .wallet : .card,
            total: Amount(sum(\.money.amount)),
            returned: Amount(sum(\.returned)),
            shares: lines.map { $0.share(of: issuer.name) }
        )
        (receipt.issuer, receipt.timeZone, receipt.donorAddress) = (letterhead, issuer.timeZone, recipient.address)
        (receipt.marks, receipt.terms) = (marks, terms(in: language))
        receipt.benefit = first.benefit.map { ($0, Amount(sum(\.valueReceived))) }
        receipt.charge = charge.map { Amount(Money($0, first.money.currency)) }
        let methods: [String: OfflinePaymentMethod] = ["cash": .cash, "cheque": .cheque, "transfer": .transfer]
        if kind == .offlineGift { receipt.offlineMethod = methods[first.method] ?? .other }
        return receipt
    }

    private func terms(in language: DocumentLanguage) -> ReceiptTerms {
        var terms = ReceiptTerms()
        guard let settings = issuer.settings else { return terms }
        terms.isDisclaimed = settings.country != nil && taxForm == nil
        if let form = taxForm {
            let eligible = form.amountGuard + Amount(sum(\.eligible)).text(in: language) + form.amountGuard
            terms.title = form.title
            terms.facts = form.labels.compactMap { field, label in settings.values[field].map { (label, $0) } }
            terms.facts += form.constants + [(form.eligibleLabel, eligible)]
            terms.notes = [kind == .tickets ? form.benefitNote : nil, form.note].compactMap(\.self)
        } else if settings.country?.form != nil {
            // The organization's text and signature were written for tax receipts.
            return terms
        }
        terms.notes += [settings.values[.legalText]].compactMap(\.self)
        terms.signatory = settings.values[.signatory]
        return terms
    }

    private func statement(_ period: StatementPeriod, _ platform: Platform) -> GiftStatement {
        let entries = lines.map { line in
            let returned = Amount(Money(line.returned, line.money.currency))
            return GiftStatement.Entry(givenAt: line.date.midnight, share: line.share(of: nil), returned: returned)
        }
        var statement = GiftStatement(
            platform: platform.name,
            site: platform.site,
            donor: recipient.name,
            year: period.year,
            entries: entries
        )
        (statement.issuer, statement.donorAddress) = (letterhead, recipient.address)
        (statement.number, statement.marks) = (number?.description, marks)
        statement.period = GiftStatement.Period(
            label: period.label,
            first: period.first.midnight,
            last: period.last.midnight,
            zone: issuer.timeZone.map { NamedTimeZone(storedOrUTC: $0).label }
        )
        return statement
    }

    /// The lines of a receipt have one currency, unlike those of a statement.
    func sum(_ amount: (ReceiptLine) -> Int64) -> Money {
        Money(lines.reduce(0) { $0 + amount($1) }, lines[0].money.currency)
    }

    private var letterhead: DocumentIssuer? {
        let address = (issuer.address ?? "").split(separator: "\n").map(String.init)
        let lines = address + [issuer.registrationNumber, issuer.contactEmail].compactMap(\.self)
        return issuer.name.map { DocumentIssuer(name: $0, lines: lines) }
    }

    private var marks: RegisterMarks {
        var marks = RegisterMarks()
        marks.issuedAt = issuedAt.map { Int64($0.milliseconds) }
        marks.cancelledAt = cancelledAt.map { Int64($0.milliseconds) }
        marks.timeZone = issuer.timeZone
        (marks.replaces, marks.replacedBy) = (replaces.map(\.description), replacedBy?.description)
        return marks
    }
}

extension ReceiptLine {
    fileprivate func share(of organization: String?) -> GiftReceipt.Share {
        GiftReceipt.Share(cause: cause, organization: organization, transaction: "\(gift)", amount: Amount(money))
    }
}

extension CalendarDate {
    /// The date is local already, and documents print such times in UTC.
    fileprivate var midnight: Int64 { Int64(daysSince1970) * 86_400_000 }
}
