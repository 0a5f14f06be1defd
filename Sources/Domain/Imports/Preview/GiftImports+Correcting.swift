package import DomainCore
package import DomainDonors
import DomainEvents
import KVStore

extension GiftImports {
    /// Corrections and answers. Nil leaves a value as it is.
    package struct Correction: Sendable {
        /// These two replace all columns of ``ImportColumn/basic`` and of ``ImportColumn/extra``. Indexes start at 0.
        package var columns: [ImportColumn: Int]?
        package var extraColumns: [ImportColumn: Int]?
        package var textColumns: ImportLayout.TextColumns?
        package var direction: ImportLayout.Direction?
        package var dateOrder: ImportDate.Order?
        package var decimalMark: ImportLayout.DecimalMark?
        /// Ticks and unticks values and rows. The others stay as they are.
        package var values: [(id: String, isIncluded: Bool)] = []
        package var lines: [(line: Int, isIncluded: Bool)] = []
        /// Answers about single rows, and for each kind of doubt an answer for all rows that are still unanswered.
        package var answers: [(line: Int, answer: ImportAnswer)] = []
        package var otherAnswers: [ImportDoubt: ImportAnswer] = [:]
        /// The cause for each ``ImportForecast/Fund/id``.
        package var funds: [(id: String, event: EventID)] = []
        package var encoding: LegacyEncoding?
        package var certifiedElsewhere: Bool?
        /// Whether the file is a statement of the organization's bank account. A confirmation remembers this for files
        /// with the same headers.
        package var isBank: Bool?
        /// Makes the file a statement whose lines staff decide one by one.
        package var reconciles = false
        /// Whether the rows that have no answer get the proposed one, before ``otherAnswers`` apply.
        package var acceptsProposals = false
        package var donors: [(line: Int, donor: DonorChoice)] = []

        package init() {}

        /// The JSON pointer of the first given member that requires ``ImportRules/keepsDecisions``.
        fileprivate var decisionMember: String? {
            isBank != nil ? "/bank" : acceptsProposals ? "/acceptProposals" : donors.isEmpty ? nil : "/donors"
        }

        /// The JSON pointer of the first given member that requires ``ImportRules/isPlanned``.
        fileprivate var plannedMember: String? {
            let members = [
                ("/answers", !answers.isEmpty), ("/otherAnswers", !otherAnswers.isEmpty), ("/funds", !funds.isEmpty),
                ("/encoding", encoding != nil), ("/certifiedElsewhere", certifiedElsewhere != nil),
                ("/extraColumns", extraColumns?.keys.contains(where: \.needsPlan) == true),
            ]
            return members.first(where: \.1)?.0 ?? decisionMember
        }
    }

