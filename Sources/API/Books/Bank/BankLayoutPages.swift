internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import KVStore

/// Asks how to read a statement, before its lines go to the table.
struct BankLayoutPages: PageGroup {
    private static let figures: [(column: ImportColumn, label: String)] = [
        (.date, "Date"), (.amount, "Amount, or money in"), (.debit, "Money out, if it has its own column"),
    ]

    private let imports: GiftImports

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        imports = platform.giftImports
    }

    var routes: [PageRoute] {
        [PageRoute(BankPages.path + "/statements/{import}", for: .users, show: show, send: send)]
    }

    private struct View {
        let layout: ImportLayoutView
        let importLink: String
        let mayBeGiftList: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let upload = try await call.giftImport(imports).record
        guard upload.status == .preview, let layout = upload.layout else { return .redirect(upload.pagePath) }
        var uses: [ImportLayoutView.Use] = Self.figures.map { ($0.name, $1, layout.columns[$0]) }
        uses.append(("description", "Description", layout.textColumns.description))
        uses.append(("payer", "Payer’s name, if it has its own column", layout.textColumns.payer))
        var form = call.prefilledForm(["certifiedElsewhere"])
        form.suggestCertification(like: try await imports.statements(of: upload.organization, for: call.user()))
        let view = View(
            layout: ImportLayoutView(upload, choosing: uses, form),
            importLink: upload.pagePath,
            mayBeGiftList: upload.keepsDecisions && !upload.isReconciled
        )
        return .page("bank-layout", view, title: "Check the statement’s columns", form: form)
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let (upload, user) = (try await call.giftImport(imports).record, try call.user())
        guard upload.status == .preview, let layout = upload.layout else { return .redirect(upload.pagePath) }
        let correction = try call.read { Self.correction(&$0, of: upload, layout) }
        return try await call.confirming("We are reading the statement") {
            var corrected = upload
            try await call.repeating { corrected = try await imports.correct(upload.id, correction, by: user).record }
            if correction.isBank == false { return .redirect(upload.pagePath) }
            return try await call.reconcile(corrected, imports)
        }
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
        correction.readNotations(&form, of: upload)
        let texts = ImportLayout.TextColumns(
            payer: form.columnIndex("payer", "Payer’s name"),
            description: form.columnIndex("description", "Description")
        )
        if texts != layout.textColumns { correction.textColumns = texts }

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
    /// Adds a statement's lines to the table, unless its layout leaves a question.
    func reconcile(_ upload: GiftImport, _ imports: GiftImports) async throws -> PageReply {
        guard upload.preview.questions.isEmpty else { return redirectToLayout(of: upload) }
        let certified = form.text("certifiedElsewhere").map { $0 == "yes" }
        try await repeating { _ = try await imports.reconcile(upload.id, certifiedElsewhere: certified, by: user()) }
        return .redirect("/organizations/\(upload.organization)/bank?uploaded=\(upload.id)")
    }

    func redirectToLayout(of upload: GiftImport) -> PageReply {
        let path = "/organizations/\(upload.organization)/bank/statements/\(upload.id)"
        return .redirect(path + "?" + form.query(["certifiedElsewhere"]))
    }
}

extension Form {
    /// Fills in the partial `bank-certification` with the latest answer.
    mutating func suggestCertification(like statements: [GiftImport]) {
        let latest = statements.compactMap { $0.layout?.rules?.certifiedElsewhere }.first
        suggest(latest == true ? "yes" : "no", for: "certifiedElsewhere")
    }
}
