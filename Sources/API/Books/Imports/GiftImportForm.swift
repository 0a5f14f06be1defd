import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Reads an import preview's form. It keeps only what differs from the stored import, because a correction reads the
/// whole file again.
struct GiftImportForm {
    private let upload: GiftImport
    private(set) var correction = GiftImports.Correction()

    init(_ form: inout Form, of upload: GiftImport) {
        self.upload = upload
        correction.readNotations(&form, of: upload)
        readColumns(&form)
        readTicks(form)
        readAnswers(&form)
    }

    var hasChanges: Bool { changesRows || !correction.answers.isEmpty || !correction.otherAnswers.isEmpty }

    /// Whether staff have seen the count and the sum that the corrected import would book. Other answers may differ.
    func hasShown(_ corrected: GiftImport) -> Bool {
        !changesRows && corrected.preview.forecast?.bookable == upload.preview.forecast?.bookable
            && corrected.preview.forecast?.bookableSum == upload.preview.forecast?.bookableSum
    }

    private var changesRows: Bool {
        correction.columns != nil || correction.dateOrder != nil || correction.decimalMark != nil
            || correction.encoding != nil || !correction.values.isEmpty || !correction.lines.isEmpty
            || !correction.funds.isEmpty || correction.acceptsProposals
    }

    private mutating func readColumns(_ form: inout Form) {
        guard ImportColumn.allCases.contains(where: { form.isTicked($0.name) }) else { return }
        var columns: [ImportColumn: Int] = [:]
        for column in ImportColumn.allCases { columns[column] = form.columnIndex(column.name, column.label) }
        guard columns != upload.layout?.columns || upload.columnQuestion != nil else { return }
        correction.columns = columns.filter { ImportColumn.basic.contains($0.key) }
        if upload.layout?.rules != nil {
            correction.extraColumns = columns.filter { ImportColumn.extra.contains($0.key) }
        }
    }

    private mutating func readTicks(_ form: Form) {
        for value in upload.preview.values where form.isTicked("shown-\(value.id)") {
            let isTicked = form.isTicked("value-\(value.id)")
            // An unknown value that nothing depends on stays open unless it is ticked.
            if value.needsAnswer || isTicked != (value.isIncluded ?? false) {
                correction.values.append((value.id, isTicked))
            }
        }
        let excluded = upload.layout?.rules?.excludedLines ?? []
        correction.lines = form.lineNumbers("shown").map { ($0, form.isTicked("line-\($0)")) }
            .filter { line, isTicked in isTicked == excluded.contains(line) }
    }

    private mutating func readAnswers(_ form: inout Form) {
        for line in form.lineNumbers("asked") {
            guard let answer = form.optional("answer-\(line)", "Line \(line)", .choice(ImportAnswer.self)) else {
                continue
            }
            correction.answers.append((line, answer))
        }
        correction.acceptsProposals = form.isTicked("acceptProposals")
        for doubt in ImportDoubt.ofRows {
            correction.otherAnswers[doubt] = form.optional("all-\(doubt.name)", "Rows", .choice(ImportAnswer.self))
        }
        for fund in upload.preview.forecast?.funds ?? [] {
            if let event = form.text("fund-\(fund.id)").flatMap({ EventID($0) }), event != upload.cause(of: fund) {
                correction.funds.append((fund.id, event))
            }
        }
    }
}

extension GiftImports.Correction {
    /// Reads the notations that a form changes.
    mutating func readNotations(_ form: inout Form, of upload: GiftImport) {
        dateOrder = form.optional("dateOrder", "Dates", .choice(ImportDate.Order.self))
        decimalMark = form.optional("decimalMark", "Amounts", .choice(ImportLayout.DecimalMark.self))
        encoding = form.optional("encoding", "Letters", .choice(LegacyEncoding.self))
        if dateOrder == upload.layout?.dateOrder { dateOrder = nil }
        if decimalMark == upload.layout?.decimalMark { decimalMark = nil }
        if encoding == upload.layout?.encoding { encoding = nil }
    }
}

extension Form {
    mutating func columnIndex(_ name: String, _ label: String) -> Int? {
        optional(name, label, IntegerRule.integer(0...Int64(ImportLayout.maxColumns - 1))).map { Int($0) }
    }

    /// Reads a hidden field that lists line numbers, separated by spaces.
    fileprivate func lineNumbers(_ name: String) -> [Int] {
        (text(name) ?? "").split(separator: " ").compactMap { UInt32($0) }.map { Int($0) }
    }
}
