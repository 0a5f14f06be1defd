internal import APIFrame
internal import APIGiving
internal import APIKit
internal import APIPlatform
internal import APISpreadsheets
internal import HTTPTypes
internal import Hummingbird
internal import KVStore

/// Uploads a file of gifts, shows its preview and progress, and undoes it.
struct GiftImportPages: PageGroup {
    private static let path = "/organizations/{organization}/imports"
    /// A form's file is held in memory. The API takes larger ones, as a stream.
    private static let fileBytesLimit = 100 << 20

    private let platform: Platform
    private let imports: GiftImports

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
        imports = platform.giftImports
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .users, show: showAll, send: upload).acceptingUpload(
                bytesLimit: Self.fileBytesLimit / 2
            ),
            PageRoute(Self.path + "/{import}", for: .users, show: show, send: change),
        ]
    }

    // MARK: Uploading

    private struct ListView {
        struct Row {
            let link: String
            let cause: String
            let created: Moment
            let state: String
            let size: String
        }

        let causes: [SelectOption]
        let isUploading: Bool
        let imports: [Row]
        let duplicates: [DecidedLineView]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let form = call.prefilledForm(["event"])
        let page = try await imports.list(of: visit.organization, call.page(limit: 20), for: visit.user)
        let rows = page.items.map(\.record).map { upload in
            ListView.Row(
                link: "\(visit.root)/imports/\(upload.id)",
                cause: visit.names(of: upload.causes),
                created: Moment(upload.createdAt, now: platform.services.now),
                state: upload.status == .preview ? "Not confirmed" : CountText.capital(upload.status.name),
                size: DonorsText.count(upload.status == .preview ? upload.preview.rows : upload.booked, "gift")
            )
        }
        let causes = visit.causeOptions(chosen: form.text("event"))
        let duplicates = try await imports.likelyDuplicates(of: visit.organization, for: visit.user)
        let view = ListView(
            causes: causes,
            isUploading: rows.isEmpty || form.text("event") != nil || !call.request.isRead,
            imports: rows,
            duplicates: duplicates.map { DecidedLineView($0) },
            more: call.next(page)
        )
        return .page("gift-imports", view, title: "Import earlier gifts", form: form)
    }

    @Sendable private func upload(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let event = try call.read { form in
            if call.uploads.isEmpty { form.refuse("file", "File", "Please choose a file.") }
            return visit.cause(&form)
        }
        let key = try call.formKey(for: .uploadImport.with(visit.organization))
        let response = try await call.runIdempotent {
            var rest = call.uploads.first?.content ?? []
            var source = ImportSource(sheet: call.form.text("sheet"))
            return try await imports.upload(
                to: event?.id,
                of: visit.organization,
                by: visit.user,
                once: RequestKey(
                    caller: key.caller,
                    route: key.route,
                    key: "\(key.key).\(rest.count)",
                    fingerprint: []
                ),
                reading: {
                    try await source.next {
                        defer { rest = rest.dropFirst(64 << 10) }
                        return rest.isEmpty ? nil : Array(rest.prefix(64 << 10))
                    }
                },
                answer: GiftImportSchemas.created
            )
        }
        return .redirect("\(visit.root)/imports/\(try response.made(GiftImportID.self))")
    }

    // MARK: One import

    private func find(_ call: PageCall) async throws -> Stored<GiftImport> {
        let found = try await imports.giftImport(call.id("import"), for: call.user())
        guard found.record.organization == (try call.id("organization")) else { throw DomainError.notFound }
        return found
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await find(call)
        var view = GiftImportView(found, try await DonorsVisit(call, platform), call.form)
        guard found.record.status != .preview else {
            let page = try await imports.lines(of: found.record.id, .all, call.page(limit: 50), for: call.user())
            view.lines = page.items.map { .init($0, of: found.record) }
            view.tickableLines = view.lines.filter(\.canTick).map(\.line).joined(separator: " ")
            view.answered = view.lines.filter(\.isAnswered)
            view.askedLines = view.answered.map(\.line).joined(separator: " ")
            if var plan = view.plan {
                try await complete(&plan, of: found.record, for: call.user())
                view.plan = plan
            }
            (view.moreLines, view.cursor) = (call.next(page), try Self.cursor(call))
            return .page("gift-import-preview", view, title: "Check the import")
        }
        return .page("gift-import", view, title: view.headline, refreshSeconds: found.record.isBusy ? 2 : nil)
    }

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
        let (upload, user) = (try await find(call).record, try call.user())
        let list = "/organizations/\(upload.organization)/imports"
        let step = call.form.isTicked("finish") ? "finish" : call.form.text("step")
        let correction = try call.read { Self.correction(&$0, of: upload) }
        let rows = try Self.cursor(call).map { "?cursor=\($0)" } ?? ""
        let version = Timestamp(call.form.text("version").flatMap { UInt64($0) } ?? 0)
        return try await call.confirming("We are changing the import") {
            try await call.repeating {
                switch step {
                case "confirm" where correction.isBank == nil:
                    try await confirm(upload.id, seen: version, correction, by: user)
                case "confirm", "finish": try await finish(upload.id, seen: version, correction, by: user)
                case "undo": _ = try await imports.undo(upload.id, by: user, once: nil, answer: GiftImportSchemas.begun)
                case "discard": try await imports.discard(upload.id, by: user)
                default: _ = try await imports.correct(upload.id, correction, by: user)
                }
            }
            return .redirect(step == "discard" ? list : "\(list)/\(upload.id)\(rows)")
        }
    }

    private func confirm(
        _ id: GiftImportID,
        seen: Timestamp,
        _ correction: GiftImports.Correction,
        by user: UserID
    ) async throws {
        _ = try await imports.confirm(
            id,
            seen: seen,
            certifiedElsewhere: correction.certifiedElsewhere,
            by: user,
            once: nil,
            answer: GiftImportSchemas.begun
        )
    }

    /// Applies the answers, and confirms the import unless they leave or raise a question.
    private func finish(
        _ id: GiftImportID,
        seen: Timestamp,
        _ correction: GiftImports.Correction,
        by user: UserID
    ) async throws {
        let shown = try await imports.giftImport(id, for: user)
        guard shown.record.status == .preview else { return }
        guard shown.version == seen else { throw DomainError.stale }
        let answered = try await imports.correct(id, correction, by: user)
        guard answered.record.preview.questions.isEmpty, answered.record.preview.forecast?.open.isEmpty == true else {
            return
        }
        try await confirm(id, seen: answered.version, correction, by: user)
    }

    /// The cursor of the rows that are shown.
    private static func cursor(_ call: PageCall) throws -> String? {
        try call.page(limit: 1).after.map { Lists.cursor(to: $0, of: call.request) }
    }

    private static func addAnswers(
        _ form: inout Form,
        of upload: GiftImport,
        to correction: inout GiftImports.Correction
    ) {
        for line in (form.text("asked") ?? "").split(separator: " ").compactMap({ UInt32($0) }) {
            let answer = form.optional("answer-\(line)", "Line \(line)", .choice(ImportAnswer.self))
            if let name = form.optional(
                "donor-\(line)",
                "Donor of line \(line)",
                .text(1...ContactDetails.nameCharacters)
            ) {
                correction.donors.append((Int(line), DonorChoice(id: nil, name: name)))
            } else if let answer {
                correction.answers.append((Int(line), answer))
            }
        }
        let flags = ["yes": true, "no": false]
        correction.isBank = flags[form.text("bank") ?? ""]
        correction.certifiedElsewhere = flags[form.text("certifiedElsewhere") ?? ""]
        correction.acceptsProposals = form.isTicked("acceptProposals")
        for doubt in ImportDoubt.ofRows {
            correction.otherAnswers[doubt] = form.optional("all-\(doubt.name)", "Rows", .choice(ImportAnswer.self))
        }
        for fund in upload.preview.forecast?.funds ?? [] {
            if let event = form.text("fund-\(fund.id)").flatMap({ EventID($0) }) {
                correction.funds.append((fund.id, event))
            }
        }
    }

    private static func correction(_ form: inout Form, of upload: GiftImport) -> GiftImports.Correction {
        var correction = GiftImports.Correction()
        correction.dateOrder = form.optional("dateOrder", "Dates", .choice(ImportDate.Order.self))
        correction.decimalMark = form.optional("decimalMark", "Amounts", .choice(ImportLayout.DecimalMark.self))
        // An unknown value that nothing depends on stays open unless it is ticked.
        correction.values = upload.preview.values.compactMap { value in
            let isTicked = form.isTicked("value-\(value.id)")
            let isAnswered = isTicked || value.isIncluded != nil || value.needsAnswer
            return isAnswered && form.isTicked("shown-\(value.id)") ? (value.id, isTicked) : nil
        }
        let shown = (form.text("shown") ?? "").split(separator: " ").compactMap { UInt32($0) }
        correction.lines = shown.map { (Int($0), form.isTicked("line-\($0)")) }
        addAnswers(&form, of: upload, to: &correction)
        guard form.text("step") == "columns" else { return correction }
        correction.encoding = form.optional("encoding", "Letters", .choice(LegacyEncoding.self))
        var columns: [ImportColumn: Int] = [:]
        for column in ImportColumn.allCases {
            let rule = IntegerRule.integer(0...Int64(ImportLayout.maxColumns - 1))
            columns[column] = form.optional(column.name, column.label, rule).map { Int($0) }
        }
        correction.columns = columns.filter { ImportColumn.basic.contains($0.key) }
        if upload.layout?.rules != nil {
            correction.extraColumns = columns.filter { ImportColumn.extra.contains($0.key) }
        }
        return correction
    }
}
