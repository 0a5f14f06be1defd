import DomainCore
import DomainDonors

/// What staff have answered about files with the same header row. For a file that is not from a bank, the record stores
/// only that fact. Confirming an import stores the record if staff have said whether the file is from their bank, and
/// the organization's next upload with those headers starts from it.
struct KnownLayout: Record {
    static let table = TableDeclaration(
        .importIndexes,
        "import-layouts",
        key: "organization │ 9 │ hash of the header row",
        value: .record(KnownLayout.self),
        personalData: .deleted,
        where: .byte(9...9, at: 8)
    )

    private let isBank: Bool
    /// The bank's layout, without its headers and without answers about single rows.
    private var answered: ImportLayout?
    var unknownFields = UnknownFields()

    /// Returns nil for a file without a header row, which could come from anywhere.
    static func key(of upload: GiftImport) -> DomainKey? {
        guard upload.keepsDecisions, let layout = upload.layout, !layout.headers.allSatisfy(\.isEmpty) else {
            return nil
        }
        return DonorKeys.rows(.importIndexes, of: upload.organization).appending(byte: 9).appending(layout.fingerprint)
    }

    init?(_ layout: ImportLayout) {
        guard let old = layout.rules, let isBank = old.isBank else { return nil }
        self.isBank = isBank
        guard isBank else { return }
        var rules = ImportRules(timeZone: nil)
        rules.choices = old.choices
        rules.hasChosenExtraColumns = old.hasChosenExtraColumns
        rules.choices[ImportFilter.Value.possibleRefund.id] = nil
        answered = layout
        answered?.headers = []
        answered?.rules = rules
    }

    /// Prepares the layout of a new file.
    func apply(to layout: inout ImportLayout) {
        if layout.rules?.isBank == nil { layout.rules?.isBank = isBank }
        layout.chosenTextColumns = answered?.chosenTextColumns
        layout.chosenDirection = answered?.chosenDirection
        guard let answered, let rules = answered.rules else { return }
        layout.rules?.choices = rules.choices
        guard answered.hasChosenColumns || rules.hasChosenExtraColumns else { return }
        layout.columns = answered.columns
        layout.hasChosenColumns = answered.hasChosenColumns
        layout.rules?.hasChosenExtraColumns = rules.hasChosenExtraColumns
    }

    /// Supplies the notations that a file leaves ambiguous. Evidence in the rows takes precedence, because a
    /// spreadsheet may have changed the notations.
    func answer(_ questions: [ImportPreview.Question], in layout: inout ImportLayout) {
        let topics = questions.map(\.topic)
        if topics.contains(.dateOrder) { layout.dateOrder = answered?.dateOrder }
        if topics.contains(.decimalMark) { layout.decimalMark = answered?.decimalMark }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        isBank = try reader.flag(1)
        answered = try reader.record(ifPresent: 2)
    }

    func write(to writer: inout RecordWriter) {
        writer.flag(1, isBank)
        writer.record(2, answered)
    }
}

extension ImportLayout {
    /// Identifies the header row. It is persisted.
    var fingerprint: UInt64 { importHash(headers.map { $0.searchWords.joined() }.joined(separator: "\t")) }
}
