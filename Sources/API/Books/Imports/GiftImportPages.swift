import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Uploads a file of gifts, shows its preview and progress, and undoes it. Only managers and owners are admitted.
struct GiftImportPages: SimplePageGroup {
    private static let path = "/organizations/{organization}/imports"

    let platform: Platform
    private var imports: GiftImports { platform.giftImports }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .users, performing: [.uploadImport], show: showAll, send: upload).acceptingImport,
            PageRoute(
                Self.path + "/{import}",
                for: .users,
                performing: [
                    .patch("/v1/imports/{import}"), .delete("/v1/imports/{import}"),
                    .post("/v1/imports/{import}/confirm"), .post("/v1/imports/{import}/undo"),
                ],
                show: show,
                send: change
            ),
        ]
    }

    // MARK: Uploading

    private struct ListView {
        let causes: [SelectOption]
        let isUploading: Bool
        let imports: [ImportSummary]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let form = call.prefilledForm(["event"])
        let page = try await imports.list(of: visit.organization, call.page(limit: 20), for: visit.user)
        let rows = page.items.map { ImportSummary($0.record, visit, now: platform.services.now) }
        let causes = visit.causeOptions(chosen: form.text("event"))
        let view = ListView(
            causes: causes,
            isUploading: rows.isEmpty || form.text("event") != nil || !call.request.isRead,
            imports: rows,
            more: call.next(page)
        )
        return .page("gift-imports", view, title: "Import earlier gifts", form: form)
    }

    @Sendable private func upload(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        return .redirect("\(visit.root)/imports/\(try await call.uploadImport(visit, reconciles: false, imports))")
    }

    // MARK: One import

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await call.giftImport(imports)
        let visit = try await DonorsVisit(call, platform)
        let upload = found.record
        if upload.isStatement { return try await call.showStatement(found, platform) }
        var view = GiftImportView(found, visit, call.form)
        guard upload.status == .preview else {
            return .page("gift-import", view, title: view.headline, refreshSeconds: upload.isBusy ? 2 : nil)
        }

        let page = try await imports.lines(of: upload.id, .all, call.page(limit: 50), for: visit.user)
        view.lines = page.items.map { .init($0, of: upload) }
        view.tickableLines = view.lines.filter(\.canTick).map(\.line).joined(separator: " ")
        view.answered = view.lines.filter(\.isAnswered)
        if var plan = view.plan {
            try await complete(&plan, of: upload, for: visit.user)
            view.plan = plan
        }
        view.askedLines = (view.answered + (view.plan?.openLines ?? [])).map(\.line).joined(separator: " ")
        view.action = call.rowAction
        view.nextCursor = page.next.map { Lists.cursor(to: $0, of: call.request) }
        view.isUpdated = call.query["updated"] != nil
        var form = call.prefilledForm(["certifiedElsewhere"])
        let certified = upload.layout?.rules?.certifiedElsewhere.map { $0 ? "yes" : "no" }
        form.suggest(certified ?? "unknown", for: "certifiedElsewhere")
        return .page("gift-import-preview", view, title: "Check the import", form: form)
    }

    /// Adds the unanswered rows to the plan, and notes whether rows fall before the books' first day or in a closed
    /// month.
    private func complete(_ plan: inout GiftImportView.Plan, of upload: GiftImport, for user: UserID) async throws {
        if !plan.openTexts.isEmpty {
            let open = try await imports.lines(of: upload.id, .open, PageRequest(limit: 50), for: user)
            plan.show(open, of: upload)
        }
        guard let days = upload.preview.forecast?.days else { return }
        let snapshot = try await platform.services.database.snapshot()
        let first = try await snapshot.firstDayOfBooks(of: upload.organization)
        plan.note(days, firstDay: first, closed: try await snapshot.lastClosedDay(of: upload.organization))
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let found = try await call.giftImport(imports)
        let user = try call.user()
        let id = found.record.id
        let list = "/organizations/\(found.record.organization)/imports"
        return try await call.confirming("We are changing the import") {
            switch call.form.text("step") {
            case "undo":
                try await call.repeating {
                    _ = try await imports.undo(id, by: user, once: nil, answer: GiftImportSchemas.begun)
                }
            case "discard":
                try await call.repeating { try await imports.discard(id, by: user) }
                return .redirect(list)
            default:
                if try await submitPreview(found, call) { break }
                let rows = call.form.text("next").map { "&cursor=\(URLText.encoded($0))#rows" } ?? call.cursorParameter
                return .redirect("\(list)/\(id)?updated=yes&\(call.form.query(["certifiedElsewhere"]))\(rows)")
            }
            return .redirect("\(list)/\(id)")
        }
    }

    /// Saves the preview's form, and confirms the import if staff ask for that and have seen its sum.
    ///
    /// - Returns: Whether the import is confirmed.
    private func submitPreview(_ shown: Stored<GiftImport>, _ call: PageCall) async throws -> Bool {
        guard shown.record.status == .preview else { return true }
        let id = shown.record.id
        let user = try call.user()
        let form = call.form
        let isConfirming = form.text("step") == "confirm" && !form.isTicked("update") && !form.isTicked("next")
        let input = try call.read { GiftImportForm(&$0, of: shown.record) }
        if isConfirming || input.hasChanges, form.text("version") != "\(shown.version.rawValue)" {
            throw DomainError.stale
        }
        var current = shown
        if input.hasChanges {
            try await call.repeating { current = try await imports.correct(id, input.correction, by: user) }
        }
        guard isConfirming, input.hasShown(current.record) else { return false }
        try await call.repeating {
            _ = try await imports.confirm(
                id,
                seen: current.version,
                certifiedElsewhere: ["yes": true, "no": false][form.text("certifiedElsewhere") ?? ""],
                by: user,
                once: nil,
                answer: GiftImportSchemas.begun
            )
        }
        return true
    }
}
