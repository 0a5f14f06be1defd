/// The receipt for a settled gift. By default it makes no statement about taxes.
public struct GiftReceipt: Sendable {
    /// The part of a gift that went to one cause.
    public struct Share: Hashable, Sendable {
        public var cause: String
        /// The cause's organization; nil for a personal cause.
        public var organization: String?
        /// The transaction ID.
        public var transaction: String
        public var amount: Amount

        public init(cause: String, organization: String?, transaction: String, amount: Amount) {
            self.cause = cause
            self.organization = organization
            self.transaction = transaction
            self.amount = amount
        }
    }

    /// The payment method.
    public enum Source: Hashable, Sendable {
        case wallet
        case card
    }

    package var letterhead: DocumentLetterhead
    /// The donation ID.
    public var number: String
    /// The donor's name, if known.
    public var donor: String?
    /// When the gift was made, in milliseconds since 1970.
    public var givenAt: Int64
    public var source: Source
    public var total: Amount
    /// The amount refunded or being refunded; zero if none.
    public var returned: Amount
    public var shares: [Share]
    /// The IANA name of the zone that dates it; nil for UTC.
    package var timeZone: String?
    /// Replaces ``source``. The receipt then shows only the date of ``givenAt``, in UTC.
    package var offlineMethod: OfflinePaymentMethod?
    /// A brand such as PayPal, which is printed in place of a card.
    package var methodTitle: String?
    /// The donor's postal address, with line breaks.
    package var donorAddress: String?
    /// What the payer got in return. Without it, the receipt states that they got nothing.
    package var benefit: (text: String, value: Amount?)?
    /// Whether a payment with a ``benefit`` is a gift. Otherwise this is a receipt for tickets.
    package var isGift = false
    package var isGiftAided = false
    /// The payment that ``total`` is a part of.
    package var charge: Amount?
    /// The parts in which ``total`` was paid. The days are milliseconds in UTC.
    package var installments: [(day: Int64, amount: Amount, method: OfflinePaymentMethod)] = []
    /// The person that the gift honours.
    package var dedication: String?
    package var marks = RegisterMarks()
    package var terms = ReceiptTerms()

    package init(
        letterhead: DocumentLetterhead,
        number: String,
        donor: String?,
        givenAt: Int64,
        source: Source,
        total: Amount,
        returned: Amount,
        shares: [Share]
    ) {
        self.letterhead = letterhead
        self.number = number
        self.donor = donor
        self.givenAt = givenAt
        self.source = source
        self.total = total
        self.returned = returned
        self.shares = shares
    }

    /// Lays out the receipt.
    public func document(in language: DocumentLanguage, _ size: PaperSize = .a4) -> Document {
        let strings = ReceiptStrings.in(language)
        let isReturned = returned.minorUnits >= total.minorUnits
        let title = title(in: language)
        var blocks = marks.banner(in: language) + letterhead.blocks
        // A tax receipt has more to say, and is set closer.
        let gap = Block.space(terms.title == nil ? 28 : 12)
        blocks.append(
            terms.title == nil ? .title(DocumentText(own: title)) : .paragraph(DocumentText(own: title), .heading)
        )
        if terms.title == nil, !isForTickets {
            blocks += [
                .space(4), .paragraph(DocumentText(own: isReturned ? strings.returnedAll : strings.thanks), .lead),
            ]
        }
        let facts = facts(in: language).map { LabeledValue(DocumentText(own: $0), DocumentText(written: $1)) }
        blocks += [gap, .facts(facts), gap, .table(table(strings, language)), gap]
        if benefit == nil {
            blocks.append(.paragraph(DocumentText(own: strings.nothingInReturn), TextStyle(9.5, colour: .soft)))
        }
        return Document(
            title: "\(title) \(number)",
            language: language,
            author: letterhead.name,
            madeAt: givenAt,
            size: size,
            foot: letterhead.foot,
            parts: [blocks + terms.closing(in: language)]
        )
    }

    private var isForTickets: Bool { benefit != nil && !isGift }

    package func title(in language: DocumentLanguage) -> String {
        terms.title ?? (isForTickets ? RegisterStrings(language).ticketsTitle : ReceiptStrings.in(language).title)
    }

    /// Returns the paragraphs below the table.
    package func notes(in language: DocumentLanguage) -> [String] {
        (benefit == nil ? [ReceiptStrings.in(language).nothingInReturn] : []) + terms.texts(in: language)
    }

    /// Returns labels and values. The values may be user input.
    package func facts(in language: DocumentLanguage) -> [(String, String)] {
        let strings = ReceiptStrings.in(language)
        let time = LocalTime(milliseconds: givenAt, zone: offlineMethod == nil ? timeZone : nil)
        let clock =
            offlineMethod == nil ? ", \(time.time(in: language)) \(time.zoneLabel.map { "(\($0))" } ?? "UTC")" : ""
        var facts = [(strings.number, number), (strings.date, time.date(in: language) + clock)]
        if let donor {
            let text = ([donor] + (donorAddress ?? "").split(separator: "\n").map(String.init)).joined(separator: ", ")
            facts.append((strings.from, text))
        }
        if let dedication { facts.append((RegisterStrings(language).dedication, dedication)) }
        let online = source == .wallet ? strings.wallet : methodTitle ?? strings.card
        for part in installments {
            let day = LocalTime(milliseconds: part.day, zone: nil).date(in: language)
            let words = [day, part.amount.text(in: language), part.method.name(in: language)].compactMap(\.self)
            facts.append((RegisterStrings(language).installment, words.joined(separator: ", ")))
        }
        if installments.isEmpty, let method = offlineMethod == nil ? online : offlineMethod?.name(in: language) {
            facts.append((strings.paidWith, method))
        }
        var more = terms.facts + (isGiftAided ? [("Gift Aid", RegisterStrings(language).giftAid)] : [])
        if let benefit, !benefit.text.isEmpty {
            let labels = RegisterStrings(language)
            let value = benefit.value.map { [(labels.value, $0.text(in: language))] } ?? []
            more = [(labels.received, benefit.text)] + value + more
        }
        if let charge { more.insert((RegisterStrings(language).charge, charge.text(in: language)), at: 0) }
        return facts + marks.facts(in: language) + more
    }

    private func table(_ strings: ReceiptStrings, _ language: DocumentLanguage) -> DocumentTable {
        var rows = shares.map { share in
            DocumentTable.Row([
                .text(DocumentText(written: share.cause), more: DocumentText(written: share.organization ?? "")),
                .figure(DocumentText(own: share.transaction)), .amount(share.amount),
            ])
        }
        rows.append(DocumentTable.Row([.text(DocumentText(own: strings.total)), .empty, .amount(total)], .sum))
        if returned.minorUnits > 0 {
            let left = Amount(
                total.minorUnits - returned.minorUnits,
                decimals: total.decimals,
                currency: total.currency
            )
            rows.append(
                DocumentTable.Row(
                    [.text(DocumentText(own: strings.returned)), .empty, .amount(returned.negated)],
                    .note
                )
            )
            let label = isForTickets ? strings.total : strings.left
            rows.append(DocumentTable.Row([.text(DocumentText(own: label)), .empty, .amount(left)], .sum))
        }
        let isPlainSale = isForTickets && benefit?.value == nil
        return DocumentTable(
            [
                .init(DocumentText(own: isPlainSale ? TicketInvoiceStrings(language).event : strings.cause)),
                .init(DocumentText(own: strings.transaction), .figure),
                .init(DocumentText(own: strings.amount), .amount),
            ],
            rows,
            language: language
        )
    }
}
