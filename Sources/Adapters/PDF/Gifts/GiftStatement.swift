/// An annual statement of a donor's settled gifts.
public struct GiftStatement: Sendable {
    /// The part of one gift that went to one cause.
    public struct Entry: Hashable, Sendable {
        /// When the gift was made, in milliseconds since 1970.
        public var givenAt: Int64
        public var share: GiftReceipt.Share
        /// The amount refunded or being refunded; zero if none.
        public var returned: Amount
        package var benefit: Benefit?
        /// The company whose gift it is.
        package var company: String?
        /// The part of the remaining amount that is no gift of this donor, in minor units.
        package var ineligible: Int64 = 0
        /// Whether the organization gives no tax receipt for it.
        package var isRuledOut = false
        package var isGiftAided = false

        public init(givenAt: Int64, share: GiftReceipt.Share, returned: Amount) {
            self.givenAt = givenAt
            self.share = share
            self.returned = returned
        }
    }

    /// What a donor received in return.
    package struct Benefit: Hashable, Sendable {
        let text: String
        let value: Amount

        package init(_ text: String, value: Amount) {
            self.text = text
            self.value = value
        }
    }

    package var letterhead: DocumentLetterhead
    /// The donor's name, if known.
    public var donor: String?
    /// The calendar year in UTC.
    public var year: Int
    /// The gifts, oldest first.
    public var entries: [Entry]
    /// The donor's postal address, with line breaks.
    package var donorAddress: String?
    /// Replaces ``year``. The entries' times then stand for local dates.
    package var period: Period?
    package var number: String?
    package var marks = RegisterMarks()
    /// Whether it greets and thanks the donor.
    package var isLetter = false
    /// The closing of the tax receipts that are printed as its rows, with their numbers in place of the transactions.
    package var receiptTerms: ReceiptTerms?

    /// A tax year.
    package struct Period: Hashable, Sendable {
        /// For example `2026/27`.
        let label: String
        /// The first and the last day, as milliseconds in UTC.
        let first: Int64
        let last: Int64
        let zone: String?

        package init(label: String, first: Int64, last: Int64, zone: String?) {
            self.label = label
            self.first = first
            self.last = last
            self.zone = zone
        }

        func text(in language: DocumentLanguage) -> String {
            let days = [first, last].map { LocalTime(milliseconds: $0, zone: nil).date(in: language) }
            return days.joined(separator: " – ") + (zone.map { " (\($0))" } ?? "")
        }
    }

    package init(letterhead: DocumentLetterhead, donor: String?, year: Int, entries: [Entry]) {
        self.letterhead = letterhead
        self.donor = donor
        self.year = year
        self.entries = entries
    }

    /// Lays out the statement.
    public func document(in language: DocumentLanguage, _ size: PaperSize = .a4) -> Document {
        let strings = ReceiptStrings.in(language)
        let ofYear = StatementStrings(language, period?.label ?? "\(year)")
        var blocks = marks.banner(in: language) + letterhead.blocks + opening(strings, ofYear, language)
        if entries.isEmpty {
            blocks.append(.paragraph(DocumentText(own: ofYear.nothing)))
        } else {
            let inReturn = entries.contains { $0.benefit != nil } ? ofYear.nothingElseInReturn : ofYear.nothingInReturn
            let note = DocumentText(
                own: "\(period.map { $0.text(in: language) + "." } ?? ofYear.dates) \(inReturn) "
                    + RegisterStrings(language).summary
            )
            blocks.append(.table(table(strings, ofYear, language)))
            // The closing of the receipts says the same about their rows.
            if receiptTerms == nil || entries.contains(where: \.share.transaction.isEmpty) {
                blocks += [.space(isLetter ? 8 : 24), .paragraph(note, TextStyle(9.5, colour: .soft))]
            }
        }
        return Document(
            title: ofYear.title,
            language: language,
            author: letterhead.name,
            madeAt: entries.last?.givenAt ?? 0,
            size: size,
            foot: letterhead.foot,
            parts: [blocks + (receiptTerms?.closing(in: language) ?? [])]
        )
    }

