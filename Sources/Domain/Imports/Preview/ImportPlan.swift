import DomainCore
import DomainDonors

/// How a row relates to what the books already contain.
package enum ImportStanding: String, Sendable, CaseIterable {
    case new, known
    /// Recorded money has the row's amount and a nearby day.
    case probablyKnown = "probably-known"
    /// The row contradicts the gift that has its id, or says that a gift was never paid.
    case replacing
}

/// The organizer's decision about one row. The raw values are persisted.
package enum ImportAnswer: UInt64, Hashable, Sendable, CaseIterable {
    /// The row books and changes nothing. For a row that resembles recorded money, it confirms that the row is that
    /// money, and the row's refunds are then added to an offline gift.
    case skip = 1
    /// `book` adds the row as a gift of its own. `replace` applies the row to the gift that it contradicts, which voids
    /// or corrects that gift. `deduct` treats the row as a refund.
    case book, replace, deduct
    /// The row pays the proposed invoice or promise.
    case pay
    /// The row is a gift from the proposed or named donor.
    case assign
    /// These answers end the question: `ignore` unticks the row, and `separate` makes it a new line.
    case ignore, separate
    /// The whole amount pays the proposed invoice, and staff must refund the excess.
    case overpay

    package var name: String { "\(self)" }

    var isPayment: Bool { self == .pay || self == .overpay }
}

/// A kind of question that staff must answer before they can confirm an import.
/// ``ImportForecast/text(of:)`` has the wording of each. The raw values are persisted.
package enum ImportDoubt: UInt64, Hashable, Sendable, CaseIterable {
    case columns = 1
    case funds, probablyKnown, replacing, refund, size, giftAid
    case bank, payment, donor, secondPayment

    /// The doubts about single rows, in the order in which those rows are listed.
    package static let ofRows: [ImportDoubt] = [
        .probablyKnown, .replacing, .refund, .giftAid, .payment, .donor, .secondPayment,
    ]

    package var name: String { "\(self)" }

    /// The answers that every row with this doubt accepts.
    package var choices: [ImportAnswer] {
        switch self {
        case .probablyKnown, .giftAid: [.book, .skip]
        case .replacing: [.replace, .skip, .book]
        case .refund: [.deduct, .skip]
        case .payment, .donor: [.book, .ignore]
        case .secondPayment: [.skip, .separate]
        case .columns, .funds, .size, .bank: []
        }
    }
}

/// What comparing a file with the books has found out about its rows. It is stored with the file's ``ImportLinks``.
struct ImportPlan: Record, Hashable {
    /// These two limits keep the plan within one stored value.
    static let maxQuestions = 8_000
    static let maxLine = 1_400_000

    struct Question: Record, Hashable {
        /// A position at or before the row, from which the file can be read.
        let start: CSVRows.Position
        let line: Int
        var doubt: ImportDoubt
        /// The recorded money that the row resembles, or the gift that it replaces.
        var match: MoneyReference?
        /// Whether its id, or an answer in an earlier import, says that the row is that gift.
        var isSettled = false
        /// The likely answer, if there is one. This member and those below need ``ImportRules/keepsDecisions``.
        var proposal: ImportAnswer?
        /// The invoice or promise that the row may pay, and the part of the row that is due.
        var due: MoneyReference?
        var dueAmount: Int64 = 0
        /// Whether the row is more than is due for an invoice.
        var exceedsInvoice = false
        /// The donor who may be its payer.
        var donor: DonorID?
        /// A hash that groups the lines of one payer. Only the new lines of a statement have one.
        var payer: UInt64?
        var unknownFields = UnknownFields()

        init(_ doubt: ImportDoubt, line: Int, after start: CSVRows.Position, gift: UInt64? = nil) {
            self.doubt = doubt
            self.line = line
            self.start = start
            match = gift.map { MoneyReference(.offlineGift, $0) }
        }

        func choices(_ rules: ImportRules?) -> [ImportAnswer] {
            var choices = doubt.choices
            if doubt == .probablyKnown, rules?.keepsDecisions == true { choices.append(.ignore) }
            if donorChoice(rules) != nil { choices.insert(.assign, at: 0) }
            if exceedsInvoice { choices.insert(.overpay, at: 0) }
            if dueAmount > 0 { choices.insert(.pay, at: 0) }
            return choices
        }

        /// The donor that the answer `assign` means.
        func donorChoice(_ rules: ImportRules?) -> DonorChoice? {
            payer.flatMap { rules?.donors[UInt64(line)] ?? rules?.donors[$0] } ?? donor.map { DonorChoice(id: $0) }
        }

