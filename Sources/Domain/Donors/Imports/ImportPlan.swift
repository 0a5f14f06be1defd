internal import DomainCore
package import KVStore

extension FeatureLevel {
    /// Imports are compared with the books before they are confirmed, and keep what it takes to undo them.
    package static let importPlans: FeatureLevel = 5
}

/// What a row is to the books.
package enum ImportStanding: String, Sendable, CaseIterable {
    case new, known
    /// A gift has its donor and amount, and about its day.
    case probablyKnown = "probably-known"
    /// It contradicts the gift that has its id, or says that a gift was never paid.
    case replacing
}

/// The organizer's decision about one row. The raw values are persisted.
package enum ImportAnswer: UInt64, Hashable, Sendable, CaseIterable {
    case skip = 1
    case book, replace, deduct

    package var name: String { "\(self)" }
}

/// What the pages ask before they confirm an import. The API only warns of it. The raw values are persisted.
package enum ImportDoubt: UInt64, Hashable, Sendable, CaseIterable {
    case columns = 1
    case funds, probablyKnown, replacing, refund, size, giftAid

    /// In the order in which their rows are listed.
    package static let ofRows: [ImportDoubt] = [.probablyKnown, .replacing, .refund, .giftAid]

    package var name: String { "\(self)" }

    /// The first one applies if the API confirms without an answer.
    package var choices: [ImportAnswer] {
        switch self {
        case .probablyKnown, .giftAid: [.book, .skip]
        case .replacing: [.replace, .skip, .book]
        case .refund: [.deduct, .skip]
        case .columns, .funds, .size: []
        }
    }
}

/// What comparing a file with the books has found out about its rows. It is stored with the file's ``ImportLinks``.
struct ImportPlan: Record, Hashable {
    /// Both keep it within one value.
    static let maxQuestions = 8_000
    static let maxLine = 1_400_000

    struct Question: Record, Hashable {
        /// Reading from here leads to the row.
        let start: CSVRows.Position
        let line: Int
        let doubt: ImportDoubt
        /// The gift or the deposit that the row resembles, or the gift that it replaces.
        var gift: UInt64?
        /// Also true for a deposit: a row changes neither.
        var isOnline = false
        /// Whether its id, or an answer in an earlier import, says that the row is that gift.
        var isSettled = false
        var unknownFields = UnknownFields()

        init(_ doubt: ImportDoubt, line: Int, after start: CSVRows.Position, gift: UInt64? = nil) {
            (self.doubt, self.line, self.start, self.gift) = (doubt, line, start, gift)
        }

        func answer(_ rules: ImportRules?) -> ImportAnswer? {
            isSettled ? .skip : rules?.answers[line].flatMap { doubt.choices.contains($0) ? $0 : nil }
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            start = CSVRows.Position(offset: try reader.tally(1), line: try reader.tally(2))
            line = try reader.tally(3)
            doubt = try reader.choice(4)
            gift = try reader.number(ifPresent: 5)
            isOnline = try reader.flag(ifPresent: 6) ?? false
            isSettled = try reader.flag(ifPresent: 7) ?? false
        }

        func write(to writer: inout RecordWriter) {
            writer.tally(1, start.offset)
            writer.tally(2, start.line)
            writer.tally(3, line)
            writer.choice(4, doubt)
            writer.number(5, gift)
            writer.flag(6, isOnline ? true : nil)
            writer.flag(7, isSettled ? true : nil)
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

    /// By line.
    var questions: [Int: Question] = [:]
    var known = Lines()
    /// The charges that this site has made. Nothing says which gift one of them is, or whether it is one.
    var ownCharges = Lines()
    var unknownFields = UnknownFields()

    init() {}

    var isEmpty: Bool { questions.isEmpty && known.bytes.isEmpty && ownCharges.bytes.isEmpty }

    init(from reader: inout RecordReader) throws(RecordError) {
        for question in try reader.records(1, as: Question.self) { questions[question.line] = question }
        known.bytes = try reader.bytes(2)
        ownCharges.bytes = try reader.bytes(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.records(1, questions.values.sorted { $0.line < $1.line })
        writer.bytes(2, known.bytes)
        writer.bytes(3, ownCharges.bytes)
    }
}