    /// Corrects the columns, answers questions or chooses rows, and reads the file again.
    ///
    /// - Throws: ``DomainError`` `invalid`, `illegal-transition`, or `precondition-failed` after a concurrent change.
    package func correct(
        _ id: GiftImportID,
        _ correction: Correction,
        by user: UserID
    ) async throws -> Stored<GiftImport> {
        let found = try await giftImport(id, for: user)
        var upload = found.record
        guard upload.status == .preview else { throw upload.illegalTransition }
        var known: KnownLayout?
        if let encoding = correction.encoding { known = try await choose(encoding, for: &upload) }
        try upload.layout?.apply(correction, listed: found.record.preview.values)
        if correction.reconciles {
            guard upload.keepsDecisions else { throw ImportLayout.notAvailable("/file") }
            upload.layout?.rules?.reconciles = true
            let head = try await ImportFile.part(0, of: upload, context.database)
            upload.layout?.prepareAsStatement(head: head)
        }
        let stored = try await context.database.snapshot().record(ImportLinks.self, at: upload.linksKey)
        let questions = stored?.record.plan.questions ?? [:]
        if correction.plannedMember != nil { try await answer(correction, questions, &upload) }
        let links = try await analyze(&upload, known: known, shown: questions)
        let analyzed = upload
        let committed = try await context.database.transact { txn in
            let current = try await find(id, user, txn)
            var changed = analyzed
            changed.duplicateOf = try await Self.duplicate(of: analyzed, txn)
            guard current.version == found.version || current.record == changed else { throw DomainError.stale }
            try await txn.save(changed, replacing: current.record)
            txn.save(links, of: changed)
            return changed
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    private func answer(
        _ correction: Correction,
        _ questions: [Int: ImportPlan.Question],
        _ upload: inout GiftImport
    ) async throws {
        guard var layout = upload.layout, var rules = layout.rules else { return }
        let snapshot = try await context.database.snapshot()
        let events = try await snapshot.events(correction.funds.map(\.event))
        var errors = ValidationErrorCollector()
        for (index, (line, donor)) in correction.donors.enumerated() {
            guard let payer = questions[line]?.payer else {
                errors.add("/donors/\(index)/line", "unknown-value", "must be a statement's line with a question")
                continue
            }
            let known = try await donor.resolved(under: "/donors/\(index)", of: upload.organization, snapshot)
            rules.name(known, for: line, from: payer, questions)
        }
        if Set(rules.donors.values).count > ImportRules.maxNamedDonors {
            errors.add("/donors", "too-many", "must name at most \(ImportRules.maxNamedDonors) donors: divide the file")
        }
        rules.isBank = correction.isBank ?? rules.isBank
        rules.answer(correction, questions, &errors)
        for (index, (choice, event)) in zip(correction.funds, events).enumerated() {
            guard let fund = upload.preview.forecast?.funds.first(where: { $0.id == choice.id }) else {
                errors.add("/funds/\(index)/id", "unknown-value", "must be the id of one of the preview's funds")
                continue
            }
            if event?.organizationID != upload.organization || event.map(upload.accepts) != true {
                let rule = "must be an event of the organization that is in \(upload.currency.code) and not cancelled"
                errors.add("/funds/\(index)/eventId", "unknown-event", rule)
            }
            rules.funds[fund.number] = choice.event
        }
        try errors.finish()
        rules.certifiedElsewhere = correction.certifiedElsewhere ?? rules.certifiedElsewhere
        layout.rules = rules
        upload.layout = layout
    }
}

extension ImportLayout {
    fileprivate static func notAvailable(_ member: String) -> DomainError {
        .invalid(member, "not-available", "needs a file that was uploaded after the site's upgrade")
    }

    @inline(never) mutating func apply(_ correction: GiftImports.Correction, listed: [ImportValue]) throws {
        guard rules != nil || correction.extraColumns == nil && correction.values.isEmpty && correction.lines.isEmpty
        else {
            let member =
                correction.extraColumns != nil ? "/extraColumns" : correction.values.isEmpty ? "/lines" : "/values"
            throw Self.notAvailable(member)
        }
        let unavailable = rules?.isPlanned == true ? correction.decisionMember : correction.plannedMember
        if let member = unavailable, rules?.keepsDecisions != true {
            throw Self.notAvailable(member)
        }
        var errors = ValidationErrorCollector()
        chooseColumns(correction, &errors)
        let statementColumns = [
            ("/direction", correction.direction?.column), ("/payer", correction.textColumns?.payer),
            ("/description", correction.textColumns?.description),
        ]
        for (pointer, index) in statementColumns {
            guard let index, !headers.indices.contains(index) else { continue }
            errors.add(pointer, "out-of-range", "must be one of the file's \(headers.count) columns")
        }
        rules?.choose(correction, listed: listed, &errors)
        try errors.finish()
        chosenTextColumns = correction.textColumns ?? chosenTextColumns
        chosenDirection = correction.direction ?? chosenDirection
        dateOrder = correction.dateOrder ?? dateOrder
        decimalMark = correction.decimalMark ?? decimalMark
    }

    private mutating func chooseColumns(_ correction: GiftImports.Correction, _ errors: inout ValidationErrorCollector)
    {
        var chosen = correction.columns ?? columns.filter { !$0.key.isExtra }
        // A detected extra column is dropped if staff have chosen another use for that column.
        let kept = columns.filter { use, index in use.isExtra && !chosen.contains { $1 == index && $0.excludes(use) } }
        chosen.merge(correction.extraColumns ?? kept) { first, _ in first }
        for column in ImportColumn.allCases {
            guard let index = chosen[column] else { continue }
            let pointer = "/\(column.isExtra ? "extraColumns" : "columns")/\(column.name)"
            if !headers.indices.contains(index) {
                errors.add(pointer, "out-of-range", "must be one of the file's \(headers.count) columns")
            } else if chosen.contains(where: { $1 == index && $0.rawValue < column.rawValue && $0.excludes(column) }) {
                errors.add(pointer, "duplicate", "must be a column that holds nothing else")
            }
        }
        // What was found out about one column says nothing about another.
        if chosen[.date] != columns[.date] { dateOrder = nil }
        if chosen[.amount] != columns[.amount] { decimalMark = nil }
        if chosen[.fund] != columns[.fund] { rules?.funds = [:] }
        // A form sends the detected columns back, perhaps before their values could be checked.
        if let extra = correction.extraColumns, extra != kept { rules?.hasChosenExtraColumns = true }
        hasChosenColumns = hasChosenColumns || correction.columns != nil
        columns = chosen
    }
}
