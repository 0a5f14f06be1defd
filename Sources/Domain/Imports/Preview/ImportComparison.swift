import DomainAccounts
import DomainCore
import DomainDonors
package import DomainEvents
import KVStore

/// Compares a file with the books, a few thousand rows at a time.
///
///     a charge of this site? ─▶ a line that was decided or booked? ─▶ money that is recorded or expected?
///           `OwnCharges`        `LineCounter`, `BatchPlanner` as a trial          `MoneyMatcher`
///
/// The trial is the code that later books the file, so the two agree. Matches are assigned at the end, because any row
/// may turn out to be one of them by its id.
///
/// ``ImportAnalysis`` calls `compare` for each piece of the file, and then `conclude`. Neither writes anything. For a
/// reconciled statement, whose lines staff match and decide one by one after the upload, the lines are only identified.
final class ImportComparison {
    /// `start` is a position at or before the row, and `net` is the row's amount after refunds.
    private typealias Row = (candidate: ImportCandidate, start: CSVRows.Position, net: Int64)

    /// The file's rules, with the answers that earlier decisions give.
    private(set) var revisedRules: ImportRules?
    private var upload: GiftImport
    private let context: DonorContext
    private var plan = ImportPlan()
    private var forecast = ImportForecast()
    private var reader: ImportCandidate.Reader?
    private var start = CSVRows.Position()
    private var sample: [[String]] = []
    private var funds: [String: ImportForecast.Fund] = [:]
    private var ownCharges: OwnCharges
    private var counter: LineCounter
    private var boundary = BoundaryLines()
    private var accounts: Set<UInt64?> = []
    private var hasFurtherFunds = false
    private var key: LineKey?
    private var matcher: MoneyMatcher?
    private var proposals = ProposalList()
    /// The number of booked copies that the rows so far have matched, by ``DonorDigest/short``.
    private var met: [UInt64: Int] = [:]

    init(_ upload: GiftImport, _ context: DonorContext) {
        self.upload = upload
        self.context = context
        ownCharges = OwnCharges(of: upload.organization)
        counter = LineCounter(of: upload.organization)
    }

    private func begin(_ rowReader: ImportRowReader, _ snapshot: Snapshot) async throws {
        upload.layout = rowReader.layout
        start = rowReader.layout.start
        revisedRules = rowReader.layout.rules
        let book = try await snapshot.contactBook(of: upload.organization)
        forecast.bookVersion = book?.version.rawValue ?? 0
        if upload.keepsDecisions { key = LineKey(book?.record, context.secrets) }
        reader = ImportCandidate.Reader(rowReader, ImportPlan(), for: upload, key, context.secrets)
        matcher = MoneyMatcher(upload, hasDecisions: key != nil, context)
    }

    func compare(_ rows: [ImportAnalysis.ReadRow], _ rowReader: ImportRowReader) async throws {
        let snapshot = try await context.database.snapshot()
        if reader == nil { try await begin(rowReader, snapshot) }
        guard rows.last?.row.line ?? 0 <= ImportPlan.maxLine else {
            throw DomainError.invalid("/file", "too-many-rows", "must have at most \(ImportPlan.maxLine) lines")
        }
        sample += rows.prefix(ColumnCheck.sampleRows - sample.count).compactMap(\.row.cells)
        let own = try await ownCharges.lines(among: rows, snapshot)
        var lines = LineCounter.Result()
        if upload.keepsDecisions { lines = try await counter.identify(rows, rowReader, key, snapshot) }
        if rowReader.statement.isStatement {
            guard counter.firstUncountedLine == nil else {
                throw DomainError.invalid("/file", "too-many-rows", "has too many equal lines: divide it by month")
            }
            note(statement: rows, lines, rowReader.statement)
        }
        if upload.isReconciled {
            start = rows.last?.row.end ?? start
            return
        }
        // The trial must find no decision for these lines. They get their final ids in `conclude`.
        for line in rowReader.layout.rules?.separateLines ?? [] { lines.ids[line] = nil }
        proposals.taken.formUnion(lines.decisions.values.flatMap(\.claims))
        try await findOrderLines(among: rows, lines, snapshot)
        var candidates: [Row] = []
        var refunds: [(question: ImportPlan.Question, line: LineFacts)] = []
        for (row, reading) in rows {
            defer { start = row.end }
            if own.contains(row.line) {
                plan.ownCharges.insert(row.line)
                if reading.outcome == .gift { forecast.ownCharges += 1 }
                continue
            }
            if let decision = lines.decision(of: row.line) {
                if revisedRules?.recall(decision, for: row.line) == false { forecast.open[.size] = 1 }
                if lines.doubtful.contains(row.line), reading.outcome == .gift {
                    ask(.init(.secondPayment, line: row.line, after: start))
                }
            }
            if reading.link.isPresumed, let payment = reading.payment {
                refunds.append((.init(.refund, line: row.line, after: start), payment.facts))
            }
            if reading.payment?.isFromHMRC == true, upload.layout?.rules?.answers[row.line] != nil {
                ask(.init(.giftAid, line: row.line, after: start))
            }
            guard let candidate = reader?.read(row, reading, as: lines.ids[row.line]) else { continue }
            let net = candidate.payment.entry.amount - reading.deducted
            candidates.append((candidate, start, net))
            if candidate.action == .book { count(net, inFund: rowReader.cell(.fund, row.cells ?? [])) }
        }
        try await ask(about: refunds, snapshot)
        try await runTrial(candidates, lines, snapshot)
    }

