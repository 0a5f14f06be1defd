internal import APIFrame
internal import APIGiving
internal import APIPlatform
internal import KVStore

/// The view of the templates `gift-import-preview` and `gift-import`.
struct GiftImportView: Sendable {
    struct Question: Sendable {
        let field: String
        let text: String
        let choices: [SelectOption]
    }

    struct Column: Sendable {
        let field: FormField
        let label: String
        let options: [SelectOption]
    }

    struct LineError: Sendable {
        let line: String
        let detail: String
    }

    let headline: String
    /// Nil if the gifts go to several causes.
    let event: String?
    let cause: String
    let version: String
    let rows: String
    let sum: String
    let isDuplicate: Bool
    let canConfirm: Bool
    let booksGifts: Bool
    let isPlanned: Bool
    var plan: Plan?
    let decisions: Decisions
    let columnQuestion: String?
    let showsColumns: Bool
    let questions: [Question]
    let columns: [Column]
    let hasRules: Bool
    let hasNoGifts: Bool
    /// A file without gifts may still refund or void earlier ones.
    let canOnlyUpdate: Bool
    let valueQuestion: String?
    let valueGroups: [ValueGroup]
    let unusedColumns: String?
    let leftOut: String?
    let deducted: String?
    let updated: String?
    let repeated: String?
    let unasked: String?
    var lines: [Line] = []
    var answered: [Line] = []
    var askedLines = ""
    var tickableLines = ""
    var cursor: String?
    var moreLines: String?
    let errors: [LineError]
    let errorCount: String?
    let hasMoreErrors: Bool
    let dateOrders: [SelectOption]
    let decimalMarks: [SelectOption]
    let encodings: [SelectOption]
    let booked: String
    let bookedSum: String
    let skipped: String?
    let isRunning: Bool
    let isBusy: Bool
    let canUndo: Bool
    let progress: String
    let progressEnd: String

    init(_ stored: Stored<GiftImport>, _ visit: DonorsVisit, _ form: Form) {
        let (upload, preview) = (stored.record, stored.record.preview)
        headline = Self.headline(upload.status)
        let (forecast, causes) = (preview.forecast, upload.causes)
        let isOpen = !preview.questions.isEmpty || forecast?.open.isEmpty == false
        event = causes.count > 1 ? nil : upload.event.description
        cause = visit.names(of: causes)
        (isPlanned, plan) = (upload.isPlanned, Plan(upload, visit))
        decisions = Decisions(upload, visit)
        version = "\(stored.version.rawValue)"
        rows = DonorsText.count(forecast?.bookable ?? preview.rows, "gift")
        sum = MoneyText.short(Money(forecast?.bookableSum ?? preview.sum, upload.currency))
        booksGifts = forecast?.bookable != 0
        isDuplicate = upload.duplicateOf != nil
        canConfirm = !isOpen && preview.rows > 0 && upload.duplicateOf == nil
        columnQuestion =
            preview.questions.first { $0.topic == .columns }?.text
            ?? (forecast?.open[.columns] == nil ? nil : forecast?.text(of: .columns))
        showsColumns = columnQuestion != nil || !form.faults.isEmpty
        questions = preview.questions.filter { $0.topic != .columns && $0.topic != .values }.map { question in
            Question(field: question.topic.name, text: question.text, choices: question.choices.map(Self.option))
        }
        hasRules = upload.layout?.rules != nil
        hasNoGifts = !isOpen && preview.rows == 0 && !isDuplicate
        canOnlyUpdate = hasNoGifts && preview.leftOut > 0
        columns = (hasRules ? ImportColumn.allCases : ImportColumn.basic).filter { upload.isPlanned || !$0.needsPlan }
            .map { Self.column($0, of: upload, form) }
        valueQuestion = preview.questions.first { $0.topic == .values }?.text
        valueGroups = Self.valueGroups(of: upload)
        let unused = upload.layout.map { $0.unusedColumns.map($0.title) } ?? []
        unusedColumns = unused.isEmpty ? nil : unused.joined(separator: ", ")
        leftOut = preview.leftOut == 0 ? nil : DonorsText.count(preview.leftOut, "row")
        deducted = preview.deducted == 0 ? nil : MoneyText.short(Money(preview.deducted, upload.currency))
        updated = upload.updated == 0 ? nil : DonorsText.count(upload.updated, "gift")
        repeated = upload.repeated == 0 || upload.booked == 0 ? nil : DonorsText.count(upload.repeated, "gift")
        unasked = upload.booked == 0 ? nil : forecast?.open[.probablyKnown].map { DonorsText.count($0, "row") }
        errors = preview.errors.map { LineError(line: "\($0.line)", detail: $0.detail) }
        errorCount = preview.errorCount == 0 ? nil : DonorsText.count(preview.errorCount, "row")
        hasMoreErrors = preview.errorCount > preview.errors.count
        // A notation can be changed once it has been answered or derived.
        let (order, mark) = (upload.layout?.dateOrder, upload.layout?.decimalMark)
        dateOrders = (order == nil ? [] : ImportDate.Order.allCases).map {
            SelectOption(
                value: $0.name,
                text: CountText.capital($0.name.replacing("-", with: ", ")),
                isChosen: $0 == order
            )
        }
        decimalMarks = (mark == nil ? [] : ImportLayout.DecimalMark.allCases).map {
            SelectOption(value: $0.name, text: $0 == .point ? "1,250.00" : "1.250,00", isChosen: $0 == mark)
        }
        let encoding = upload.layout?.encoding
        encodings = (encoding == nil ? [] : LegacyEncoding.allCases).map {
            let text =
                switch $0 {
                case .western: "Western European (è, ñ, ø)"
                case .centralEuropean: "Central European (č, ł, ř)"
                case .latin9: "Latin-9 (€, œ)"
                }
            return SelectOption(value: $0.name, text: text, isChosen: $0 == encoding)
        }
        booked = DonorsText.count(upload.booked, "gift")
        bookedSum = MoneyText.short(Money(upload.bookedSum, upload.currency))
        skipped = upload.skipped == 0 ? nil : DonorsText.count(upload.skipped, "row")
        isRunning = upload.status == .running
        isBusy = upload.isBusy
        canUndo =
            upload.status == .done && upload.duplicateOf == nil
            && (upload.hasDecisions || upload.booked + upload.skipped + upload.changeCount > 0)
        progress = "\(min(preview.rows, upload.booked + upload.skipped + upload.updated + upload.payments))"
        progressEnd = "\(max(1, preview.rows))"
    }

