/// A printable one-page ticket whose code can be scanned at arm's length.
public struct TicketDocument: Sendable {
    /// The admission code, or the reason why there is none.
    public enum Code: Sendable {
        case valid(SquarePattern)
        /// The ticket has been used for admission.
        case used
        /// The ticket has ended, with or without a refund.
        case cancelled
        /// The payment is disputed.
        case suspended
    }

    package var letterhead: DocumentLetterhead
    public var number: String
    /// The event's name.
    public var event: String
    /// The organizer; nil for a personal event.
    public var organization: String?
    /// The start in milliseconds since 1970; nil if not set.
    public var starts: Int64?
    /// The end in milliseconds since 1970; nil if not set.
    public var ends: Int64?
    /// The IANA time zone in which times are shown; nil for UTC.
    public var timeZone: String?
    /// The venue.
    public var place: String?
    /// The name of the ticket type.
    public var type: String
    public var price: Amount
    /// The attendee's name, if known.
    public var holder: String?
    /// When the ticket was issued, in milliseconds since 1970.
    public var madeAt: Int64
    public var code: Code
    /// The code for typing at the door.
    package var shortCode: String?

    package init(
        letterhead: DocumentLetterhead,
        number: String,
        event: String,
        organization: String? = nil,
        starts: Int64? = nil,
        ends: Int64? = nil,
        timeZone: String? = nil,
        place: String? = nil,
        type: String,
        price: Amount,
        holder: String? = nil,
        madeAt: Int64,
        code: Code
    ) {
        self.letterhead = letterhead
        self.number = number
        self.event = event
        self.organization = organization
        self.starts = starts
        self.ends = ends
        self.timeZone = timeZone
        self.place = place
        self.type = type
        self.price = price
        self.holder = holder
        self.madeAt = madeAt
        self.code = code
    }

    /// Lays out one ticket per page.
    ///
    /// - Parameter tickets: Must not be empty.
    public static func document(
        _ tickets: [TicketDocument],
        in language: DocumentLanguage,
        _ size: PaperSize = .a4
    ) -> Document {
        guard let first = tickets.first else { preconditionFailure("tickets must not be empty") }
        let strings = TicketStrings.in(language)
        var document = Document(
            title: "\(strings.ticket) \(first.number): \(first.event)",
            language: language,
            author: first.letterhead.name,
            madeAt: first.madeAt,
            size: size,
            foot: first.letterhead.foot,
            parts: tickets.map { $0.blocks(strings, language) }
        )
        document.hasPageNumbers = false
        return document
    }

    /// 75 mm, which phones and scanners read from half a metre.
    private static let codeWidth = 212.0

    private func blocks(_ strings: TicketStrings, _ language: DocumentLanguage) -> [Block] {
        var blocks = letterhead.blocks + [.title(DocumentText(written: event))]
        if let organization, organization != letterhead.name {
            blocks += [.space(4), .paragraph(DocumentText(written: organization), .lead, .left)]
        }
        blocks += [
            .space(30),
            .beside([.largeFacts(facts(strings, language))], right(strings), width: Self.codeWidth, gap: 32),
            .space(36), .rule(), .space(12),
        ]
        if case .valid = code {
            blocks.append(.paragraph(DocumentText(own: strings.advice), TextStyle(9.5, colour: .soft)))
        }
        return blocks
    }

    private func right(_ strings: TicketStrings) -> [Block] {
        let number = DocumentText(own: Self.grouped(number))
        let reason: String
        switch code {
        case .valid(let pattern):
            var blocks: [Block] = [.pattern(pattern), .space(12)]
            if let shortCode {
                blocks += [.paragraph(DocumentText(own: shortCode), TextStyle(24, isBold: true), .centre), .space(12)]
            }
            return blocks + [
                .paragraph(DocumentText(own: strings.number), .small, .centre),
                .paragraph(number, TextStyle(13, isBold: true), .centre),
            ]
        case .used: reason = strings.used
        case .cancelled: reason = strings.cancelled
        case .suspended: reason = strings.suspended
        }
        return [
            .heading(DocumentText(own: reason)), .space(16),
            .largeFacts([LabeledValue(DocumentText(own: strings.number), number)]),
        ]
    }

    private func facts(_ strings: TicketStrings, _ language: DocumentLanguage) -> [LabeledValue] {
        var facts: [LabeledValue] = []
        if let starts {
            let (day, time) = when(starts, strings, language)
            facts.append(LabeledValue(DocumentText(own: strings.when), DocumentText(own: day), more: time))
        }
        if let place { facts.append(LabeledValue(DocumentText(own: strings.place), DocumentText(written: place))) }
        let price = price.minorUnits == 0 ? strings.free : price.text(in: language)
        facts.append(
            LabeledValue(DocumentText(own: strings.type), DocumentText(written: type), more: DocumentText(own: price))
        )
        if let holder { facts.append(LabeledValue(DocumentText(own: strings.name), DocumentText(written: holder))) }
        return facts
    }

    /// Returns the date, and the time range with its zone.
    private func when(_ starts: Int64, _ strings: TicketStrings, _ language: DocumentLanguage) -> (String, DocumentText)
    {
        let start = LocalTime(milliseconds: starts, zone: timeZone)
        let end = ends.map { LocalTime(milliseconds: $0, zone: timeZone) }
        let clock = start.place.map { "\(strings.timeIn) \($0)" } ?? start.zoneLabel ?? "UTC"
        var times = start.time(in: language)
        if let end, end != start {
            let day = end.isOnSameDay(as: start) ? "" : end.dateWithWeekday(in: language) + ", "
            times += " – \(day)\(end.time(in: language))"
        }
        return (start.dateWithWeekday(in: language), DocumentText(own: "\(times) (\(clock))"))
    }

    /// Groups digits in fours, for reading aloud.
    private static func grouped(_ number: String) -> String {
        var rest = number[...]
        var groups: [Substring] = []
        while !rest.isEmpty {
            groups.append(rest.prefix(4))
            rest = rest.dropFirst(4)
        }
        return groups.joined(separator: " ")
    }
}
