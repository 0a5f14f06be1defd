import DomainCore
import DomainDonors

/// Decides what becomes of each row. The preview and the booking both use this type, so they agree.
///
/// A row is a gift only if each of its values is known to mean a gift, or has been ticked by staff.
///
/// A reconciled statement is not classified. ``StatementReader`` reads it, and each readable line has the outcome
/// `gift`.
struct RowClassifier {
    /// What a row is, without regard to the other rows.
    enum Role {
        /// `returned` is a payment that has since been refunded, and `refund` is the refund itself. `other` is left out
        /// without any effect on a gift.
        case gift, unpaid, returned, refund, other
        /// Money went out, and nothing says why.
        case outgoing
    }

    struct Reading {
        let line: Int
        var role = Role.gift
        /// Nil if a cell is invalid or ambiguous.
        var payment: ImportedPayment?
        var values: [ImportFilter.Value] = []
        /// The values that have neither a known meaning nor an answer.
        var unknown: [ImportFilter.Value] = []
        var link: ImportLinks.Link
        var outcome = Outcome.undecided
        /// The identifying facts of a reconciled line, whose ``payment`` no longer has the file's original texts.
        var content: [UInt8]?

        init(line: Int) {
            self.line = line
            link = ImportLinks.Link(line: line)
        }

        /// The refunded amount. A file may show one refund both in a column and as a row, so the larger figure counts.
        var deducted: Int64 {
            guard let payment else { return 0 }
            let rows = link.refunds.reduce(0) { $0 + $1.amount }
            return min(payment.entry.amount, max(payment.refunded + payment.disputed, rows))
        }
    }

    enum Outcome: Equatable {
        case gift
        /// The text is a sentence that gives the reason.
        case leftOut(String)
        case error(ImportPreview.LineError)
        /// The outcome depends on an answer.
        case undecided
    }

    let reader: ImportRowReader
    let links: ImportLinks
    private let statement: StatementReader?
    /// For each filter, the values of the first distinct cells.
    private var cache: [[String: ImportFilter.Value?]]

    init(_ reader: ImportRowReader, _ links: ImportLinks = ImportLinks()) {
        self.reader = reader
        self.links = links
        let reconciles = reader.layout.rules?.reconciles == true
        statement = reconciles ? StatementReader(reader.layout, in: reader.currency, at: reader.now) : nil
        cache = Array(repeating: [:], count: reader.layout.rules?.filters.count ?? 0)
    }

    /// Returns nil for an empty row or a repeated header.
    mutating func read(_ row: CSVRows.Row) -> Reading? {
        guard !row.isBlank, row.cells != reader.layout.headers else { return nil }
        if let statement { return statement.read(row) }
        var reading = Reading(line: row.line)
        do {
            let cells = try row.validCells()
            reading.payment = reader.layout.rules == nil ? try reader.basicPayment(cells) : try reader.payment(cells)
            reading.outcome = .gift
        } catch let error as ImportRowReader.Invalid {
            reading.outcome = .error(.init(line: row.line, column: error.column, detail: error.detail))
        } catch {
            reading.outcome = .undecided
        }
        guard let rules = reader.layout.rules, let cells = row.cells else { return reading }
        reading.link = links[row.line]
        addValues(cells, to: &reading, rules)
        if let reason = assignRole(&reading, rules) {
            reading.outcome = .leftOut(reason)
        } else if let payment = reading.payment {
            reading.outcome =
                reading.role == .gift ? Self.outcome(ofGift: reading) : Self.outcome(ofRefund: &reading, payment, rules)
        }
        return reading
    }

    /// Returns the error that an import without rules would report for a left-out row. Clients of the API rely on these
    /// errors.
    ///
    /// A refund, a debit and an unticked row have no such error.
    func refusal(of row: CSVRows.Row, _ reading: Reading) -> ImportPreview.LineError? {
        if reading.payment?.isDebit == true { return nil }
        guard case .leftOut = reading.outcome, let cells = row.cells, reading.role != .refund,
            reading.link.giftLine == 0, reader.layout.rules?.excludedLines.contains(row.line) == false,
            case .failure(let error as ImportRowReader.Invalid) = Result(catching: { try reader.basicPayment(cells) }),
            // Other errors do not count, because an import with rules can read more notations.
            error.column == .status || reading.payment?.isNegative != false
        else { return nil }
        return .init(line: row.line, column: error.column, detail: error.detail)
    }

    // MARK: Values

    private mutating func addValues(_ cells: [String], to reading: inout Reading, _ rules: ImportRules) {
        for (index, filter) in rules.filters.enumerated() {
            let cell = filter.column < cells.count ? cells[filter.column] : ""
            let found = cache[index][cell] ?? filter.value(of: cell)
            if cache[index].count < 64, cell.utf8.count <= 200 { cache[index].updateValue(found, forKey: cell) }
            guard var value = found else { continue }
            if filter.kind == .text, rules.orderLines.contains(reading.line) { continue }
            if let payment = reading.payment {
                // Ignore values about a purchase that is not in the amount, or about a refund whose amount is known.
                if payment.isGiftPart, filter.kind == .text || value.meaning == .other { continue }
                if filter.kind == .cancellation, payment.refunded + payment.disputed > 0 { continue }
                if filter.kind == .dispute, rules.choices[value.id] ?? (value.meaning != .returned) {
                    reading.payment?.disputed = 0
                }
                if value.meaning == .returned, (1..<payment.entry.amount).contains(payment.refunded + payment.disputed)
                {
                    value = .init(value.label + " (in part)", .partlyReturned, in: filter.column)
                }
            }
            reading.values.append(value)
        }
        guard let payment = reading.payment else { return }
        if let doubt = Self.doubt(about: payment, cells) { reading.values.append(doubt) }
        if reading.link.repetition > 0 { reading.values.append(.repeatedID) }
        if let column = reader.layout.columns[.refundDate], reader.cell(.refundDate, cells).contains(where: \.isNumber),
            reading.deducted == 0
        {
            reading.values.append(.init("(not empty)", .unknown, in: column))
        }
    }

