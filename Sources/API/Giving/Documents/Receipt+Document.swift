package import APISiteServices
package import PDF

extension [Receipt] {
    /// Lays out one or more receipts or statements as one file. Each begins on a new page, except the tax
    /// receipts that a leading statement can carry as its rows.
    ///
    /// - Parameter size: Nil for the usual size of the currency.
    package func document(in language: Language, size: PaperSize?, _ platform: Platform) async throws -> Document {
        let size = size ?? last?.lines.last.map { PaperSize(defaultFor: $0.money.currency) } ?? .a4
        var documents: [Document] = []
        let carried = filter { self[0].carries($0) }
        for receipt in self where !self[0].carries(receipt) {
            let letterhead = try await platform.letterheads.printable(
                receipt.issuer,
                in: receipt.language(for: language)
            )
            let rows = documents.isEmpty ? carried : []
            let signature = try await platform.letterheads.signature(of: rows.last ?? receipt)
            documents.append(
                receipt.document(in: language, size, on: letterhead, carrying: rows, signedWith: signature)
            )
        }
        var file = documents[0]
        // A file has one footer, which must not name one issuer below the page of another.
        if contains(where: { $0.issuer.heading != self[0].issuer.heading }) {
            file.foot = DocumentText(written: platform.site)
        }
        file.parts = documents.flatMap(\.parts)
        return file
    }
}

extension Receipt {
    /// The receipt's number. A draft has no number yet, so it shows the id of its subject, such as the donation.
    package var printedNumber: String { number?.description ?? "\(subject)" }

    package var fileName: String { period.map { "gifts-\($0.year)" } ?? "receipt-\(printedNumber)" }

    /// Returns the language to print in. A tax form may allow only some languages, and a statement uses its donor's.
    func language(for wanted: Language) -> DocumentLanguage {
        let allowed = printedForm?.languages ?? [language ?? wanted]
        return DocumentLanguage(allowed.contains(wanted) ? wanted : allowed[0])
    }

    /// Whether this statement can stand in for `receipt`: it lists the same gifts, and the country accepts such a
    /// letter as a tax receipt.
    fileprivate func carries(_ receipt: Receipt) -> Bool {
        guard isLetter, isValid, receipt.isValid, receipt.taxForm?.letterNote != nil else { return false }
        return receipt.recipient.name == recipient.name
            && receipt.issuer.registrationNumber == issuer.registrationNumber
            && receipt.lines.allSatisfy { line in
                line.benefit == nil
                    && lines.contains { $0.gift == line.gift && $0.net == line.net && $0.date == line.date }
            }
    }

    fileprivate func document(
        in wanted: Language,
        _ size: PaperSize,
        on letterhead: DocumentLetterhead,
        carrying rows: [Receipt],
        signedWith signature: DocumentLogo?
    ) -> Document {
        let language = language(for: wanted)
        if let period {
            var statement = statement(period, on: letterhead, carrying: rows)
            statement.receiptTerms?.signature = signature
            return statement.document(in: language, size)
        }
        var receipt = receipt(in: language, on: letterhead)
        receipt.terms.signature = signature
        return receipt.document(in: language, size)
    }

    func receipt(in language: DocumentLanguage, on letterhead: DocumentLetterhead) -> GiftReceipt {
        let first = lines[0]
        var receipt = GiftReceipt(
            letterhead: letterhead,
            number: printedNumber,
            donor: recipient.name,
            givenAt: paidAt.map { Int64($0.milliseconds) } ?? first.date.midnight,
            source: first.method == "wallet" ? .wallet : .card,
            total: Amount(sum(\.money.amount)),
            returned: Amount(sum(\.returned)),
            shares: lines.map { $0.share(of: issuer.name) }
        )
        receipt.dedication = dedication
        receipt.timeZone = issuer.timeZone
        receipt.donorAddress = recipient.address
        receipt.marks = marks
        receipt.terms = terms(in: language)
        receipt.isGift = kind != .tickets
        receipt.isGiftAided = lines.contains(where: \.isGiftAided)
        if first.benefit != nil || first.isPlainSale {
            let hasValue = !first.isPlainSale || receipt.isGift
            receipt.benefit = (first.benefit ?? "", hasValue ? Amount(sum(\.valueReceived)) : nil)
        }
        receipt.charge = charge.map { Amount(Money($0, first.money.currency)) }
        let methods: [String: OfflinePaymentMethod] = ["cash": .cash, "cheque": .cheque, "transfer": .transfer]
        if kind == .offlineGift || kind == .tickets && paidAt == nil {
            receipt.offlineMethod = methods[first.method] ?? .other
            receipt.installments = first.installments.map {
                ($0.date.midnight, Amount(Money($0.amount, first.money.currency)), methods[$0.method] ?? .other)
            }
        } else if receipt.source == .card {
            receipt.methodTitle = GatewayMethod(first.method)?.title
        }
        return receipt
    }

