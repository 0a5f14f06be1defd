internal import DomainCalendar
package import DomainCore
internal import DomainEvents
package import KVStore

extension FeatureLevel {
    /// A statement's lines are stored undecided, and a decision has parts.
    package static let bankLines: FeatureLevel = 7
}

/// The differences between the statements and the books, each list oldest first.
package struct BankRemainders: Sendable {
    package fileprivate(set) var lines: [LineDecision] = []
    package fileprivate(set) var movements: [BankEntry] = []
    /// The decided lines whose money has since been removed from the books, or reduced.
    package fileprivate(set) var outdated: [LineDecision] = []

    package var isEmpty: Bool { lines.isEmpty && movements.isEmpty && outdated.isEmpty }
}

/// Reads bank statements. Confirming one only stores its new lines, and staff then decide each of them.
extension GiftImports {
    private static let maxRemainingLines = 20_000
    /// Without a period, the remainders go back this far from the latest line.
    private static let maxRemainingDays = 731

    /// Stores the lines of a statement. A very long one is still running afterwards. Idempotent.
    ///
    /// - Parameter certifiedElsewhere: Nil for the answer of the previous statement.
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

    /// Returns the imports that are bank statements, newest first.
    package func statements(of organization: OrganizationID, for user: UserID) async throws -> [GiftImport] {
        try await context.snapshot(for: user, of: organization).imports(of: organization).filter(\.isStatement)
    }

    /// Returns a page of the undecided lines of all statements, oldest first.
    package func openLines(
        of organization: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<StatementRow> {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let found = try await snapshot.page(LineDecision.openByDay, under: DecisionKeys.open(of: organization), page)
        let lines = found.items.map(\.record)
        if lines.isEmpty { return Page(items: [], places: [], next: found.next) }
        let imports = try await snapshot.imports(of: organization)
        let book = try await BankBook(of: organization, near: lines.map(\.date), snapshot, context)
        let finder = OptionFinder(book)
        let donors = try await DonorFinder(of: organization, in: snapshot).donors(of: lines.map(\.facts))
        let remembered = try await snapshot.rememberedAnswers(for: lines, of: organization)
        var rows = try zip(lines, donors).map { line, donors in
            // An erasure deletes the imports first.
            guard let upload = imports.first(where: { line.appearances.map(\.upload).contains($0.id) }) else {
                throw DomainError.notFound
            }
            var row = StatementRow(line: line, options: finder.options(of: line), cause: upload.event)
            row.suggest(donors, remembered[line.id], book)
            return row
        }
        var preselection = Preselection(days: imports.days)
        if page.after != nil || found.next != nil {
            preselection.pageDays = lines[0].date...lines[lines.count - 1].date
        }
        preselection.apply(to: &rows)
        for index in rows.indices { rows[index].shortenOptions() }
        return Page(items: rows, places: found.places, next: found.next)
    }

    /// Returns the undecided lines, and the movements within the statements' days that no line explains.
    package func remainders(
        of organization: OrganizationID,
        days period: ClosedRange<CalendarDate>? = nil,
        for user: UserID
    ) async throws -> BankRemainders {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let imports = try await snapshot.imports(of: organization)
        var result = BankRemainders()
        if imports.isEmpty { return result }
        result.lines = try await snapshot.all(LineDecision.openByDay, under: DecisionKeys.open(of: organization))
            .collect(limit: Self.maxRemainingLines) { period?.contains($0.record.date) ?? true }.items.map(\.record)
        guard let all = imports.days, period?.overlaps(all) ?? true else { return result }
        let days = all.clamped(to: period ?? all.upperBound.adding(days: -Self.maxRemainingDays)...all.upperBound)
        let book = try await BankBook(of: organization, near: [days.lowerBound, days.upperBound], snapshot, context)
        let spans = Dictionary(grouping: imports, by: \.currency).compactMapValues(\.days)
        result.movements = book.unexplained
            .filter { days.contains($0.date) && spans[$0.money.currency]?.contains($0.date) == true }
            .sorted { $0.date < $1.date }
        let decided = try await snapshot.bookedDecisions(on: days, limit: Self.maxRemainingLines, of: organization)
        result.outdated = decided.reversed().filter { line in
            guard !line.parts.isEmpty, !line.appearances.isEmpty else { return false }
            return book.covered[line.id, default: 0] + line.parts.filter { $0.action == .ignore }.amount
                != line.money.amount
        }
        return result
    }
}

extension StatementRow {
    private static let maxOptions = 12

