import DomainCore
import DomainDonors

/// Reads the rows of a reconciled bank statement. Unlike ``RowClassifier``, it does not judge what the money is. Each
/// readable line gets the outcome `gift`, even if its money went out.
struct StatementReader {
    private static let maxTextScalars = 500
    /// `Unpaid` and `Returned` are missing on purpose: such a line has moved money.
    private static let unbookedWords = ImportVocabulary.set(
        "pending declined reverted failed vorgemerkt ausstehend pendiente attente"
    )
    private static let balanceWords = ImportVocabulary.set("balance saldo anfangssaldo endsaldo kontostand solde")
    /// Words that reveal that a bank has put its whole description in the column `Name`.
    private static let bankWords = ImportVocabulary.set(
        "zelle ach electronic deposit withdrawal pmt payment transfer cheque cheques chq unpaid"
    )

    private let reader: ImportRowReader
    private let payerIndex: Int?
    private let textIndexes: [Int]
    private let statusIndexes: [Int]
    private let typeIndexes: [Int]

    init(_ layout: ImportLayout, in currency: Currency, at now: Instant) {
        reader = ImportRowReader(layout, in: currency, at: now)
        let columns = layout.textColumns
        let others = [ImportColumn.reference, .chequeNumber, .note].map { layout.columns[$0] }
        payerIndex = columns.payer
        textIndexes = ([columns.payer, columns.description] + others).compactMap(\.self)
        statusIndexes = layout.headers.indices.filter {
            HeaderHint(layout.headers[$0]) == .filter(.status) || layout.headers[$0].searchWords == ["info"]
        }
        typeIndexes = layout.headers.indices.filter { HeaderHint(layout.headers[$0]) == .filter(.type) }
    }

    /// Returns nil for a row that has moved no money: a balance, or a pending or declined payment.
    func read(_ row: CSVRows.Row) -> RowClassifier.Reading? {
        var reading = RowClassifier.Reading(line: row.line)
        do {
            let cells = try row.validCells()
            guard mayHaveMovedMoney(cells) else { return nil }
            let entry = try entry(cells)
            reading.payment = entry.payment
            reading.content = entry.content
            reading.outcome = .gift
        } catch let error as ImportRowReader.Invalid {
            reading.outcome = .error(.init(line: row.line, column: error.column, detail: error.detail))
        } catch {
            let detail = "The date or the amount can be read in two ways."
            reading.outcome = .error(.init(line: row.line, column: nil, detail: detail))
        }
        return reading
    }

    private func mayHaveMovedMoney(_ cells: [String]) -> Bool {
        let status = values(at: statusIndexes, cells).flatMap(\.searchWords)
        if status.contains(where: Self.unbookedWords.contains) { return false }
        let amounts = [ImportColumn.amount, .debit].map { reader.cell($0, cells) }
            .filter { !ImportRowReader.blanks.contains($0) }
        if !amounts.isEmpty { return amounts.contains { TypedAmount.parse($0, in: reader.currency) != .amount(0) } }
        // A dated row without an amount is reported as an error, because its amount may be in a column that is not
        // read.
        return reader.cell(.date, cells).contains(where: \.isNumber)
            && !cells.flatMap(\.searchWords).contains(where: Self.balanceWords.contains)
    }

    /// Reads a row. The payment gets a donor only if the file has the payer's name by itself. Any other text becomes
    /// the description.
    private func entry(_ cells: [String]) throws -> (payment: ImportedPayment, content: [UInt8]) {
        var payment = try reader.payment(cells)
        if reader.layout.columns[.transactionId] == reader.layout.columns[.reference], payment.transactionID != nil {
            // Stored digests were computed from an id that was truncated like a reference.
            payment.transactionID = payment.entry.reference
        }
        payment.isNegative = payment.isNegative || isMarkedOutgoing(cells)
        payment.isDebit = payment.isNegative
        payment.entry.method = .transfer
        let content = reader.content(of: payment, isUnpaid: false, cells)

        let hasNameParts = payerIndex == nil && reader.layout.columns[.lastName] != nil
        let payer = hasNameParts ? payment.entry.donor?.name : payer(in: cells)
        if payer != payment.entry.donor?.name { payment.entry.donor = payer.map { ContactDetails(name: $0) } }
        // Only an expense gets its type, because the digests of remembered payers depend on the text of incoming money.
        let expenseType = typeIndexes.first { index in
            payment.isNegative && index < cells.count && LineFacts.isExpenseType(cells[index])
        }
        let indexes = textIndexes + (expenseType.map { [$0] } ?? [])
        let rest = values(at: indexes, cells).filter { $0 != payer }.joined(separator: " · ")
        payment.description = rest.isEmpty ? nil : String(rest.unicodeScalars.prefix(Self.maxTextScalars))
        return (payment, content)
    }

    private func isMarkedOutgoing(_ cells: [String]) -> Bool {
        if let direction = reader.layout.chosenDirection { return direction.isOutgoing(cells) }
        return (reader.layout.rules?.filters ?? []).contains {
            $0.column < cells.count && $0.value(of: cells[$0.column])?.meaning == .outgoing
        }
    }

    private func payer(in cells: [String]) -> String? {
        guard let payerIndex, let name = values(at: [payerIndex], cells).first,
            name.unicodeScalars.count <= ContactDetails.nameCharacters, name.count(where: \.isNumber) < 4,
            !name.searchWords.contains(where: Self.bankWords.contains),
            !ImportRowReader.anonymousNames.contains(name.searchable)
        else { return nil }
        return name
    }

    /// Returns the distinct cells that are not blank, without the padding of fixed-width fields.
    private func values(at indexes: [Int], _ cells: [String]) -> [String] {
        var found: [String] = []
        for index in indexes where index < cells.count {
            let value = cells[index].split(whereSeparator: \.isWhitespace).joined(separator: " ")
            if !ImportRowReader.blanks.contains(value.lowercased()), !found.contains(value) { found.append(value) }
        }
        return found
    }
}