        func answer(_ rules: ImportRules?) -> ImportAnswer? {
            if isSettled { return .skip }
            if let given = rules?.answers[line], choices(rules).contains(given) { return given }
            return doubt == .donor && payer.flatMap { rules?.donors[$0] } != nil ? .assign : nil
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            start = CSVRows.Position(offset: try reader.tally(1), line: try reader.tally(2))
            line = try reader.tally(3)
            doubt = try reader.choice(4)
            let id = try reader.number(ifPresent: 5)
            let giftKind: MoneyReference.Kind = try reader.flag(ifPresent: 6) == true ? .onlineGift : .offlineGift
            isSettled = try reader.flag(ifPresent: 7) ?? false
            let kind: MoneyReference.Kind? = try reader.choice(ifPresent: 8)
            match = id.map { MoneyReference(kind ?? giftKind, $0) }
            proposal = try reader.choice(ifPresent: 9)
            due = try reader.record(ifPresent: 10)
            dueAmount = try reader.signed(ifPresent: 11) ?? 0
            donor = try reader.id(ifPresent: 12)
            payer = try reader.number(ifPresent: 13)
            exceedsInvoice = try reader.flag(ifPresent: 14) ?? false
        }

        func write(to writer: inout RecordWriter) {
            writer.tally(1, start.offset)
            writer.tally(2, start.line)
            writer.tally(3, line)
            writer.choice(4, doubt)
            writer.number(5, match?.id)
            writer.flag(6, match == nil || match?.kind == .offlineGift ? nil : true)
            writer.flag(7, isSettled ? true : nil)
            writer.choice(8, match?.kind.isGift == false ? match?.kind : nil)
            writer.choice(9, proposal)
            writer.record(10, due)
            writer.signed(11, dueAmount == 0 ? nil : dueAmount)
            writer.id(12, donor)
            writer.number(13, payer)
            writer.flag(14, exceedsInvoice ? true : nil)
        }
    }

    /// A bit for each line.
    struct Lines: Hashable {
        var bytes: [UInt8] = []

        func contains(_ line: Int) -> Bool { line / 8 < bytes.count && bytes[line / 8] & (1 << (line % 8)) != 0 }

        mutating func insert(_ line: Int) {
            bytes += repeatElement(0, count: max(0, line / 8 + 1 - bytes.count))
            bytes[line / 8] |= 1 << (line % 8)
        }
    }

    /// The questions by line number.
    var questions: [Int: Question] = [:]
    /// The lines that an earlier import has booked or decided, or that list a gift of this platform's own export.
    var known = Lines()
    /// The lines that are charges of this site. The plan does not record whether a charge is a gift, or which gift.
    var ownCharges = Lines()
    /// The results of ``LineCounter``.
    var occurrences: [Int: Int] = [:]
    var firstUncountedLine: Int?
    var earlierDigests: [Int: UInt64] = [:]
    /// The donors that earlier decisions have established, by ``Question/payer``.
    var donors: [UInt64: DonorID] = [:]
    var unknownFields = UnknownFields()

    init() {}

    var isEmpty: Bool {
        questions.isEmpty && known.bytes.isEmpty && ownCharges.bytes.isEmpty && occurrences.isEmpty && donors.isEmpty
            && earlierDigests.isEmpty
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        for question in try reader.records(1, as: Question.self) { questions[question.line] = question }
        known.bytes = try reader.bytes(2)
        ownCharges.bytes = try reader.bytes(3)
        for (line, occurrence) in zip(try reader.numbers(4), try reader.numbers(5)) {
            occurrences[Int(clamping: line)] = Int(clamping: occurrence)
        }
        firstUncountedLine = try reader.number(ifPresent: 6).map { Int(clamping: $0) }
        for (payer, donor) in zip(try reader.numbers(7), try reader.numbers(8)) { donors[payer] = DonorID(donor) }
        for (line, digest) in zip(try reader.numbers(20), try reader.numbers(21)) {
            earlierDigests[Int(clamping: line)] = digest
        }
    }

    func write(to writer: inout RecordWriter) {
        writer.records(1, questions.values.sorted { $0.line < $1.line })
        writer.bytes(2, known.bytes)
        writer.bytes(3, ownCharges.bytes)
        let repeated = occurrences.sorted { $0.key < $1.key }
        writer.numbers(4, repeated.map { UInt64($0.key) })
        writer.numbers(5, repeated.map { UInt64($0.value) })
        writer.number(6, firstUncountedLine.map { UInt64($0) })
        let payers = donors.sorted { $0.key < $1.key }
        writer.numbers(7, payers.map(\.key))
        writer.numbers(8, payers.map(\.value.rawValue))
        let earlier = earlierDigests.sorted { $0.key < $1.key }
        writer.numbers(20, earlier.map { UInt64($0.key) })
        writer.numbers(21, earlier.map(\.value))
    }
}
