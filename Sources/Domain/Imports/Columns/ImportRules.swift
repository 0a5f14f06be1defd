package import DomainCore
import DomainDonors

/// Decides which rows of a file are gifts: the columns that may say otherwise, and the organizer's choices. It also
/// holds the answers about single rows, and the flags that say which features the import has.
package struct ImportRules: Record, Hashable {
    package static let maxExcludedLines = 2_000

    var filters: [ImportFilter] = []
    /// Whether to include the rows with a value, by ``ImportFilter/Value/id``. Only answers and changed defaults are
    /// stored.
    var choices: [UInt64: Bool] = [:]
    /// The lines that staff have unticked, or that an earlier decision has left out.
    package internal(set) var excludedLines: Set<Int> = []
    /// The organization's zone. Without one, days are taken as written.
    var timeZone: String?
    /// Whether the file has negative amounts. In such a file, a refund with a positive amount is money that came in.
    var hasNegativeAmounts = false
    var hasChosenExtraColumns = false
    /// Whether every date is a spreadsheet's serial number. A single number among dates is more likely a mistake.
    var hasSerialDates = false
    /// False if the import was stored below level 5. The members below require this.
    package private(set) var isPlanned = false
    /// Staff's answers, by line number.
    var answers: [Int: ImportAnswer] = [:]
    /// The cause of each fund, by ``ImportForecast/Fund/number``. Other rows go to the import's own cause.
    var funds: [UInt64: EventID] = [:]
    /// Whether a row may void a gift only if staff have answered so. Confirming sets this. An import that the API
    /// confirmed below level 9 may still be running without it, and then voids the gift that a row contradicts.
    var asksFirst = false
    /// Whether the gifts got tax receipts, or were claimed for Gift Aid, elsewhere. If nil, nobody has said, and the
    /// gifts get no tax receipt here, and only a claim that sets `includeImported` has them.
    package internal(set) var certifiedElsewhere: Bool?
    /// False if the import was stored below level 6. The members below require this.
    var keepsDecisions = false
    /// Whether the file is a statement of the organization's bank account. Nil if nobody has said, about this file or
    /// an earlier one with the same headers.
    package internal(set) var isBank: Bool?
    /// The lines that staff have ticked again, whatever earlier imports have decided.
    var retickedLines: Set<Int> = []
    /// The lines that staff have said are further payments, although they equal a decided line.
    package internal(set) var separateLines: Set<Int> = []
    /// The lines that match an order. A warning word such as `invoice` does not leave these lines out.
    var orderLines: Set<Int> = []
    /// The donors that staff have named, by line number, and by ``ImportPlan/Question/payer`` if that payer's lines
    /// agree. They are removed when the import is done.
    var donors: [UInt64: DonorChoice] = [:]
    /// Whether confirming only stores the lines, for staff to decide.
    var reconciles = false
    /// Whether the file was uploaded at level 9 or above. Only then is a row whose email address is not valid booked
    /// without it, and a row in Unicode compared with its readings in the legacy encodings.
    var isFromLevel9 = false
    package var unknownFields = UnknownFields()

    init(timeZone: String?, isPlanned: Bool = false) {
        self.timeZone = timeZone
        self.isPlanned = isPlanned
    }

    /// Returns whether money that went out to a donor is a refund, or nil if nobody has said.
    func isRefund(_ line: Int) -> Bool? {
        keepsDecisions && answers[line] == .deduct ? true : choices[ImportFilter.Value.possibleRefund.id]
    }

    /// Returns whether to deduct a row that only resembles a refund. A bank's line is deducted only if an answer
    /// confirms it. Any other row is deducted unless an answer denies it.
    func isPresumedRefund(_ line: Int) -> Bool { isBank == true ? answers[line] == .deduct : answers[line] != .skip }

    /// Returns whether a line pays for tickets. No refund in the file is deducted from such a line.
    func paysForTickets(_ line: Int) -> Bool {
        orderLines.contains(line) && answers[line] != .book && answers[line] != .assign
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        filters = try reader.records(1)
        for id in try reader.numbers(2) { choices[id] = true }
        for id in try reader.numbers(3) { choices[id] = false }
        excludedLines = Set(try reader.numbers(4).map { Int(clamping: $0) })
        timeZone = try reader.text(ifPresent: 5)
        hasNegativeAmounts = try reader.flag(6)
        hasChosenExtraColumns = try reader.flag(7)
        hasSerialDates = try reader.flag(ifPresent: 8) ?? false
        isPlanned = try reader.flag(ifPresent: 9) ?? false
        for number in try reader.numbers(10) { answers[Int(number >> 4)] = ImportAnswer(rawValue: number & 15) }
        for (fund, event) in zip(try reader.numbers(11), try reader.records(12, as: DonorReference.self)) {
            funds[fund] = EventID(event.id)
        }
        asksFirst = try reader.flag(ifPresent: 13) ?? false
        certifiedElsewhere = try reader.flag(ifPresent: 14)
        keepsDecisions = try reader.flag(ifPresent: 15) ?? false
        isBank = try reader.flag(ifPresent: 16)
        retickedLines = Set(try reader.numbers(17).map { Int(clamping: $0) })
        separateLines = Set(try reader.numbers(18).map { Int(clamping: $0) })
        orderLines = Set(try reader.numbers(19).map { Int(clamping: $0) })
        for (payer, donor) in zip(try reader.numbers(20), try reader.records(21, as: DonorChoice.self)) {
            donors[payer] = donor
        }
        reconciles = try reader.flag(ifPresent: 22) ?? false
        isFromLevel9 = try reader.flag(ifPresent: 30) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.records(1, filters)
        writer.numbers(2, choices.filter(\.value).keys.sorted())
        writer.numbers(3, choices.filter { !$0.value }.keys.sorted())
        writer.numbers(4, excludedLines.sorted().map { UInt64($0) })
        writer.text(5, timeZone)
        writer.flag(6, hasNegativeAmounts)
        writer.flag(7, hasChosenExtraColumns)
        writer.flag(8, hasSerialDates ? true : nil)
        writer.flag(9, isPlanned ? true : nil)
        writer.numbers(10, answers.map { UInt64($0) << 4 | $1.rawValue }.sorted())
        let chosen = funds.sorted { $0.key < $1.key }
        writer.numbers(11, chosen.map(\.key))
        writer.records(12, chosen.map { DonorReference($0.value) })
        writer.flag(13, asksFirst ? true : nil)
        writer.flag(14, certifiedElsewhere)
        writer.flag(15, keepsDecisions ? true : nil)
        writer.flag(16, isBank)
        writer.numbers(17, retickedLines.sorted().map { UInt64($0) })
        writer.numbers(18, separateLines.sorted().map { UInt64($0) })
        writer.numbers(19, orderLines.sorted().map { UInt64($0) })
        let named = donors.sorted { $0.key < $1.key }
        writer.numbers(20, named.map(\.key))
        writer.records(21, named.map(\.value))
        writer.flag(22, reconciles ? true : nil)
        writer.flag(30, isFromLevel9 ? true : nil)
    }
}

