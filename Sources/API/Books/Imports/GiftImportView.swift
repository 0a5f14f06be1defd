import APIGiving
import APIPageFramework
import APISiteServices
import KVStore

/// An import's preview, progress or result, for the templates `gift-import-preview` and `gift-import`.
struct GiftImportView: Sendable {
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
    /// See `ImportRules.isPlanned`.
    let isPlanned: Bool
    var plan: Plan?
    let decisions: Decisions
    let layout: ImportLayoutView
    let showsColumns: Bool
    let statementLink: String
    let period: String?
    let hasNoGifts: Bool
    let valueQuestion: String?
    let valueGroups: [ValueGroup]
    let unusedColumns: String?
    let leftOut: String?
    let deducted: String?
    let updated: String?
    /// How many booked gifts have a transaction id that an earlier import has for another day.
    let repeated: String?
    /// How many probably known rows had no answer when the import was confirmed.
    let unasked: String?
    var lines: [Line] = []
    var answered: [Line] = []
    /// `askedLines` and `tickableLines` list the line numbers that the page shows, for ``GiftImportForm`` to read back.
    var askedLines = ""
    var tickableLines = ""
    var action = ""
    var nextCursor: String?
    var isUpdated = false
    let errors: [LineError]
    let errorCount: String?
    let hasMoreErrors: Bool
    let booked: String
    let bookedSum: String
    let skipped: String?
    let isRunning: Bool
    let isBusy: Bool
    let canUndo: Bool
    let progress: String
    let progressEnd: String

    init(_ stored: Stored<GiftImport>, _ visit: DonorsVisit, _ form: Form) {
        let upload = stored.record
        let preview = stored.record.preview
        headline = Self.headline(upload.status)
        let forecast = preview.forecast
        let causes = upload.causes
        let isOpen = !preview.questions.isEmpty || forecast?.open.isEmpty == false
        event = causes.count > 1 ? nil : upload.event.description
        cause = visit.names(of: causes)
        isPlanned = upload.isPlanned
        plan = Plan(upload, visit)
        decisions = Decisions(upload, visit)
        version = "\(stored.version.rawValue)"
        rows = DonorsText.count(forecast?.bookable ?? preview.rows, "gift")
        sum = MoneyText.short(Money(forecast?.bookableSum ?? preview.sum, upload.currency))
        booksGifts = forecast?.bookable ?? preview.rows > 0
        isDuplicate = upload.duplicateOf != nil
        // A file without gifts may still refund or void earlier ones.
        canConfirm = !isOpen && preview.rows + preview.leftOut > 0 && upload.duplicateOf == nil
        showsColumns = upload.columnQuestion != nil || !form.faults.isEmpty
        statementLink = upload.statementPath
        period = upload.period
        hasNoGifts = !isOpen && preview.rows == 0 && !isDuplicate
        let uses = (upload.layout?.rules == nil ? ImportColumn.basic : ImportColumn.allCases)
            .filter { upload.isPlanned || !$0.needsPlan }
        layout = ImportLayoutView(upload, choosing: uses.map { ($0.name, $0.label, upload.layout?.columns[$0]) }, form)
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
}

extension DonorsVisit {
    /// - Parameter causes: The import's own cause, and the causes that its funds are assigned to.
    func names(of causes: [EventID]) -> String {
        causes.count > 3
            ? "\(causes.count) causes" : causes.compactMap { event($0)?.details.name }.joined(separator: ", ")
    }
}