    static let totals = ImportVocabulary.set(
        "total totals subtotal grandtotal sum summe gesamt gesamtsumme zwischensumme suma totale totaal balance saldo solde"
    )
    private static let services = ImportVocabulary.set(
        "stripe paypal gocardless sumup adyen justgiving betterplace helloasso"
    )

    /// Returns a doubt if a row without an email address looks like a total or like a payment service's payout.
    private static func doubt(about payment: ImportedPayment, _ cells: [String]) -> ImportFilter.Value? {
        guard payment.entry.donor?.email == nil, !payment.isNegative else { return nil }
        for text in payment.entry.donor.map({ [$0.name] }) ?? cells {
            let words = text.searchWords
            if totals.contains(words.joined()) { return .total }
            if words.prefix(2).contains(where: totals.contains) { return .possibleTotal }
            // Outside the name column, the service's name alone is a payment method.
            if words.first.map(services.contains) == true, words.count > 1 || payment.entry.donor != nil {
                return .payout
            }
        }
        return nil
    }

    // MARK: Roles

    /// Sets the row's role. Returns the reason if the row is left out, whatever other rows say.
    private func assignRole(_ reading: inout Reading, _ rules: ImportRules) -> String? {
        let meanings = reading.values.map { meaning(of: $0, rules) }
        reading.unknown = zip(reading.values, meanings).filter { $1 == .unknown }.map(\.0)
        if meanings.contains(.outgoing) { reading.payment?.isNegative = true }
        let isNegative = reading.payment?.isNegative == true
        if rules.excludedLines.contains(reading.line) {
            reading.role = .other
            return "You have unticked this row."
        }
        if reading.payment?.isFromHMRC == true, rules.answers[reading.line] == .skip {
            reading.role = .other
            return "It is a payment of Gift Aid."
        }
        // A failed refund says nothing about its gift, and a negative row that is "refunded" is the refund.
        let isRefund = meanings.contains(.refund) || isNegative && meanings.contains(.returned)
        for (meaning, role) in [(ValueMeaning.other, Role.other), (.unpaid, .unpaid), (.returned, .returned)] {
            guard let index = meanings.firstIndex(of: meaning), !(isRefund && role == .returned) else { continue }
            reading.role = isNegative || isRefund ? .other : role
            let value = reading.values[index]
            return value.column.map { "\(reader.layout.title(ofColumn: $0)) is “\(value.label)”." } ?? value.label + "."
        }
        if isRefund, !isNegative, reading.payment != nil,
            rules.hasNegativeAmounts || rules.filters.contains(where: { $0.kind == .direction })
        {
            reading.role = .other
            return "It is a refund that you received."
        }
        reading.role = isRefund ? .refund : isNegative ? .outgoing : .gift
        return nil
    }

    private func meaning(of value: ImportFilter.Value, _ rules: ImportRules) -> ValueMeaning {
        guard let isIncluded = rules.choices[value.id] else { return value.meaning }
        if isIncluded { return .gift }
        // An unknown status that staff have unticked voids an earlier import's gift, as a known unpaid status does.
        let isStatus = rules.filters.contains { $0.column == value.column && $0.kind == .status }
        return isStatus && value.meaning == .unknown ? .unpaid : .other
    }

    private static func outcome(ofGift reading: Reading) -> Outcome {
        if reading.deducted == reading.payment?.entry.amount { return .leftOut("It has been refunded in full.") }
        guard reading.unknown.isEmpty else { return .undecided }
        guard reading.deducted == 0, reading.values.contains(where: { $0.meaning == .partlyReturned }) else {
            return .gift
        }
        let detail = "The gift has been refunded in part, but the file does not say how much."
        return .error(.init(line: reading.line, column: .status, detail: detail))
    }

    private static func outcome(
        ofRefund reading: inout Reading,
        _ payment: ImportedPayment,
        _ rules: ImportRules
    ) -> Outcome {
        if reading.role == .refund, !reading.unknown.isEmpty { return .undecided }
        if reading.link.isDoubtful {
            reading.values.append(.possibleRefund)
            reading.unknown = [.possibleRefund]
            guard let isRefund = rules.isRefund(reading.line) else { return .undecided }
            if !isRefund { return .leftOut("The money went out.") }
        }
        if reading.link.isPresumed, !rules.isPresumedRefund(reading.line) { return .leftOut("The money went out.") }
        if reading.link.giftLine > 0 {
            return .leftOut("It is deducted from line \(reading.link.giftLine), as a refund.")
        }
        if reading.role == .outgoing, payment.isDebit || !reading.values.isEmpty {
            return .leftOut("The money went out.")
        }
        if reading.role == .refund, payment.relatedID != nil {
            return .leftOut("It refunds a payment that is not in this file, and is deducted if that has been imported.")
        }
        let detail =
            "The amount went out, but the file has no gift that it refunds. If you have booked one, correct it."
        return .error(.init(line: reading.line, column: .amount, detail: detail))
    }
}

extension CSVRows.Row {
    func validCells() throws -> [String] {
        if let cells { return cells }
        throw ImportRowReader.Invalid(column: nil, detail: "The row has an unclosed quotation mark, or is too long.")
    }
}