    private func terms(in language: DocumentLanguage) -> ReceiptTerms {
        var terms = ReceiptTerms()
        let isRuledOut = kind != .tickets && lines[0].isPlainSale
        let hasBenefit = lines[0].benefit != nil
        terms.isDisclaimed = isRuledOut || settings?.country != nil && printedForm == nil
        guard let settings, !isRuledOut else { return terms }
        if let form = printedForm {
            let eligible = form.amountGuard + Amount(sum(\.eligible)).text(in: language) + form.amountGuard
            terms.title = form.title
            terms.facts = form.labels.compactMap { field, label in
                settings.text(of: field, in: language).map { (label, $0) }
            }
            terms.facts += (hasBenefit ? [] : form.constants) + [(form.eligibleLabel, eligible)]
            terms.notes = [hasBenefit ? form.benefitNote : nil, form.note].compactMap(\.self)
        } else if settings.country?.form != nil {
            // The organization's text and signature were written for tax receipts.
            return terms
        }
        terms.notes += [settings.values[.legalText]].compactMap(\.self)
        terms.signatory = settings.values[.signatory]
        return terms
    }

    private func statement(
        _ period: StatementPeriod,
        on letterhead: DocumentLetterhead,
        carrying rows: [Receipt]
    ) -> GiftStatement {
        var numbers: [UInt64: String] = [:]
        for receipt in rows { for line in receipt.lines { numbers[line.gift] = receipt.printedNumber } }
        let entries = lines.map { line in
            var share = line.share(of: nil)
            if !rows.isEmpty { share.transaction = numbers[line.gift] ?? "" }
            return line.entry(on: line.date, share)
        }
        var statement = GiftStatement(
            letterhead: letterhead,
            donor: recipient.name,
            year: period.year,
            entries: entries
        )
        statement.donorAddress = recipient.address
        statement.isLetter = isLetter
        if let last = rows.last {
            var terms = ReceiptTerms()
            terms.notes = [last.taxForm?.letterNote, last.settings?.values[.legalText]].compactMap(\.self)
            // Nobody signs hundreds of letters by hand, so a letter has no empty line for a signature.
            if let name = last.settings?.values[.signatory] {
                if last.settings?.signature == nil { terms.notes.append(name) } else { terms.signatory = name }
            }
            statement.receiptTerms = terms
        }
        statement.number = number?.description
        statement.marks = marks
        statement.period = GiftStatement.Period(
            label: period.label,
            first: period.first.midnight,
            last: period.last.midnight,
            zone: issuer.timeZone.map { NamedTimeZone(storedOrUTC: $0).label }
        )
        return statement
    }

    /// Sums an amount over the lines. Use it only for a receipt, because a statement may mix currencies.
    package func sum(_ amount: (ReceiptLine) -> Int64) -> Money {
        Money(lines.reduce(0) { $0 + amount($1) }, lines[0].money.currency)
    }

    private var marks: RegisterMarks {
        var marks = RegisterMarks()
        marks.issuedAt = issuedAt.map { Int64($0.milliseconds) }
        marks.cancelledAt = cancelledAt.map { Int64($0.milliseconds) }
        marks.timeZone = issuer.timeZone
        marks.replaces = replaces.map(\.description)
        marks.replacedBy = replacedBy?.description
        return marks
    }
}

extension ReceiptSettings {
    fileprivate func text(of field: Field, in language: DocumentLanguage) -> String? {
        guard field == .exemptionDate else { return values[field] }
        return exemptionDate.map { LocalTime(milliseconds: $0.midnight, zone: nil).date(in: language) }
    }
}

extension ReceiptLine {
    func entry(on day: CalendarDate, _ share: GiftReceipt.Share) -> GiftStatement.Entry {
        func amount(_ minorUnits: Int64) -> Amount { Amount(Money(minorUnits, money.currency)) }
        var entry = GiftStatement.Entry(givenAt: day.midnight, share: share, returned: amount(returned))
        entry.benefit = benefit.map { .init($0, value: amount(valueReceived)) }
        entry.company = company
        entry.isRuledOut = isPlainSale
        entry.isGiftAided = isGiftAided
        entry.ineligible = company == nil ? net - eligible : net
        return entry
    }

    fileprivate func share(of organization: String?) -> GiftReceipt.Share {
        GiftReceipt.Share(cause: cause, organization: organization, transaction: "\(gift)", amount: Amount(money))
    }
}

extension CalendarDate {
    /// The start of the day in milliseconds since 1970. It uses UTC, because the date is already a local one.
    package var midnight: Int64 { Int64(daysSince1970) * .millisecondsPerDay }
}