    /// Dues have their own share, because an old invoice ranks below every recent movement.
    fileprivate mutating func shortenOptions() {
        let useful = options.filter { $0.evidence < .nothing || abs($0.amount) <= abs(money.amount) }
        let rest = useful.dropFirst(Self.maxOptions).filter {
            $0.action == .pay || $0.fits && preselection?.options == [$0.id]
        }
        options = Array(useful.prefix(Self.maxOptions)) + rest.prefix(Self.maxOptions)
    }

    fileprivate mutating func suggest(_ donors: [Donor], _ answer: LineAnswer.Rest?, _ book: BankBook) {
        (remembered, hasNamesakes) = (answer, donors.count > 1)
        if case .gift(let known, let event) = answer {
            (donor, cause) = (known, event)
        } else if donors.count == 1 {
            donor = DonorChoice(id: donors[0].id, name: donors[0].name)
        } else if donors.isEmpty, line.facts.payer != nil {
            donor = line.text?.payer.map { DonorChoice(id: nil, name: $0) }
        }
        let (words, name) = (LineWords(line.facts), donor?.name)
        resemblesDecidedLine = book.explained.filter { $0.date == date && $0.money == money }.contains {
            words.hasName(of: MoneyLabel($0.item)) || name.map($0.item.names.contains) == true
        }
    }
}

extension [GiftImport] {
    /// Includes the days between two files, on which the bank may have had no line.
    fileprivate var days: ClosedRange<CalendarDate>? {
        let all = filter { $0.status == .done && $0.isStatement }.compactMap(\.statementDays)
        guard let first = all.map(\.lowerBound).min(), let last = all.map(\.upperBound).max() else { return nil }
        return first...last
    }
}

extension Snapshot {
    /// Counts up to 1,000 undecided lines. It checks no permission.
    package func openLineCount(of organization: OrganizationID) async throws -> Int {
        try await firstKeys(under: [DecisionKeys.open(of: organization)], limit: PageRequest.limits.upperBound)[0].count
    }

    fileprivate func imports(of organization: OrganizationID) async throws -> [GiftImport] {
        try await all(GiftImport.byOrganization, under: DonorKeys.imports(of: organization)).collect().map(\.record)
    }

    /// Donor and cause are read from the last gift, so they follow its corrections, merges and erasures.
    func rememberedAnswers(
        for lines: [LineDecision],
        of organization: OrganizationID
    ) async throws -> [LineID: LineAnswer.Rest] {
        let lists = Set(lines.compactMap(\.standingOrder)).sorted().map { DecisionKeys.memory(of: $0, organization) }
        let latest = try await decisions(under: lists, limit: 1, of: organization).joined().filter(\.isRemembered)
        let gifts = try await offlineGifts(withIDs: latest.compactMap(\.gift), of: organization).compactMap(\.self)
        let reader = DonorReader(of: organization, in: self)
        try await reader.load(gifts.compactMap(\.contact))
        var answers: [UInt64?: LineAnswer.Rest] = [:]
        for decision in latest where decision.kind == .ignored { answers[decision.standingOrder] = .ignored }
        for (gift, cause) in zip(gifts, try await events(gifts.map(\.event))) where cause?.status != .cancelled {
            let donor = gift.contact.flatMap(reader.donor)
            guard !gift.isVoid, gift.contact == nil || donor?.name != nil else { continue }
            let payer = latest.first { $0.gift == gift.id }?.standingOrder
            answers[payer] = .gift(donor.map { DonorChoice(id: $0.id, name: $0.name) }, gift.event)
        }
        return lines.reduce(into: [:]) { $0[$1.id] = answers[$1.standingOrder] }
    }
}
