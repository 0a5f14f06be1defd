import DomainCore

/// An invoice or a credit note for an associate's work.
///
/// Its content is exposed as facts and lines, so that the page to print shows the same as the PDF.
package struct InvoiceDocument: Sendable {
    /// The amounts of the bill. A credit note has the amounts that it returns, as positive numbers.
    package struct Amounts: Sendable {
        package var baseFee: Int64 = 0
        package var time: Int64 = 0
        package var surcharge: Int64 = 0
        package var discount: Int64 = 0
        package var tax: Int64 = 0
        package var tip: Int64 = 0
        package var total: Amount

        package init(total: Amount) { self.total = total }
    }

    package enum Source: Sendable {
        case wallet
        case card
        case cash
        /// A brand such as PayPal.
        case other(String)
    }

    package struct Line: Hashable, Sendable {
        package let name: String
        package let amount: Amount
        package let isSum: Bool
    }

    package let letterhead: DocumentLetterhead
    /// The IANA name of the zone that dates it; nil for UTC.
    package var timeZone: String?
    package var number = ""
    /// For a credit note, the number of the invoice that it corrects.
    package var corrects: String?
    package var order = ""
    package var seller = ""
    package var buyer = ""
    package var service = ""
    /// In milliseconds since 1970.
    package var issuedAt: Int64 = 0
    package var servedAt: Int64 = 0
    /// The billed minutes, or nil if the bill is a cancellation fee.
    package var minutes: Int?
    package var taxBasisPoints = 0
    /// Nil if there was nothing to pay.
    package var source: Source?
    package let amounts: Amounts
    package let language: DocumentLanguage

    package init(_ amounts: Amounts, on letterhead: DocumentLetterhead, in language: DocumentLanguage) {
        self.letterhead = letterhead
        self.amounts = amounts
        self.language = language
    }

    private var strings: InvoiceStrings { .in(language) }

    package var title: String { "\(corrects == nil ? strings.invoice : strings.creditNote) \(number)" }

    package var columns: (item: String, amount: String) { (strings.item, strings.amount) }

    /// The sentence below the total.
    package var note: String {
        guard let source else { return strings.nothingToPay }
        return (corrects == nil ? strings.paid : strings.returned)(source)
    }

    /// The values may be user input.
    package var facts: [(name: String, value: String)] {
        func date(_ time: Int64) -> String { LocalTime(milliseconds: time, zone: timeZone).date(in: language) }
        let all: [(String, String?)] = [
            (strings.date, date(issuedAt)), (strings.corrects, corrects), (strings.seller, seller),
            (strings.buyer, buyer),
            (strings.service, service), (strings.servedAt, date(servedAt)), (strings.order, order),
        ]
        return all.compactMap { name, value in value.map { (name, UserText.cleaned($0)) } }
    }

    /// The last line is the total. A credit note's amounts are negative.
    package var lines: [Line] {
        var lines: [Line] = []
        func add(_ name: String, _ minorUnits: Int64, isSum: Bool = false, evenIfZero: Bool = false) {
            guard minorUnits != 0 || isSum || evenIfZero else { return }
            let amount = Amount(minorUnits, decimals: amounts.total.decimals, currency: amounts.total.currency)
            lines.append(Line(name: name, amount: corrects == nil ? amount : amount.negated, isSum: isSum))
        }
        add(minutes == nil ? strings.cancelFee : strings.baseFee, amounts.baseFee)
        // A credit note returns a share of the time, not a number of minutes.
        add(corrects == nil ? "\(strings.time), \(minutes ?? 0)\u{A0}min" : strings.time, amounts.time)
        add(strings.surcharge, amounts.surcharge)
        add(strings.discount, -amounts.discount)
        if taxBasisPoints > 0 {
            add(strings.net, amounts.total.minorUnits - amounts.tax - amounts.tip, isSum: true)
            add("\(strings.tax), \(taxRate)\u{A0}%", amounts.tax, evenIfZero: true)
        }
        add(strings.tip, amounts.tip)
        add(strings.total, amounts.total.minorUnits, isSum: true)
        return lines
    }

    /// `8.1` for 810 basis points.
    private var taxRate: String {
        let (whole, hundredths) = taxBasisPoints.quotientAndRemainder(dividingBy: 100)
        guard hundredths > 0 else { return "\(whole)" }
        let separator = language.moneyFormat.decimalSeparator
        return "\(whole)\(separator)\(hundredths / 10)\(hundredths % 10 == 0 ? "" : "\(hundredths % 10)")"
    }

    /// Lays out the document.
    package func document(_ size: PaperSize) -> Document {
        let table = DocumentTable(
            [.init(DocumentText(own: columns.item)), .init(DocumentText(own: columns.amount), .amount)],
            lines.map {
                DocumentTable.Row([.text(DocumentText(own: $0.name)), .amount($0.amount)], $0.isSum ? .sum : .entry)
            },
            language: language
        )
        let facts = facts.map { LabeledValue(DocumentText(own: $0.name), DocumentText(written: $0.value)) }
        return Document(
            title: title,
            language: language,
            author: letterhead.name,
            madeAt: issuedAt,
            size: size,
            foot: letterhead.foot,
            parts: [
                letterhead.blocks + [
                    .title(DocumentText(own: title)), .space(28),
                    .facts(facts), .space(30), .table(table), .space(24),
                    .paragraph(DocumentText(own: note), TextStyle(9.5, colour: .soft)),
                ]
            ]
        )
    }
}