    private func note(
        statement rows: [ImportAnalysis.ReadRow],
        _ lines: LineCounter.Result,
        _ columns: StatementColumns
    ) {
        var start = start
        for (row, reading) in rows {
            defer { start = row.end }
            guard let day = reading.payment?.entry.date else { continue }
            forecast.statementDays = Self.days(forecast.statementDays, including: day)
            if let id = lines.ids[row.line] { boundary.add(reading, id, after: start) }
            // Two values are enough to show that the column does not name the statement's own account.
            if accounts.count < 2 { accounts.insert(columns.accountID(in: row.cells ?? [])) }
        }
    }

    private static func days(
        _ days: ClosedRange<CalendarDate>?,
        including day: CalendarDate
    ) -> ClosedRange<CalendarDate> {
        min(day, days?.lowerBound ?? day)...max(day, days?.upperBound ?? day)
    }

    /// Asks about rows that may be refunds. A refund or bounce that staff have already recorded must not be deducted
    /// again from another gift in the file.
    private func ask(
        about refunds: [(question: ImportPlan.Question, line: LineFacts)],
        _ snapshot: Snapshot
    ) async throws {
        let days = upload.keepsDecisions ? refunds.map(\.line.entry.date) : []
        let book = try await BankBook(near: days, BankReader(of: upload.organization, in: snapshot, context))
        let returns = (book.entries + book.explained).flatMap { entry in
            (entry.item.payment?.movements ?? []).filter { $0.amount < 0 }.map { (item: entry.item, movement: $0) }
        }
        for (var question, line) in refunds {
            let match = returns.first { item, movement in
                movement.amount == -line.entry.amount
                    && abs(movement.date.daysSince1970 - line.day) <= MoneyMatcher.maxDays
                    && LineWords(line).hasName(of: MoneyLabel(item))
            }
            if let match {
                question.match = match.item.id
                question.proposal = .skip
            }
            ask(question)
        }
    }

    private func runTrial(_ candidates: [Row], _ lines: LineCounter.Result, _ snapshot: Snapshot) async throws {
        var trial = try await BatchPlanner(
            trying: upload,
            for: candidates.map(\.candidate),
            lines.decisions,
            met,
            snapshot,
            context
        )
        var unknown: [Row] = []
        for row in candidates {
            let verdict = try await trial.add(row.candidate)
            if verdict.standing == .new, row.candidate.mayResemble { unknown.append(row) }
            note(verdict, of: row.candidate, after: row.start, row.net)
        }
        for (digest, seen) in trial.metCopies { met[digest.short] = seen }
        if proposals.lines.count < ProposalList.maxCount { try await propose(unknown, snapshot) }
    }

    /// Finds a bank's lines that pay for tickets, but that a warning word or a refund would otherwise reduce or omit.
    private func findOrderLines(
        among rows: [ImportAnalysis.ReadRow],
        _ lines: LineCounter.Result,
        _ snapshot: Snapshot
    ) async throws {
        guard upload.layout?.rules?.isBank == true else { return }
        for (row, reading) in rows where !reading.link.refunds.isEmpty || reading.outcome != .gift {
            guard let payment = reading.payment, !payment.isNegative else { continue }
            guard revisedRules?.orderLines.count ?? 0 < ImportPlan.maxQuestions else {
                forecast.open[.size] = 1
                return
            }
            let isOrder =
                if let decision = lines.decision(of: row.line) {
                    decision.target?.kind == .sale
                } else {
                    try await matcher?.catalog(from: payment.facts.day, snapshot).hasOrder(like: payment.facts) == true
                }
            if isOrder { revisedRules?.orderLines.insert(row.line) }
        }
    }