    private func opening(_ strings: ReceiptStrings, _ ofYear: StatementStrings, _ language: DocumentLanguage) -> [Block]
    {
        let title = DocumentText(own: ofYear.title)
        var blocks: [Block] = [isLetter ? .paragraph(title, .heading) : .title(title)]
        if let donor { blocks += [.space(4), .paragraph(DocumentText(written: donor), .lead, .left)] }
        if let donorAddress {
            blocks.append(.paragraph(DocumentText(written: donorAddress, lines: true), .body, .left))
        }
        let facts = number.map { [(strings.number, $0)] + marks.facts(in: language) } ?? []
        guard isLetter, let donor else {
            let values = facts.map { LabeledValue(DocumentText(own: $0), DocumentText(own: $1)) }
            return blocks + (facts.isEmpty ? [] : [.space(16), .facts(values)]) + [.space(30)]
        }
        // A letter is set closer, so that twelve gifts fit on its page.
        let line = DocumentText(own: facts.map { "\($0) \($1)" }.joined(separator: " · "))
        let word = DocumentText(own: ofYear.greeting.opening)
        let mark = DocumentText(own: ofYear.greeting.mark)
        blocks += [.space(6), .paragraph(line, TextStyle(9.5, colour: .soft)), .space(8)]
        blocks.append(.paragraph("\(word) \(DocumentText(written: donor))\(mark)", .body, .left))
        return blocks + [.paragraph(DocumentText(own: ofYear.thanks), .body, .left), .space(8)]
    }

    private func table(
        _ strings: ReceiptStrings,
        _ ofYear: StatementStrings,
        _ language: DocumentLanguage
    ) -> DocumentTable {
        var rows: [DocumentTable.Row] = []
        var sums: [String: Amount] = [:]
        for entry in entries {
            let share = entry.share
            let returned = entry.returned
            let date = LocalTime(milliseconds: entry.givenAt, zone: nil).date(in: language)
            rows.append(
                DocumentTable.Row([
                    .text(DocumentText(own: date)),
                    .text(DocumentText(written: share.cause), more: DocumentText(written: share.organization ?? "")),
                    .figure(DocumentText(own: share.transaction)), .amount(share.amount),
                ])
            )
            if returned.minorUnits > 0 {
                let cells: [DocumentTable.Cell] = [
                    .empty, .text(DocumentText(own: strings.returned)), .empty, .amount(returned.negated),
                ]
                rows.append(DocumentTable.Row(cells, .note))
            }
            rows += remarks(on: entry, ofYear, language).map {
                DocumentTable.Row([.empty, .text($0), .empty, .empty], .note)
            }
            let known = sums[share.amount.currency]?.minorUnits ?? 0
            sums[share.amount.currency] = Amount(
                known + share.amount.minorUnits - returned.minorUnits,
                decimals: share.amount.decimals,
                currency: share.amount.currency
            )
        }
        for sum in sums.values.sorted(by: { $0.currency < $1.currency }) {
            rows.append(
                DocumentTable.Row([.text(DocumentText(own: strings.total)), .empty, .empty, .amount(sum)], .sum)
            )
            let ineligible = entries.filter { $0.share.amount.currency == sum.currency }.reduce(0) {
                $0 + $1.ineligible
            }
            guard ineligible > 0 else { continue }
            let rest = Amount(sum.minorUnits - ineligible, decimals: sum.decimals, currency: sum.currency)
            rows.append(
                DocumentTable.Row([.empty, .text(DocumentText(own: ofYear.eligible)), .empty, .amount(rest)], .note)
            )
        }
        let columns: [DocumentTable.Column] = [
            .init(DocumentText(own: strings.date)), .init(DocumentText(own: strings.cause)),
            .init(DocumentText(own: receiptTerms == nil ? strings.transaction : strings.number), .figure),
            .init(DocumentText(own: strings.amount), .amount),
        ]
        return DocumentTable(columns, rows, language: language, isDense: true)
    }

