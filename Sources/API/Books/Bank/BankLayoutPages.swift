import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Asks how to read a statement, and about lines that it may repeat, before its lines go to the table. Afterwards,
/// the same address shows a ``BankStatementView``.
struct BankLayoutPages: SimplePageGroup {
    private static let figures: [(column: ImportColumn, label: String)] = [
        (.date, "Date"), (.amount, "Amount, or money in"), (.debit, "Money out, if it has its own column"),
    ]

    private static let outgoingLabel = "The direction’s mark for money out"

    let platform: Platform
    private var imports: GiftImports { platform.giftImports }

    var routes: [PageRoute] {
        [
            PageRoute(
                BankPages.path + "/statements/{import}",
                for: .users,
                performing: [.patch("/v1/imports/{import}"), .post("/v1/imports/{import}/confirm")],
                show: show,
                send: send
            )
        ]
    }

    private struct View {
        let layout: ImportLayoutView
        let repeatedLines: [RepeatedLineView]
        let importLink: String
        /// Whether the statement is still unconfirmed.
        let isOpen: Bool
        /// Whether staff can still say that the file is not a bank statement, and continue on the importer's page.
        let mayBeGiftList: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await call.giftImport(imports)
        let upload = found.record
        guard upload.status == .preview || call.form.notice != nil, let layout = upload.layout else {
            return upload.isStatement
                ? try await BankStatementView.page(of: found, call, platform) : .redirect(upload.pagePath)
        }
        var form = call.prefilledForm(["certifiedElsewhere"]).editing { Self.fill(&$0, with: layout) }
        form.suggestCertification(like: try await imports.statements(of: upload.organization, for: call.user()))
        var repeated: [ImportLine] = []
        if upload.asksAboutRepeatedLines, upload.preview.questions.isEmpty {
            let page = PageRequest(limit: RepeatedLineView.maxCount)
            repeated = try await imports.lines(of: upload.id, .open, page, for: call.user()).items
        }
        let view = View(
            layout: ImportLayoutView(upload, choosing: Self.uses(in: layout), form),
            repeatedLines: repeated.map { RepeatedLineView($0, in: upload.currency, form) },
            importLink: upload.pagePath,
            isOpen: upload.status == .preview,
            mayBeGiftList: upload.keepsDecisions && !upload.isReconciled
        )
        return .page("bank-layout", view, title: "Check the statement", form: form)
    }

    private static func uses(in layout: ImportLayout) -> [ImportLayoutView.Use] {
        var uses: [ImportLayoutView.Use] = figures.map { ($0.name, $1, layout.columns[$0]) }
        uses.append(("description", "Description", layout.textColumns.description))
        uses.append(("payer", "Payer’s name, if it has its own column", layout.textColumns.payer))
        uses.append(("direction", "Direction, if the amounts have no sign", layout.direction.column))
        return uses
    }

    private static func fill(_ form: inout Form, with layout: ImportLayout?) {
        guard let layout else { return }
        for use in uses(in: layout) {
            form.suggest(use.index?.description, for: use.name)
            form.describe(use.name, label: use.label, text: use.index.map(layout.title))
        }
        form.suggest(layout.direction.marks, for: "outgoing")
        form.describe("outgoing", label: outgoingLabel)
        form.suggest(layout.dateOrder?.name, for: "dateOrder")
        form.describe("dateOrder", label: "Date format")
        form.suggest(layout.decimalMark?.name, for: "decimalMark")
        form.describe("decimalMark", label: "Amount format")
        form.suggest(layout.encoding?.name, for: "encoding")
        form.describe("encoding", label: "Letters")
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let upload = try await call.giftImport(imports).record
        guard upload.status == .preview else {
            try Self.requireSameLayout(as: upload, call.form)
            return .redirect(upload.pagePath)
        }
        let stored: PageCall.StoredFields = { Self.fill(&$0, with: try await call.giftImport(imports).record.layout) }
        return try await call.confirming("We are reading the statement") {
            let corrected = try await call.savingChanges(to: stored, save)
            if call.form.isTicked("giftList") { return .redirect(upload.pagePath) }
            return try await call.reconcile(corrected, imports)
        }
    }