    /// Collects the matches and the possible donors of new rows. They become questions in `conclude`.
    private func propose(_ rows: [Row], _ snapshot: Snapshot) async throws {
        let known = try await snapshot.knownPayers(rows.compactMap(\.candidate.payer), of: upload.organization)
        let lines = rows.map { row in
            var facts = row.candidate.payment.facts
            facts.content = row.candidate.contents.first
            facts.knownDonor = row.candidate.payer.flatMap { known[$0]?.donor }
            return facts
        }
        for ((candidate, start, net), matches) in zip(rows, try await matcher?.matches(of: lines, snapshot) ?? []) {
            var question = ImportPlan.Question(.probablyKnown, line: candidate.line, after: start)
            let canDecide = candidate.action == .book && candidate.line < counter.firstUncountedLine ?? .max
            if candidate.action == .book, !canDecide, !matches.due.isEmpty { forecast.open[.size] = 1 }
            let needsDonor =
                canDecide && candidate.isInStatement
                && proposeDonor(in: &question, candidate.payment, candidate.payer.flatMap { known[$0] }, matches.donors)
            guard needsDonor || !matches.recorded.isEmpty || !matches.due.isEmpty else { continue }
            let line = ProposalList.Line(
                question: question,
                recorded: matches.recorded,
                due: canDecide ? matches.due : [],
                day: candidate.payment.entry.date.daysSince1970,
                amount: candidate.payment.entry.amount,
                net: candidate.action == .book ? net : nil,
                needsDonor: needsDonor,
                answer: candidate.answer
            )
            proposals.lines.append(line)
        }
    }

    /// Returns whether staff must say whose gift a statement's line is.
    private func proposeDonor(
        in question: inout ImportPlan.Question,
        _ payment: ImportedPayment,
        _ known: KnownPayer?,
        _ donors: [Donor]
    ) -> Bool {
        let payer = payment.facts.payer.map { importHash($0) } ?? UInt64(question.line)
        question.payer = payer
        if let known {
            // Many people write the same purpose, so a description counts only if it has the donor's name.
            let spellings = donors.first?.name.map { PersonName($0).spellingsOfLastName } ?? []
            guard payment.entry.donor != nil || payment.facts.words.contains(where: spellings.contains) else {
                return true
            }
            if known.isConfirmed, plan.donors.count < ImportPlan.maxQuestions { plan.donors[payer] = known.donor }
            if plan.donors[payer] == nil { question.donor = known.donor }
            return question.donor != nil
        }
        // No question is needed if a contact has the same name, because booking the row finds that contact.
        let identity = payment.entry.donor?.identity
        if donors.flatMap(\.records).contains(where: { $0.kind == .contact && $0.details.identity == identity }) {
            return false
        }
        if donors.count == 1 { question.donor = donors[0].id }
        return !donors.isEmpty || identity == nil && payment.description != nil
    }

    private func note(
        _ verdict: BatchPlanner.Verdict,
        of candidate: ImportCandidate,
        after start: CSVRows.Position,
        _ net: Int64
    ) {
        if let gift = verdict.gift {
            proposals.taken.insert(MoneyReference(.offlineGift, gift))
            if candidate.exportedGift != nil { proposals.taken.insert(MoneyReference(.onlineGift, gift)) }
        }
        switch verdict.standing {
        case .known:
            plan.known.insert(candidate.line)
            if candidate.action == .book || verdict.addsRefund { forecast.known += 1 }
            if verdict.addsRefund { forecast.refunding += 1 }
            return
        case .replacing:
            forecast.replacing += 1
            ask(.init(.replacing, line: candidate.line, after: start, gift: verdict.gift))
        case .new, .probablyKnown: if candidate.action == .book { forecast.new += 1 }
        }
        guard candidate.action == .book else { return }
        if candidate.payment.isFromHMRC { ask(.init(.giftAid, line: candidate.line, after: start)) }
        forecast.days = Self.days(forecast.days, including: candidate.payment.entry.date)
        guard verdict.standing == .new || candidate.answer == .book else { return }
        forecast.bookable += 1
        forecast.bookableSum += net
    }

    private func ask(_ question: ImportPlan.Question) {
        guard plan.questions[question.line] == nil else { return }
        if question.answer(upload.layout?.rules) == nil { forecast.open[question.doubt, default: 0] += 1 }
        guard plan.questions.count < ImportPlan.maxQuestions else {
            forecast.open[.size] = 1
            return
        }
        plan.questions[question.line] = question
        if !question.isSettled { forecast.questioned += 1 }
    }

    // MARK: Conclusions