    private func remarks(on entry: Entry, _ ofYear: StatementStrings, _ language: DocumentLanguage) -> [DocumentText] {
        var remarks: [DocumentText] = []
        if let benefit = entry.benefit {
            let value = DocumentText(own: "\(RegisterStrings(language).value) \(benefit.value.text(in: language))")
            remarks.append("\(value) (\(DocumentText(written: benefit.text)))")
        }
        if let company = entry.company { remarks.append("\(DocumentText(own: ofYear.paidFor)) \(company)") }
        if entry.isRuledOut { remarks.append(DocumentText(own: ofYear.ruledOut)) }
        if entry.isGiftAided { remarks.append(DocumentText(own: ofYear.giftAid)) }
        return remarks
    }
}

/// The localized strings of a statement.
private struct StatementStrings {
    let title: String
    let nothing: String
    let dates: String
    let nothingInReturn: String
    let nothingElseInReturn: String
    let paidFor: String
    let ruledOut: String
    let eligible: String
    let giftAid: String
    let greeting: (opening: String, mark: String)
    let thanks: String

    init(_ language: DocumentLanguage, _ year: String) {
        switch language {
        case .english:
            title = "Your gifts in \(year)"
            nothing = "There are no gifts in \(year)."
            dates = "Dates are in UTC."
            nothingInReturn = "You received no goods or services for these gifts."
            nothingElseInReturn = "Apart from those listed, you received no goods or services for these gifts."
            paidFor = "On behalf of"
            ruledOut = "Not eligible for a tax receipt"
            eligible = "Of which eligible as a gift"
            giftAid = "With a Gift Aid declaration"
            greeting = ("Dear", ",")
            thanks = "Thank you for your support. We have received these gifts from you."
        case .german:
            title = "Ihre Spenden \(year)"
            nothing = "Im Jahr \(year) gibt es keine Spenden."
            dates = "Daten in UTC."
            nothingInReturn = "Sie haben für diese Spenden keine Waren oder Dienstleistungen erhalten."
            nothingElseInReturn = "Außer den genannten haben Sie für diese Spenden keine Gegenleistungen erhalten."
            paidFor = "Im Namen von"
            ruledOut = "Ohne Zuwendungsbestätigung"
            eligible = "Davon als Spende anrechenbar"
            giftAid = "Mit Gift-Aid-Erklärung"
            greeting = ("Guten Tag", ",")
            thanks = "vielen Dank für Ihre Unterstützung. Diese Spenden haben wir von Ihnen erhalten."
        case .spanish:
            title = "Sus donaciones de \(year)"
            nothing = "No hay donaciones en \(year)."
            dates = "Fechas en UTC."
            nothingInReturn = "No ha recibido bienes ni servicios a cambio de estas donaciones."
            nothingElseInReturn =
                "Salvo los indicados, no ha recibido bienes ni servicios a cambio de estas donaciones."
            paidFor = "En nombre de"
            ruledOut = "Sin derecho a certificado fiscal"
            eligible = "Parte computable como donación"
            giftAid = "Con declaración de Gift Aid"
            greeting = ("Hola,", ":")
            thanks = "Gracias por su apoyo. Estas son las donaciones que hemos recibido de usted."
        case .french:
            title = "Vos dons en \(year)"
            nothing = "Il n'y a pas de don en \(year)."
            dates = "Dates en UTC."
            nothingInReturn = "Vous n'avez reçu ni bien ni service en échange de ces dons."
            nothingElseInReturn = "Hormis ceux indiqués, vous n'avez reçu ni bien ni service en échange de ces dons."
            paidFor = "Au nom de"
            ruledOut = "Sans reçu fiscal"
            eligible = "Dont montant admissible comme don"
            giftAid = "Avec déclaration Gift Aid"
            greeting = ("Bonjour", ",")
            thanks = "Merci pour votre soutien. Voici les dons que nous avons reçus de votre part."
        }
    }
}