    private func save(_ call: PageCall) async throws -> GiftImport {
        var upload = try await call.giftImport(imports).record
        guard let layout = upload.layout else { throw DomainError.notFound }
        let correction = try call.read { Self.correction(&$0, of: upload, layout) }
        try await call.repeating { upload = try await imports.correct(upload.id, correction, by: call.user()).record }
        return upload
    }

    /// Refuses a change that comes after the lines were read. The form that read them may be sent again.
    private static func requireSameLayout(as upload: GiftImport, _ form: Form) throws(FormRejection) {
        guard let layout = upload.layout else { return }
        var stored = Form(for: .nobody)
        fill(&stored, with: layout)
        let names = uses(in: layout).map(\.name) + ["outgoing", "dateOrder", "decimalMark", "encoding"]
        // `isTicked` is true for any field that has a value, not only for a tick box.
        let changesLayout = names.contains {
            form.isTicked($0) && form.isChanged($0) && form.text($0) != stored.text($0)
        }
        let changesAnswer = RepeatedLineView.answers(in: form).contains {
            ($0.answer == .separate) != (layout.rules?.separateLines.contains($0.line) == true)
        }
        let certified = layout.rules?.certifiedElsewhere == true ? "yes" : "no"
        let changesReceipts = (form.text("certifiedElsewhere") ?? certified) != certified
        let changesKind = form.isTicked("giftList") && upload.isReconciled
        guard changesLayout || changesAnswer || changesReceipts || changesKind else { return }
        let notice = "This statement was already read with other choices. To use yours, undo it and upload it again"
        throw FormRejection(form: form.renewed().withNotice(notice), status: 409)
    }

    private static func correction(
        _ form: inout Form,
        of upload: GiftImport,
        _ layout: ImportLayout
    ) -> GiftImports.Correction {
        var correction = GiftImports.Correction()
        if form.isTicked("giftList") {
            correction.isBank = false
            return correction
        }
        correction.reconciles = true
        correction.answers = RepeatedLineView.answers(in: form)
        correction.readNotations(&form, of: upload)
        let texts = ImportLayout.TextColumns(
            payer: form.columnIndex("payer", "Payer’s name"),
            description: form.columnIndex("description", "Description")
        )
        if texts != layout.textColumns { correction.textColumns = texts }
        let direction = ImportLayout.Direction(
            column: form.columnIndex("direction", "Direction"),
            marks: form.optional("outgoing", outgoingLabel, .text(1...100))
        )
        if direction.column == nil, direction.marks != nil {
            form.refuse("direction", "Direction", "Choose the column that has this mark.")
        }
        if direction != layout.direction { correction.direction = direction }

        var chosen: [ImportColumn: Int] = [:]
        for (column, label) in figures { chosen[column] = form.columnIndex(column.name, label) }
        let others = layout.columns.filter { use, index in
            !figures.contains { $0.column == use } && !chosen.values.contains(index)
        }
        chosen.merge(others) { first, _ in first }
        guard chosen != layout.columns || upload.isReconciled && upload.columnQuestion != nil else { return correction }
        correction.columns = chosen.filter { ImportColumn.basic.contains($0.key) }
        correction.extraColumns = chosen.filter { ImportColumn.extra.contains($0.key) }
        return correction
    }
}

extension PageCall {
    /// Confirms a statement, which stores its lines as undecided and books no money, and leads to the bank's table. If
    /// a question remains, it leads to the layout page instead.
    func reconcile(_ upload: GiftImport, _ imports: GiftImports) async throws -> PageReply {
        guard upload.preview.questions.isEmpty, !upload.asksAboutRepeatedLines else {
            return redirectToLayout(of: upload)
        }
        let certified = form.text("certifiedElsewhere").map { $0 == "yes" }
        try await repeating { try await imports.reconcile(upload.id, certifiedElsewhere: certified, by: user()) }
        return .redirect("/organizations/\(upload.organization)/bank?uploaded=\(upload.id)")
    }

    func redirectToLayout(of upload: GiftImport) -> PageReply {
        .redirect(upload.statementPath + "?" + form.query(["certifiedElsewhere"]))
    }
}

extension Form {
    /// Prefills the question whether the gifts got tax receipts or Gift Aid elsewhere, with the latest statement's
    /// answer.
    mutating func suggestCertification(like statements: [GiftImport]) {
        let latest = statements.compactMap { $0.layout?.rules?.certifiedElsewhere }.first
        suggest(latest == true ? "yes" : "no", for: "certifiedElsewhere")
    }
}