    func conclude(_ rowReader: ImportRowReader) async throws -> (ImportPlan, ImportForecast) {
        let snapshot = try await context.database.snapshot()
        if reader == nil { try await begin(rowReader, snapshot) }
        if proposals.lines.count >= ProposalList.maxCount || counter.missesDecision { forecast.open[.size] = 1 }
        forecast.known += forecast.ownCharges
        if accounts.count == 1 { forecast.account = accounts.first ?? nil }
        plan.occurrences = counter.occurrences
        plan.earlierDigests = counter.earlierDigests
        plan.firstUncountedLine = counter.firstUncountedLine
        let identified = try await boundary.identify(in: upload, snapshot)
        for (line, occurrence) in identified.occurrences { plan.occurrences[line] = occurrence > 0 ? occurrence : nil }
        for question in identified.questions { ask(question) }
        let isStatement = rowReader.statement.isStatement
        if isStatement, rowReader.layout.rules?.isBank == nil { forecast.open[.bank] = 1 }
        for line in proposals.conclude(met: met, isStatement: isStatement) { add(line) }
        try await suggestCauses(snapshot)
        if !rowReader.layout.hasChosenColumns {
            let identity = try await snapshot.identity(of: upload.organization)
            let names = [identity?.profile.legalName, try await snapshot.displayName(of: upload.organization)]
            forecast.misfit = ColumnCheck(rowReader, sample).misfit(ownNames: names.compactMap(\.self))
            if hasFurtherFunds, forecast.misfit == nil {
                forecast.misfit =
                    "The column of funds has more than \(ImportForecast.Fund.maxCount) values. Only the listed ones can "
                    + "get a cause of their own. Is it the right column?"
            }
            if forecast.misfit != nil { forecast.open[.columns] = 1 }
        }
        return (plan, forecast)
    }

    /// Asks a proposal's question, and corrects the forecast, which has counted the row as a new gift.
    private func add(_ line: ProposalList.Line) {
        var question = line.question
        if !upload.keepsDecisions {
            // The earlier format has no proposal, and stores a deposit like an online gift.
            question.proposal = nil
            if let match = question.match, !match.kind.isGift { question.match = MoneyReference(.onlineGift, match.id) }
        }
        ask(question)
        let answer = question.answer(upload.layout?.rules)
        let isPayment = answer?.isPayment == true || answer == nil && question.doubt == .payment
        let isMatched = question.doubt == .probablyKnown && !isPayment
        if isPayment { forecast.payments += 1 }
        if isMatched, !question.isSettled { forecast.probablyKnown += 1 }
        guard let net = line.net else { return }
        if isMatched { forecast.new -= 1 }
        if question.isSettled { forecast.known += 1 }
        guard answer == .skip || answer?.isPayment == true else { return }
        forecast.bookable -= 1
        forecast.bookableSum -= net
    }

    private func count(_ amount: Int64, inFund cell: String) {
        guard !cell.isEmpty else { return }
        let key = cell.foldedWords
        guard var fund = funds[key] ?? (funds.count < ImportForecast.Fund.maxCount ? .init(cell) : nil) else {
            hasFurtherFunds = true
            return
        }
        fund.count = fund.count + 1
        fund.sum = fund.sum + amount
        funds[key] = fund
    }

    /// Suggests for each fund the cause of the same name, and counts the funds that staff must assign. A suggestion has
    /// no effect until staff choose it.
    private func suggestCauses(_ snapshot: Snapshot) async throws {
        if funds.isEmpty { return }
        let causes = try await snapshot.events(of: upload.organization).map(\.record).filter(upload.accepts)
        guard causes.count > 1 || funds.count > 1 else { return }
        for (key, var fund) in funds {
            let named = causes.filter { $0.details.name.foldedWords == key }.map(\.id)
            fund.suggestion = named.contains(upload.event) ? upload.event : named.max()
            forecast.funds.append(fund)
            let isClear = fund.suggestion == upload.event || fund.suggestion == nil && funds.count == 1
            if !isClear, causes.count > 1, upload.cause(of: fund) == nil { forecast.open[.funds, default: 0] += 1 }
        }
        forecast.funds.sort { ($1.count, $0.label) < ($0.count, $1.label) }
    }
}

extension GiftImport {
    /// Returns whether an event of the organization can get this import's gifts.
    package func accepts(_ event: Event) -> Bool { event.currency == currency && event.status != .cancelled }
}

extension Snapshot {
    /// Returns the contact book, whose version changes with every offline gift and donor record.
    func contactBook(of organization: OrganizationID) async throws -> Stored<ContactBook>? {
        try await record(ContactBook.self, at: DonorKeys.book(of: organization))
    }
}

extension DonorDigest {
    /// A prefix that is long enough to distinguish the rows of one organization in memory.
    var short: UInt64 { bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }
}
