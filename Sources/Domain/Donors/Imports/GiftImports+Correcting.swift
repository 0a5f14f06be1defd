package import DomainCore
internal import DomainEvents
internal import KVStore

extension GiftImports {
    /// Corrections and answers. Nil leaves a value as it is.
    package struct Correction: Sendable {
        /// Replace all of ``ImportColumn/basic`` and ``ImportColumn/extra``. The indexes start at 0.
        package var columns: [ImportColumn: Int]?
        package var extraColumns: [ImportColumn: Int]?
        package var dateOrder: ImportDate.Order?
        package var decimalMark: ImportLayout.DecimalMark?
        /// Ticks and unticks values and rows. The others stay as they are.
        package var values: [(id: String, isIncluded: Bool)] = []
        package var lines: [(line: Int, isIncluded: Bool)] = []
        /// Answers about single rows, and then about all other rows of a doubt that have none.
        package var answers: [(line: Int, answer: ImportAnswer)] = []
        package var otherAnswers: [ImportDoubt: ImportAnswer] = [:]
        package var funds: [(id: String, event: EventID)] = []
        package var encoding: LegacyEncoding?
        package var certifiedElsewhere: Bool?

        package init() {}

        /// The first member that only a planned import has.
        fileprivate var plannedMember: String? {
            let members = [
                ("/answers", !answers.isEmpty), ("/otherAnswers", !otherAnswers.isEmpty), ("/funds", !funds.isEmpty),
                ("/encoding", encoding != nil), ("/certifiedElsewhere", certifiedElsewhere != nil),
                ("/extraColumns", extraColumns?.keys.contains(where: \.needsPlan) == true),
            ]
            return members.first(where: \.1)?.0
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
        try upload.layout?.apply(correction, listed: found.record.preview.values)
        if correction.plannedMember != nil { try await answer(correction, &upload) }
        let links = try await analyze(&upload)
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

    private func answer(_ correction: Correction, _ upload: inout GiftImport) async throws {
        guard var layout = upload.layout, var rules = layout.rules else { return }
        let snapshot = try await context.database.snapshot()
        let questions = try await snapshot.classifier(for: upload, layout).links.plan.questions
        let events = try await snapshot.events(correction.funds.map(\.event))
        var errors = ValidationErrorCollector()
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
        if let encoding = correction.encoding {
            if encoding == .latin9, context.database.level < .latin9Imports {
                throw DomainError.invalid("/encoding", "not-available", "needs the site's upgrade to be finalized")
            }
            if let old = layout.encoding { layout.headers = layout.headers.map { old.reread($0, as: encoding) } }
            layout.encoding = encoding
        }
        layout.rules = rules
        upload.layout = layout
    }
}

extension ImportLayout {
    @inline(never) mutating func apply(_ correction: GiftImports.Correction, listed: [ImportValue]) throws {
        guard rules != nil || correction.extraColumns == nil && correction.values.isEmpty && correction.lines.isEmpty
        else {
            let member =
                correction.extraColumns != nil ? "/extraColumns" : correction.values.isEmpty ? "/lines" : "/values"
            throw DomainError.invalid(
                member,
                "not-available",
                "needs a file that was uploaded after the site's upgrade"
            )
        }
        if let member = correction.plannedMember, rules?.isPlanned != true {
            throw DomainError.invalid(
                member,
                "not-available",
                "needs a file that was uploaded after the site's upgrade"
            )
        }
        var errors = ValidationErrorCollector()
        chooseColumns(correction, &errors)
        rules?.choose(correction, listed: listed, &errors)
        try errors.finish()
        dateOrder = correction.dateOrder ?? dateOrder
        decimalMark = correction.decimalMark ?? decimalMark
    }

    private mutating func chooseColumns(_ correction: GiftImports.Correction, _ errors: inout ValidationErrorCollector)
    {
        var chosen = correction.columns ?? columns.filter { !$0.key.isExtra }
        // A detected extra column yields to a chosen one.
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

extension ImportRules {
    private static let maxChoices = 2_000

    fileprivate mutating func answer(
        _ correction: GiftImports.Correction,
        _ questions: [Int: ImportPlan.Question],
        _ errors: inout ValidationErrorCollector
    ) {
        func rule(_ doubt: ImportDoubt) -> String {
            "must be one of " + doubt.choices.map(\.name).joined(separator: ", ")
        }
        // Other choices may have ended a question, and its answer must not meet a later one.
        let repeated = answers
        answers = answers.filter { questions[$0.key] != nil }
        for (index, (line, answer)) in correction.answers.enumerated() {
            if let doubt = questions[line]?.doubt {
                if !doubt.choices.contains(answer) {
                    errors.add("/answers/\(index)/answer", "unknown-value", rule(doubt))
                }
                answers[line] = answer
            } else if repeated[line] != answer {
                errors.add("/answers/\(index)/line", "unknown-value", "must be the line of a row with a question")
            }
        }
        for doubt in ImportDoubt.ofRows {
            guard let answer = correction.otherAnswers[doubt] else { continue }
            if !doubt.choices.contains(answer) {
                errors.add("/otherAnswers/\(doubt.name)", "unknown-value", rule(doubt))
            }
            for question in questions.values where question.doubt == doubt && question.answer(self) == nil {
                answers[question.line] = answer
            }
        }
    }

    fileprivate mutating func choose(
        _ correction: GiftImports.Correction,
        listed: [ImportValue],
        _ errors: inout ValidationErrorCollector
    ) {
        let values = Dictionary(listed.map { ($0.id, $0) }) { first, _ in first }
        for (index, (id, isIncluded)) in correction.values.enumerated() {
            if let value = values[id] {
                choices[value.number] = isIncluded == value.isIncludedByDefault ? nil : isIncluded
            } else if UInt64(id, radix: 36).flatMap({ choices[$0] }) != isIncluded {
                errors.add("/values/\(index)/id", "unknown-value", "must be the id of one of the preview's values")
            }
        }
        for (line, isIncluded) in correction.lines {
            if isIncluded { excludedLines.remove(line) } else { excludedLines.insert(line) }
        }
        if choices.count > Self.maxChoices {
            errors.add("/values", "too-many", "must change at most \(Self.maxChoices) values")
        }
        if excludedLines.count > Self.maxExcludedLines {
            errors.add("/lines", "too-many", "must leave out at most \(Self.maxExcludedLines) rows in all")
        }
    }
}
