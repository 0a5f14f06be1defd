/// An invoice for tickets. It states no tax.
package struct TicketInvoice: Sendable {
    package let letterhead: DocumentLetterhead
    package let number: String
    /// The price after discounts and refunds.
    package let total: Amount
    package var marks = RegisterMarks()
    /// The company, the buyer and the postal address, with line breaks.
    package var recipient = ""
    package var reference: String?
    package var event = ""
    /// In minor units.
    package var lines: [(text: String, unitPrice: Int64?, amount: Int64)] = []
    package var due: Int64 = 0
    /// In milliseconds since 1970.
    package var payBy: Int64?
    package var bankDetails: String?
    /// The day of the event, as milliseconds in UTC.
    package var suppliedOn: Int64?
    package var note: String?

    package init(letterhead: DocumentLetterhead, number: String, total: Amount) {
        self.letterhead = letterhead
        self.number = number
        self.total = total
    }

    /// Lays out the invoice.
    package func document(in language: DocumentLanguage, _ size: PaperSize) -> Document {
        let common = InvoiceStrings.in(language)
        let strings = TicketInvoiceStrings(language)
        let title = "\(common.invoice) \(number)"
        let dueDate = payBy.map { LocalTime(milliseconds: $0, zone: marks.timeZone).date(in: language) }
        let supplyDate = suppliedOn.map { LocalTime(milliseconds: $0, zone: nil).date(in: language) }
        let optional = [
            (strings.dueDate, dueDate), (strings.reference, reference), (strings.event, event),
            (common.servedAt, supplyDate),
        ]
        let facts = (marks.facts(in: language) + optional.compactMap { name, value in value.map { (name, $0) } })
            .map { LabeledValue(DocumentText(own: $0), DocumentText(written: $1)) }
        var blocks = marks.banner(in: language) + letterhead.blocks
        blocks += recipient.split(separator: "\n").map { .paragraph(DocumentText(written: String($0)), .body, .left) }
        blocks += [.space(28), .title(DocumentText(own: title)), .space(20), .facts(facts), .space(24)]
        blocks += [.table(table(common, strings, language)), .space(24)]
        var notes = [due > 0 ? "\(strings.quote) \(number)." : strings.paid]
        if let bankDetails { notes.append(bankDetails) }
        if let note { notes.append(note) }
        blocks += notes.flatMap { [Block.paragraph(DocumentText(written: $0, lines: true), .body, .left), .space(8)] }
        return Document(
            title: title,
            language: language,
            author: letterhead.name,
            madeAt: marks.issuedAt ?? 0,
            size: size,
            foot: letterhead.foot,
            parts: [blocks]
        )
    }

    private func table(
        _ common: InvoiceStrings,
        _ strings: TicketInvoiceStrings,
        _ language: DocumentLanguage
    ) -> DocumentTable {
        let hasUnitPrices = lines.contains { $0.unitPrice != nil }
        func cell(_ minorUnits: Int64) -> DocumentTable.Cell {
            .amount(Amount(minorUnits, decimals: total.decimals, currency: total.currency))
        }
        func cells(_ text: DocumentText, _ minorUnits: Int64, each unitPrice: Int64? = nil) -> [DocumentTable.Cell] {
            guard hasUnitPrices else { return [.text(text), cell(minorUnits)] }
            return [.text(text), unitPrice.map(cell) ?? .empty, cell(minorUnits)]
        }
        var rows = lines.map { DocumentTable.Row(cells(DocumentText(written: $0.text), $0.amount, each: $0.unitPrice)) }
        let difference = total.minorUnits - lines.reduce(0) { $0 + $1.amount }
        if difference != 0 {
            rows.append(.init(cells(DocumentText(own: difference < 0 ? strings.less : strings.more), difference)))
        }
        rows.append(.init(cells(DocumentText(own: common.total), total.minorUnits), .sum))
        if due > 0, due < total.minorUnits { rows.append(.init(cells(DocumentText(own: strings.due), due), .sum)) }
        var columns: [DocumentTable.Column] = [
            .init(DocumentText(own: common.item)), .init(DocumentText(own: common.amount), .amount),
        ]
        if hasUnitPrices { columns.insert(.init(DocumentText(own: strings.unitPrice), .amount), at: 1) }
        return DocumentTable(columns, rows, language: language)
    }
}

/// The localized strings that ``TicketInvoice`` needs beside ``InvoiceStrings``.
struct TicketInvoiceStrings {
    let event: String
    let dueDate: String
    let reference: String
    let less: String
    let more: String
    let due: String
    let quote: String
    let paid: String
    let unitPrice: String

    init(_ language: DocumentLanguage) {
        switch language {
        case .english:
            unitPrice = "Unit price"
            event = "Event"
            dueDate = "Due on"
            reference = "Your reference"
            less = "Discounts and refunds"
            more = "Agreed addition"
            due = "Still to pay"
            quote = "When you pay, please quote"
            paid = "This invoice has been paid."
        case .german:
            unitPrice = "Einzelpreis"
            event = "Veranstaltung"
            dueDate = "Fällig am"
            reference = "Ihr Zeichen"
            less = "Nachlässe und Erstattungen"
            more = "Vereinbarter Aufschlag"
            due = "Noch zu zahlen"
            quote = "Bitte nennen Sie bei der Zahlung"
            paid = "Diese Rechnung ist bezahlt."
        case .spanish:
            unitPrice = "Precio unitario"
            event = "Evento"
            dueDate = "Vencimiento"
            reference = "Su referencia"
            less = "Descuentos y reembolsos"
            more = "Suplemento acordado"
            due = "Pendiente de pago"
            quote = "Al pagar, indique la referencia"
            paid = "Esta factura está pagada."
        case .french:
            unitPrice = "Prix unitaire"
            event = "Événement"
            dueDate = "Échéance"
            reference = "Votre référence"
            less = "Remises et remboursements"
            more = "Supplément convenu"
            due = "Reste à payer"
            quote = "Lors du paiement, merci d’indiquer"
            paid = "Cette facture est acquittée."
        }
    }
}
