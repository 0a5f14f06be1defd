import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The view of the template `bank-statement`: the lines of one statement, in the words of the bank's table.
struct BankStatementView: Sendable {
    struct Line: Sendable {
        let number: String
        let day: String
        let bankText: String
        let amount: String
        let decision: String
        let isOpen: Bool
        let canReopen: Bool
        /// Whether the line has booked money that staff have probably recorded again.
        let mayBeDuplicate: Bool
    }

    let upload: GiftImportView
    /// The address to which its forms are sent.
    let importLink: String
    let state: String?
    let hasLines: Bool
    let statementLines: [Line]
    /// The address of the next page of lines, if there is one.
    let more: String?

    static func page(of found: Stored<GiftImport>, _ call: PageCall, _ platform: Platform) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let form = call.prefilledForm(["q"])
        let search = TextSearch(form.text("q") ?? "")
        let request = try call.page(limit: 50)
        let page = try await platform.giftImports.decisions(
            of: found.record.id,
            matching: search,
            request,
            for: visit.user
        )
        let more = call.next(page).map { search.isEmpty ? $0 : $0 + "&" + form.query(["q"]) }
        let view = BankStatementView(found, page.items, more: more, visit, form)
        return .page(
            "bank-statement",
            view,
            title: "Bank statement",
            form: form,
            refreshSeconds: found.record.isBusy ? 2 : nil
        )
    }

    private init(
        _ stored: Stored<GiftImport>,
        _ lines: [DecidedLine],
        more: String?,
        _ visit: DonorsVisit,
        _ form: Form
    ) {
        upload = GiftImportView(stored, visit, form)
        importLink = stored.record.pagePath
        state =
            switch stored.record.status {
            case .running: "We are still reading it."
            case .undoing: "It is being undone."
            case .undone: "It is undone."
            case .uploading, .preview, .done: nil
            }
        hasLines = stored.record.hasDecisions
        statementLines = lines.map { Line($0) }
        self.more = more
    }
}

extension PageCall {
    /// Leads from the importer's addresses to a statement's own page. A form that was refused shows its error in place.
    func showStatement(_ found: Stored<GiftImport>, _ platform: Platform) async throws -> PageReply {
        if request.isRead || found.record.status == .preview { return .redirect(found.record.statementPath) }
        return try await BankStatementView.page(of: found, self, platform)
    }
}

extension BankStatementView.Line {
    fileprivate init(_ decided: DecidedLine) {
        let line = decided.decision
        number = "\(decided.appearance.line)"
        day = DonorsText.day(line.date)
        let record = [decided.subject?.names.first, decided.subject?.reference].compactMap(\.self)
        let text = line.text?.description ?? record.joined(separator: " · ")
        bankText = text.isEmpty ? "No text" : text
        amount = MoneyText.exact(line.money)
        let parts = line.parts.isEmpty ? [Self.text(of: line)] : line.parts.map(Self.text)
        decision = ([parts.joined(separator: " + ")] + (decided.subject?.names.prefix(1) ?? [])).joined(
            separator: " · "
        )
        isOpen = line.kind == .open
        canReopen = line.kind.isFinal
        mayBeDuplicate = decided.mayBeDuplicate
    }

    /// Describes a line that is undecided, or that the API has decided.
    private static func text(of line: LineDecision) -> String {
        switch line.kind {
        case .open: "Decide later"
        case .gift: "A new gift"
        case .payment: line.target?.kind == .promise ? "Pays a promise" : "Pays an invoice"
        case .recorded: "Recorded: \(line.target?.kind.noun ?? "a gift")"
        case .ignored: "Not for these books"
        case .refund: "Refund"
        case .unchanged: "Its gift is unchanged"
        }
    }

    private static func text(of part: LinePart) -> String {
        switch part.action {
        case .match: "Recorded: \(part.target?.kind.noun ?? "a gift")"
        case .pay where part.target?.kind == .sale: "Pays an invoice"
        case .pay: part.target?.kind == .claim ? "Pays a Gift Aid claim" : "Pays a promise"
        case .deposit: "Deposit"
        case .bounce: "Bounce"
        case .refund: "Refund"
        case .gift: "A new gift"
        case .ignore: "Not for these books"
        }
    }
}
