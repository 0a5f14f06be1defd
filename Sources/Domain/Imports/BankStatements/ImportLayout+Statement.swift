package import DomainCore

extension ImportLayout {
    /// The columns of a statement that staff see. A line's identity does not depend on this choice, so choosing other
    /// columns never makes a decided line new.
    package struct TextColumns: Record, Hashable {
        package let payer: Int?
        package let description: Int?
        package var unknownFields = UnknownFields()

        package init(payer: Int?, description: Int?) {
            self.payer = payer
            self.description = description
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            payer = try reader.number(ifPresent: 1).map { Int(clamping: $0) }
            description = try reader.number(ifPresent: 2).map { Int(clamping: $0) }
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, payer.map { UInt64($0) })
            writer.number(2, description.map { UInt64($0) })
        }
    }

    private static let sampleRows = 40
    /// These headers are separate from those of ``StatementColumns``, on which stored digests depend.
    private static let furtherDescriptions = ImportVocabulary.set(
        "buchungstext beschreibung mededelingen mededeling descripcion descrizione causale particulars text"
    )

    /// The chosen columns, or else those that the headers suggest.
    package var textColumns: TextColumns {
        if let chosenTextColumns { return chosenTextColumns }
        let statement = StatementColumns(self)
        let description = statement.descriptionIndex ?? furtherDescription
        guard let name = columns[.name] else {
            return TextColumns(payer: statement.partyIndex, description: description)
        }
        if let party = StatementColumns.otherParty(in: self) {
            return TextColumns(payer: party, description: description)
        }
        // Staff, or `prepareAsStatement`, may have chosen the description as the name if the file has no names.
        let holdsNames =
            ImportColumn.recognizingAny(headers[name]) == .name || hasChosenColumns && (description ?? name) != name
        return holdsNames ? TextColumns(payer: name, description: description) : .init(payer: nil, description: name)
    }

    private var furtherDescription: Int? {
        headers.firstIndex { Self.furtherDescriptions.contains($0.searchWords.joined()) }
    }

    /// Marks the file as a bank statement. Columns without a known header are recognized by their values.
    ///
    /// - Parameter head: The beginning of the file.
    @inline(never) mutating func prepareAsStatement(head: [UInt8]) {
        rules?.isBank = true
        let rows = sample(of: head)
        if columns[.date] == nil { columns[.date] = freeColumns(in: rows) { ImportDate($0) != nil }.first }
        let amounts = freeColumns(in: rows) {
            $0.contains(where: \.isNumber) && $0.count(where: \.isLetter) <= 3 && ImportDate($0) == nil
        }
        // If there are two such columns, one may be the balance, so neither is chosen.
        if columns[.amount] == nil, headers.allSatisfy(\.isEmpty), amounts.count == 1 { columns[.amount] = amounts[0] }

        // In `Auftraggeber/Zahlungsempfänger; Empfänger/Zahlungspflichtiger`, the first is the account's holder.
        if let payer = headers.firstIndex(where: { $0.searchWords.last == "zahlungspflichtiger" }), !isUsed(payer) {
            columns[.name] = payer
        }
        let statement = StatementColumns(self)
        guard columns[.name] ?? columns[.lastName] ?? statement.descriptionIndex ?? statement.partyIndex == nil else {
            return
        }
        // The text must be part of each line's identity. Using it as the name gives the same digests as an import in
        // which staff chose this column for the name.
        let letters = { (index: Int) in Set(rows.map { $0[index] }).reduce(0) { $0 + $1.count(where: \.isLetter) } }
        let wordiest = headers.indices.filter { !isUsed($0) && letters($0) > 0 }.max { letters($0) < letters($1) }
        columns[.name] = furtherDescription ?? wordiest
    }

    private func isUsed(_ index: Int) -> Bool { columns.values.contains(index) }

    /// Returns the unused columns most of whose cells pass a test.
    private func freeColumns(in rows: [[String]], where fits: (String) -> Bool) -> [Int] {
        headers.indices.filter { index in !isUsed(index) && 2 * rows.count { fits($0[index]) } > rows.count }
    }

    /// Returns the first rows, padded to the header's width.
    private func sample(of head: [UInt8]) -> [[String]] {
        var reader = CSVRows(delimiter: delimiter, encoding: encoding, at: start)
        reader.append(head.dropFirst(start.offset), isLast: true)
        var rows: [[String]] = []
        while rows.count < Self.sampleRows, let row = reader.next() {
            guard let cells = row.cells, !row.isBlank else { continue }
            rows.append(cells + repeatElement("", count: max(0, headers.count - cells.count)))
        }
        return rows
    }
}