    private static func headline(_ status: GiftImport.Status) -> String {
        switch status {
        case .uploading, .preview: "Check the import"
        case .running: "The import is running"
        case .done: "The import is done"
        case .undoing: "The import is being undone"
        case .undone: "The import is undone"
        }
    }

    private static func option(_ choice: ImportPreview.Choice) -> SelectOption {
        let text = CalendarDate(choice.meaning).map(DonorsText.day) ?? CountText.capital(choice.meaning)
        return SelectOption(value: choice.answer, text: text, isChosen: false)
    }

    private static func column(_ column: ImportColumn, of upload: GiftImport, _ form: Form) -> Column {
        let chosen =
            form.text("step") == "columns" ? form.text(column.name) : upload.layout?.columns[column].map { "\($0)" }
        let cells = upload.preview.firstRow
        let options = (upload.layout?.headers ?? []).enumerated().map { index, header in
            let example = cells.indices.contains(index) && !cells[index].isEmpty ? ": \(cells[index])" : ""
            let text = (header.isEmpty ? "Column \(index + 1)" : header) + example
            return SelectOption(value: "\(index)", text: text, isChosen: chosen == "\(index)")
        }
        let error = form.faults.first { $0.name == column.name }?.detail
        return Column(
            field: FormField(name: column.name, value: "", error: error),
            label: column.label,
            options: options
        )
    }
}

extension DonorsVisit {
    /// - Parameter causes: An import's own, and those of its funds.
    func names(of causes: [EventID]) -> String {
        causes.count > 3
            ? "\(causes.count) causes" : causes.compactMap { event($0)?.details.name }.joined(separator: ", ")
    }
}

extension ImportColumn {
    var label: String {
        switch self {
        case .name: "Full name"
        case .firstName: "First name"
        case .lastName: "Last name"
        case .email: "Email address"
        case .address: "Postal address, or street"
        case .allowsContact: "Agreed to be contacted"
        case .transactionId: "Transaction ID"
        case .relatedTransactionId: "ID of the refunded transaction"
        case .chequeNumber: "Cheque number"
        case .refunded: "Refunded amount"
        case .refundDate: "Date of the refund"
        case .disputed: "Disputed amount"
        case .giftPart: "Gift added to a purchase"
        case .debit: "Outgoing amount"
        case .timeZone: "Time zone"
        case .donorType: "Person or company"
        case .houseNumber: "House number"
        case .addressLine2: "Second address line"
        case .postalCode: "Postal code"
        case .fund: "Fund or campaign"
        case .valueReceived: "Value received"
        case .benefit: "What the donor received"
        case .noTaxReceipt: "No tax receipt"
        default: CountText.capital(name)
        }
    }
}
