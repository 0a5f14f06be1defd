package import DomainCore
import DomainDonors

/// How the rows of a file read: as gifts, as rows to leave out, or as errors.
///
/// The figures include rows that earlier imports have booked. ``forecast`` says what confirming would add. In a
/// reconciled statement, each readable line counts as a gift, even if its money went out.
package struct ImportPreview: Record, Hashable {
    package static let maxErrors = 100
    package static let maxSamples = 10

    /// The number of rows that are gifts, and their sum after refunds, in minor units.
    package internal(set) var rows = 0
    package internal(set) var sum: Int64 = 0
    /// The number of rows that have errors, and the first ``maxErrors`` errors. Such rows are not booked, and do not
    /// prevent a confirmation.
    package internal(set) var errorCount = 0
    package internal(set) var errors: [LineError] = []
    /// The open questions. An import can be confirmed only if there are none.
    package internal(set) var questions: [Question] = []
    /// The first gifts as they were read.
    package internal(set) var samples: [Sample] = []
    /// The cells of the first row of data.
    package internal(set) var firstRow: [String] = []
    /// The number of rows that are unticked or are not gifts. Such a row may still refund or void an earlier gift.
    package internal(set) var leftOut = 0
    /// The number of left-out rows that the API reports as errors, such as failed payments, and the first few errors.
    package internal(set) var refusalCount = 0
    var refusals: [LineError] = []
    /// The refunds that have been deducted from ``sum``.
    package internal(set) var deducted: Int64 = 0
    /// The values that staff can tick, ordered by column and then with the most frequent first.
    package internal(set) var values: [ImportValue] = []
    /// Nil unless the import compares its rows with the books (``GiftImport/isPlanned``), and its amounts and dates
    /// have columns.
    package internal(set) var forecast: ImportForecast?
    package var unknownFields = UnknownFields()

    init() {}

    package var errorsAndRefusals: [LineError] {
        Array((errors + refusals).sorted { $0.line < $1.line }.prefix(Self.maxErrors))
    }

    mutating func add(refusal: LineError) {
        refusalCount += 1
        if refusals.count < Self.maxErrors { refusals.append(refusal) }
    }

    mutating func add(_ reading: RowClassifier.Reading) {
        switch reading.outcome {
        case .gift:
            guard var entry = reading.payment?.entry else { return }
            entry.amount -= reading.deducted
            rows += 1
            sum += entry.amount
            deducted += reading.deducted
            if samples.count < Self.maxSamples { samples.append(Sample(entry, line: reading.line)) }
        case .leftOut: leftOut += 1
        case .error(let error):
            errorCount += 1
            if errors.count < Self.maxErrors { errors.append(error) }
        case .undecided: break
        }
    }

    /// Removes the copies of donors' data, which deleting a contact would not reach. Confirming the import calls this.
    mutating func removePersonalData() {
        samples = []
        firstRow = []
        values = []
        forecast?.misfit = nil
        forecast?.funds = []
        func redacted(_ error: LineError) -> LineError {
            guard let column = error.column, ![.amount, .date, .currency, .status].contains(column) else {
                return error
            }
            return LineError(line: error.line, column: column, detail: "The \(column.name) is not valid.")
        }
        errors = errors.map(redacted)
        refusals = refusals.map(redacted)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        rows = try reader.tally(1)
        sum = try reader.signed(2)
        errorCount = try reader.tally(3)
        errors = try reader.records(4)
        questions = try reader.records(5)
        samples = try reader.records(6)
        firstRow = try reader.texts(7)
        leftOut = try reader.tally(8)
        deducted = try reader.signed(ifPresent: 9) ?? 0
        values = try reader.records(10)
        refusalCount = try reader.tally(11)
        refusals = try reader.records(12)
        forecast = try reader.record(ifPresent: 13)
        questions = try reader.records(14, as: Question.self) + questions
    }

    package func write(to writer: inout RecordWriter) {
        writer.tally(1, rows)
        writer.signed(2, sum)
        writer.tally(3, errorCount)
        writer.records(4, errors)
        writer.records(5, questions.filter { $0.topic != .encoding })
        writer.records(6, samples)
        writer.texts(7, firstRow)
        writer.tally(8, leftOut)
        writer.signed(9, deducted == 0 ? nil : deducted)
        writer.records(10, values)
        writer.tally(11, refusalCount)
        writer.records(12, refusals)
        writer.record(13, forecast)
        // A node of level 8 could not read this topic among the others.
        writer.records(14, questions.filter { $0.topic == .encoding })
    }
}

