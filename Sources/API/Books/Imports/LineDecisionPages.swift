import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Lists the decisions about the lines of a list of gifts, and changes one. It also reopens a statement's line.
struct LineDecisionPages: SimplePageGroup {
    let platform: Platform
    private var imports: GiftImports { platform.giftImports }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organizations/{organization}/imports/{import}/decisions",
                for: .users,
                performing: [.put("/v1/imports/{import}/decisions/{line}")],
                show: show,
                send: change
            )
        ]
    }

    private struct ListView {
        let lines: [DecidedLineView]
        let more: String?
        let back: String
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await call.giftImport(imports)
        let upload = found.record
        if upload.isStatement { return try await call.showStatement(found, platform) }
        let page = try await imports.decisions(of: upload.id, call.page(limit: 50), for: call.user())
        let lines = page.items.map { DecidedLineView($0, in: upload, call.form) }
        let view = ListView(lines: lines, more: call.next(page), back: upload.pagePath)
        return .page("line-decisions", view, title: "Decisions about lines")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let upload = try await call.giftImport(imports).record
        let user = try call.user()
        let (line, decision) = try call.read { form in
            (form.required("line", "Line", IntegerRule.integer(1...Int64(GiftImport.maxBytes))), Self.decision(&form))
        }
        return try await call.confirming("We are saving the decision") {
            try await call.repeating { try await imports.decide(line: Int(line), of: upload.id, decision, by: user) }
            let isReopened = call.form.text("decision") == LineDecision.Kind.open.name
            return .redirect(isReopened ? "/organizations/\(upload.organization)/bank" : upload.pagePath + "/decisions")
        }
    }

    /// Reads one of ``DecidedLineView/options``.
    private static func decision(_ form: inout Form) -> GiftImports.NewDecision {
        let words = (form.text("decision") ?? "").split(separator: " ").map { String($0) }
        let kind = LineDecision.Kind.allCases.first { $0.name == words.first }
        if kind == nil { form.refuse("decision", "Decision", "Choose what the line is.") }
        var decision = GiftImports.NewDecision(
            kind ?? .ignored,
            target: words.last.flatMap { UInt64($0) },
            donor: form.donor("donor-" + (form.text("line") ?? ""))
        )
        decision.targetKind = MoneyReference.Kind.allCases.first { $0.isDue && words.contains($0.name) }
        return decision
    }
}
