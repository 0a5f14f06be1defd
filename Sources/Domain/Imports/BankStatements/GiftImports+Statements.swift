import DomainCalendar
package import DomainCore
package import DomainDonors
package import KVStore

/// The state of an organization's reconciliation, from one snapshot.
package struct BankOverview: Sendable {
    /// A page of the undecided lines of all statements, oldest first.
    package let openLines: Page<StatementRow>
    package let remainders: BankRemainders
    /// Newest first, including unconfirmed and undone ones.
    package let statements: [GiftImport]
}

/// Reads bank statements. ``StatementRow`` has an overview of bank reconciliation.
extension GiftImports {
    /// Confirms a statement and stores its lines. A very long statement is still running when this returns. Idempotent.
    ///
    /// - Parameter certifiedElsewhere: Whether its gifts got tax receipts or Gift Aid elsewhere, and so get none here.
    ///   Nil repeats the answer of the latest finished statement, and means no if there is none.
    package func reconcile(_ id: GiftImportID, certifiedElsewhere: Bool?, by user: UserID) async throws {
        let upload = try await giftImport(id, for: user).record
        guard upload.isReconciled else { throw upload.illegalTransition }
        let previous = try await statements(of: upload.organization, for: user).first { $0.status == .done }
        let isCertified = certifiedElsewhere ?? previous?.layout?.rules?.certifiedElsewhere ?? false
        _ = try await context.database.transact { txn in
            _ = try await confirm(id, seen: nil, certifiedElsewhere: isCertified, by: user, in: txn)
        }
        try await advance(id)
    }

    /// Returns the imports that are bank statements, newest first, including unconfirmed and undone ones.
    package func statements(of organization: OrganizationID, for user: UserID) async throws -> [GiftImport] {
        try await context.snapshot(for: user, of: organization).statements(of: organization)
    }

    /// Returns a page of the undecided lines, together with what the page Bank shows below them.
    package func bankOverview(
        of organization: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> BankOverview {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let reader = BankReader(of: organization, in: snapshot, context)
        let statements = try await snapshot.statements(of: organization)
        // The remainders come first, because their days usually include those of the open lines.
        let remainders = try await remainders(of: statements, days: nil, lastClosing: nil, reader)
        let lines = try await openLines(page, in: statements, reader)
        return BankOverview(openLines: lines, remainders: remainders, statements: statements)
    }

    private func openLines(
        _ page: PageRequest,
        in statements: [GiftImport],
        _ reader: BankReader
    ) async throws -> Page<StatementRow> {
        let list = DecisionKeys.open(of: reader.organization)
        let found = try await reader.snapshot.page(LineDecision.openByDay, under: list, page)
        let lines = found.items.map(\.record)
        if lines.isEmpty { return Page(items: [], places: [], next: found.next) }
        var rows = try await rows(of: lines, in: statements, reader)
        var preselection = Preselection(firstDay: statements.days?.lowerBound)
        if page.after != nil || found.next != nil {
            preselection.pageDays = lines[0].date...lines[lines.count - 1].date
        }
        preselection.apply(to: &rows)
        for index in rows.indices { rows[index].shortenOptions() }
        return Page(items: rows, places: found.places, next: found.next)
    }

    /// Compares some open lines with the books, the donors, the memory and the other lines.
    ///
    /// - Parameter lines: At least one, oldest first.
    private func rows(
        of lines: [LineDecision],
        in statements: [GiftImport],
        _ reader: BankReader
    ) async throws -> [StatementRow] {
        let organization = reader.organization
        let snapshot = reader.snapshot
        let book = try await BankBook(near: lines.map(\.date), amounts: lines.map(\.money.amount), reader)
        let finder = OptionFinder(book)
        let donors = try await DonorFinder(of: organization, in: snapshot).donors(of: lines.map(\.facts))
        let memory = PayerMemory(LineKey(try await snapshot.contactBook(of: organization)?.record, context.secrets))
        let remembered = try await memory.answers(for: lines, of: organization, snapshot)

        let first = CalendarDate(daysSince1970: max(0, lines[0].date.daysSince1970 - BankBook.maxDays))
        let last = lines[lines.count - 1].date.adding(days: BankBook.maxDays)
        let others = try await snapshot.lines(on: first...last, of: organization)
        let nearby = NearbyLines(others.filter { $0.kind == .open || !$0.parts.isEmpty } + book.explainingLines)

        return try zip(lines, donors).map { line, donors in
            // The statement is missing only during an erasure, which deletes the imports before their lines.
            guard let upload = statements.first(where: { line.appearances.map(\.upload).contains($0.id) }) else {
                throw DomainError.notFound
            }
            var row = StatementRow(line: line, options: finder.options(of: line), cause: upload.event)
            row.possibleDonors = donors.filter { $0.name != nil }
            row.remembered = remembered[line.id]
            row.canRemember = memory.digest(of: line) != nil
            row.findDoubt(book, nearby)
            row.suggestDonor()
            return row
        }
    }
}

extension StatementRow {
    private static let maxOptions = 12

    /// Limits the number of options. Invoices and promises have a separate allowance, because an old invoice ranks
    /// below every recent movement.
    fileprivate mutating func shortenOptions() {
        let useful = options.filter { $0.evidence < .nothing || abs($0.amount) <= abs(money.amount) }
        let rest = useful.dropFirst(Self.maxOptions).filter {
            $0.action == .pay || $0.fits && preselection?.options == [$0.id]
        }
        options = Array(useful.prefix(Self.maxOptions)) + rest.prefix(Self.maxOptions)
        let isEqual = { (option: LineOption) in
            option.fits && option.entries.count == 1 && (option.action == .match || option.action == .pay)
        }
        omittedCount = useful.count(where: isEqual) - options.count(where: isEqual)
    }

    /// Fills in the remembered donor, or the name of a new donor. A name alone never selects a known donor.
    fileprivate mutating func suggestDonor() {
        if case .gift(let known, let event) = remembered {
            if case .sharedText = doubt { return }
            donor = known
            cause = event
        } else if possibleDonors.isEmpty, line.facts.payer != nil {
            donor = line.text?.payer.map { DonorChoice(id: nil, name: $0) }
        }
    }
}

extension [GiftImport] {
    /// The days from the first to the last line of these statements, including any gaps between them.
    var days: ClosedRange<CalendarDate>? {
        let all = filter { $0.status == .done }.compactMap(\.statementDays)
        guard let first = all.map(\.lowerBound).min(), let last = all.map(\.upperBound).max() else { return nil }
        return first...last
    }
}

extension Snapshot {
    /// Counts up to 1,000 undecided lines. It checks no permission.
    package func openLineCount(of organization: OrganizationID) async throws -> Int {
        try await firstKeys(under: [DecisionKeys.open(of: organization)], limit: PageRequest.limits.upperBound)[0].count
    }

    func statements(of organization: OrganizationID) async throws -> [GiftImport] {
        let imports = try await all(GiftImport.byOrganization, under: ImportKeys.imports(of: organization)).collect()
        return imports.map(\.record).filter(\.isStatement)
    }
}