extension ImportPreview {
    package struct LineError: Record, Hashable {
        package let line: Int
        package let column: ImportColumn?
        /// A sentence that describes the error.
        package let detail: String
        package var unknownFields = UnknownFields()

        init(line: Int, column: ImportColumn?, detail: String) {
            self.line = line
            self.column = column
            self.detail = detail
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            self.init(line: try reader.tally(1), column: try reader.choice(ifPresent: 2), detail: try reader.text(3))
        }

        package func write(to writer: inout RecordWriter) {
            writer.tally(1, line)
            writer.choice(2, column)
            writer.text(3, detail)
        }
    }

    /// An answer to a question, and what the question's value then means.
    package struct Choice: Hashable, Sendable {
        package let answer: String
        package let meaning: String
    }

    package struct Question: Record, Hashable {
        /// Each case is named after the request member that answers it. The raw values are persisted.
        package enum Topic: UInt64, Hashable, Sendable, CaseIterable {
            case columns = 1
            case dateOrder = 2
            case decimalMark = 3
            case values = 4
            case encoding = 5

            package var name: String { "\(self)" }
        }

        package let topic: Topic
        /// The first line that needs the answer, and that line's value. In a question about columns, the value says
        /// which columns are missing.
        package let line: Int
        package let value: String
        package let choices: [Choice]
        package var unknownFields = UnknownFields()

        package var text: String {
            switch topic {
            case .columns: "Which column holds \(value)?"
            case .values: "Which of these belong in the import: \(value)?"
            case .encoding: "The file is not in Unicode. Which of these is spelled correctly?"
            case .dateOrder: "Which day is “\(value)” in line \(line)?"
            case .decimalMark: "How much is “\(value)” in line \(line)?"
            }
        }

        init(topic: Topic, line: Int, value: String, choices: [Choice] = []) {
            self.topic = topic
            self.line = line
            self.value = value
            self.choices = choices
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            topic = try reader.choice(1)
            line = try reader.tally(2)
            value = try reader.text(3)
            choices = zip(try reader.texts(4), try reader.texts(5)).map { Choice(answer: $0, meaning: $1) }
        }

        package func write(to writer: inout RecordWriter) {
            writer.choice(1, topic)
            writer.tally(2, line)
            writer.text(3, value)
            writer.texts(4, choices.map(\.answer))
            writer.texts(5, choices.map(\.meaning))
        }
    }

    package struct Sample: Record, Hashable {
        package let line: Int
        package let name: String?
        package let email: String?
        package let amount: Int64
        package let date: CalendarDate
        package var unknownFields = UnknownFields()

        init(_ entry: OfflineGiftEntry, line: Int) {
            self.line = line
            name = entry.donor?.name
            email = entry.donor?.email
            amount = entry.amount
            date = entry.date
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            line = try reader.tally(1)
            name = try reader.text(ifPresent: 2)
            email = try reader.text(ifPresent: 3)
            amount = try reader.signed(4)
            date = try reader.day(5)
        }

        package func write(to writer: inout RecordWriter) {
            writer.tally(1, line)
            writer.text(2, name)
            writer.text(3, email)
            writer.signed(4, amount)
            writer.text(5, date.description)
        }
    }
}