/// A column whose values may show that a row is not a gift.
struct ImportFilter: Record, Hashable {
    /// The raw values are persisted.
    enum Kind: UInt64 {
        case status = 1
        case type, direction, dispute
        /// A column such as `Paid` or `Captured`, in which a gift has a yes, a date or an amount.
        case confirmation
        /// A column such as `Refunded` or `Cancelled on`, which is empty for a gift.
        case cancellation
        /// Amounts of unknown meaning that only some rows have.
        case amounts
        /// Free text, which matters only if it has a warning word.
        case text
    }

    /// A group of cells that are included or left out together.
    struct Value {
        let id: UInt64
        /// Nil for a doubt about the row as a whole.
        let column: Int?
        let label: String
        let meaning: ValueMeaning

        init(_ label: String, _ meaning: ValueMeaning, in column: Int? = nil) {
            let words = label.searchWords
            id = importHash("\(column ?? -1) \(meaning) \(words.isEmpty ? label : words.joined(separator: " "))")
            self.column = column
            self.label = String(label.unicodeScalars.prefix(80))
            self.meaning = meaning
        }
    }

    let column: Int
    let kind: Kind
    /// Whether the values are grouped by their meaning, because there are too many to list.
    var isGrouped = false
    var unknownFields = UnknownFields()

    init(_ kind: Kind, column: Int) {
        self.kind = kind
        self.column = column
    }

    /// Returns nil if the cell says nothing.
    func value(of cell: String) -> Value? {
        guard let (label, meaning) = reading(cell, cell.searchWords) else { return nil }
        return Value(isGrouped ? Self.group(meaning) : label, meaning, in: column)
    }

    private func reading(_ cell: String, _ words: [String]) -> (String, ValueMeaning)? {
        let word = words.joined()
        let isNothing = ImportVocabulary.no.contains(word) || word.allSatisfy { $0 == "0" } || word == "na"
        let isSomething = ImportVocabulary.yes.contains(word) || word.contains(where: \.isNumber)
        let meaning = ImportVocabulary.meaning(of: words)
        switch kind {
        case .status: return (cell.isEmpty ? "(empty)" : cell, meaning == .refund ? .returned : meaning)
        case .type: return cell.isEmpty ? nil : (cell, meaning)
        case .direction:
            if cell == "+" || ["c", "h", "in"].contains(word) { return (cell, .gift) }
            if cell == "-" || ["d", "s", "out"].contains(word) { return (cell, .outgoing) }
            return (cell.isEmpty ? "(empty)" : cell, meaning)
        case .dispute:
            if isNothing { return nil }
            if ["won", "gewonnen", "gagne", "ganada", "warningclosed"].contains(word) { return (cell, .gift) }
            return (cell, ["lost", "verloren", "perdu", "perdida"].contains(word) ? .returned : .unknown)
        case .confirmation:
            if word.isEmpty { return (cell.isEmpty ? "(empty)" : cell, .unknown) }
            return isNothing ? ("No", .unpaid) : isSomething ? ("Yes", .gift) : (cell, meaning)
        case .cancellation:
            if isNothing { return nil }
            return ImportVocabulary.yes.contains(word) ? ("Yes", .returned) : ("(not empty)", .unknown)
        case .amounts: return isNothing ? nil : ("(not zero)", .unknown)
        case .text: return ImportVocabulary.warning(in: words).map { ("… \($0) …", .unknown) }
        }
    }

    private static func group(_ meaning: ValueMeaning) -> String {
        switch meaning {
        case .gift: "(gifts)"
        case .unpaid: "(not paid)"
        case .other: "(not gifts)"
        case .returned: "(refunded)"
        case .partlyReturned: "(partly refunded)"
        case .refund: "(refunds)"
        case .outgoing: "(outgoing)"
        case .unknown: "(all other values)"
        }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        column = try reader.tally(1)
        kind = try reader.choice(2)
        isGrouped = try reader.flag(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.tally(1, column)
        writer.choice(2, kind)
        writer.flag(3, isGrouped)
    }
}
