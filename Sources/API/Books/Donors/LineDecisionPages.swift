internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import KVStore

/// Lists the decisions about an import's lines, and changes one.
struct LineDecisionPages: PageGroup {
    private let imports: GiftImports

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        imports = platform.giftImports
    }

    var routes: [PageRoute] {
        [PageRoute("/organizations/{organization}/imports/{import}/decisions", for: .users, show: show, send: change)]
    }

    private struct ListView {
        let lines: [DecidedLineView]
        let more: String?
        let back: String
    }

    private func find(_ call: PageCall) async throws -> (id: GiftImportID, path: String) {
        let upload = try await imports.giftImport(call.id("import"), for: call.user()).record
        guard upload.organization == (try call.id("organization")) else { throw DomainError.notFound }
        return (upload.id, "/organizations/\(upload.organization)/imports/\(upload.id)")
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let (id, path) = try await find(call)
        let page = try await imports.decisions(of: id, call.page(limit: 50), for: call.user())
        let view = ListView(lines: page.items.map { DecidedLineView($0) }, more: call.next(page), back: path)
        return .page("line-decisions", view, title: "Decisions about lines")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let ((id, path), user) = (try await find(call), try call.user())
        let (line, decision) = try call.read { form in
            (form.required("line", "Line", IntegerRule.integer(1...Int64(GiftImport.maxBytes))), Self.decision(&form))
        }
        return try await call.confirming("We are saving the decision") {
            try await call.repeating { try await imports.decide(line: Int(line), of: id, decision, by: user) }
            return .redirect(path + "/decisions")
        }
    }

    /// Reads one of ``DecidedLineView/options``.
    private static func decision(_ form: inout Form) -> GiftImports.NewDecision {
        let words = (form.text("decision") ?? "").split(separator: " ").map { String($0) }
        let kind = LineDecision.Kind.allCases.first { $0.name == words.first }
        if kind == nil { form.refuse("decision", "Decision", "Choose what the line is.") }
        let name = form.optional("name", "Donor", .text(1...ContactDetails.nameCharacters))
        var decision = GiftImports.NewDecision(
            kind ?? .ignored,
            target: words.last.flatMap { UInt64($0) },
            donor: name.map { DonorChoice(id: nil, name: $0) }
        )
        decision.targetKind = MoneyReference.Kind.allCases.first { $0.isDue && words.contains($0.name) }
        return decision
    }
}
