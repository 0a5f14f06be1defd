import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The table of undecided statement lines, with the form that uploads a statement.
///
/// Any user reaches the route, but ``GiftImports`` admits only the organization's managers and owners. An upload goes
/// to ``BankLayoutPages`` first, unless its layout is known and it leaves no question. Submitting the table books each
/// answered line on its own, so some lines may be booked while others are refused.
struct BankPages: SimplePageGroup {
    static let path = "/organizations/{organization}/bank"
    private static let rowsPerPage = 50
    private static let shownStatements = 12

    let platform: Platform
    private var imports: GiftImports { platform.giftImports }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                performing: [
                    .uploadImport, .post("/v1/imports/{import}/confirm"), .put("/v1/imports/{import}/decisions/{line}"),
                ],
                show: show,
                send: send
            ).acceptingImport
        ]
    }

    /// The outcome of the upload that has led to the page.
    private struct Uploaded {
        let period: String?
        let isBusy: Bool
        let errorCount: String?
        let link: String
    }

    private struct View {
        let causes: [SelectOption]
        /// Whether the upload form is unfolded.
        let isUploading: Bool
        let uploaded: Uploaded?
        /// The number of lines that the previous request has confirmed, as text.
        let decided: String?
        let action: String
        let rows: [BankRowView]
        let sums: [BankSum]
        let more: String?
        let isLaterPage: Bool
        let remainders: BankRemaindersView
        let statements: [ImportSummary]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let request = try call.page(limit: Self.rowsPerPage)
        let overview = try await imports.bankOverview(of: visit.organization, request, for: visit.user)
        let page = overview.openLines
        let statements = overview.statements
        var form = call.form
        for row in page.items { BankRowFields(row.id).suggest(row, in: &form) }
        form.suggestCertification(like: statements)
        let uploaded = statements.first { $0.id.description == call.query["uploaded"] }.map { upload in
            let errors = upload.preview.errorCount
            return Uploaded(
                period: upload.period,
                isBusy: upload.isBusy,
                errorCount: errors == 0 ? nil : DonorsText.count(errors, "row"),
                link: upload.statementPath
            )
        }
        let view = View(
            causes: visit.causeOptions(chosen: form.text("event") ?? statements.first?.event.description),
            isUploading: page.items.isEmpty && call.query.isEmpty || form.text("step") == "upload",
            uploaded: uploaded,
            decided: call.query["decided"].flatMap { UInt16($0) }.map { DonorsText.count(Int($0), "line") },
            action: call.rowAction,
            rows: page.items.map { BankRowView($0, visit, form) },
            sums: BankSum.all(of: page.items, form),
            more: call.next(page),
            isLaterPage: request.after != nil,
            remainders: BankRemaindersView(overview.remainders),
            statements: statements.prefix(Self.shownStatements).map {
                ImportSummary($0, visit, now: platform.services.now)
            }
        )
        return .page("bank", view, title: "Bank", form: form)
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        guard call.form.text("step") == "upload" else { return try await decide(call, visit) }
        let id = try await call.uploadImport(visit, reconciles: true, imports)
        let upload = try await imports.giftImport(id, for: visit.user).record
        let isKnown = try await hasKnownLayout(upload, visit)
        if !isKnown || call.form.isTicked("checkColumns") { return call.redirectToLayout(of: upload) }
        return try await call.reconcile(upload, imports)
    }

    /// Returns whether a statement has been read in the same way, and has not been undone.
    private func hasKnownLayout(_ upload: GiftImport, _ visit: DonorsVisit) async throws -> Bool {
        guard let layout = upload.layout else { return false }
        return try await imports.statements(of: visit.organization, for: visit.user).contains {
            $0.isReconciled && [.running, .done].contains($0.status) && $0.layout?.readsStatement(like: layout) == true
        }
    }

    private func decide(_ call: PageCall, _ visit: DonorsVisit) async throws -> PageReply {
        let rows = BankRowFields.all(in: call.form).prefix(Self.rowsPerPage)
        let answers = rows.compactMap { row in row.answer(in: call.form).map { (line: row.line, answer: $0) } }
        return try await call.confirming("We are booking the lines") {
            var refused: [LineID: String] = [:]
            try await call.repeating {
                refused = try await imports.decide(answers, of: visit.organization, by: visit.user)
            }
            if refused.isEmpty {
                return .redirect("\(visit.root)/bank?decided=\(answers.count)\(call.cursorParameter)")
            }
            var form = call.form.withNotice(
                "Confirmed: \(DonorsText.count(answers.count - refused.count, "line")). Not confirmed: \(refused.count)."
            )
            for row in rows {
                if let reason = refused[row.line] { form.refuse(row.decision, form.text(row.label) ?? "Line", reason) }
            }
            throw FormRejection(form: form)
        }
    }
}
