internal import DomainAccounts
internal import DomainCore
package import DomainEvents
internal import KVStore

/// Compares a file with the books, a few thousand rows at a time.
///
///     a charge of this site? ─▶ an id or a row that was imported? ─▶ a gift of the donor that resembles it?
///           `OwnCharges`            `BatchPlanner`, as a trial                  `SimilarGifts`
///
/// The trial is the code that later books the file, so the two agree. Similar gifts are assigned at the end, because
/// any row may turn out to be one of them by its id.
final class ImportComparison {
    /// Bounds the memory. Rows beyond it count as new, and the file as too large for the pages.
    private static let maxProposals = 50_000

    /// A row that no id has identified, and the gifts that it may be, the likeliest first.
    private struct Proposal {
        var question: ImportPlan.Question
        let gifts: [SimilarGifts.Match]
        /// After refunds. Nil if the row says that its gift went back in full.
        let amount: Int64?
    }

    private var upload: GiftImport
    private let context: DonorContext
    private var plan = ImportPlan()
    private var forecast = ImportForecast()
    private var reader: ImportCandidate.Reader?
    private var start = CSVRows.Position()
    private var sample: [[String]] = []
    private var funds: [String: ImportForecast.Fund] = [:]
    private var ownCharges: OwnCharges
    private var proposals: [Proposal] = []
    /// What the rows so far have identified: gifts, and copies of imported rows by ``DonorDigest/short``.
    private var taken: Set<UInt64> = []
    private var met: [UInt64: Int] = [:]

    init(_ upload: GiftImport, _ context: DonorContext) {
        self.upload = upload
        self.context = context
        ownCharges = OwnCharges(of: upload.organization)
    }

    func compare(_ rows: [ImportAnalysis.ReadRow], _ rowReader: ImportRowReader) async throws {
        let snapshot = try await context.database.snapshot()
        if reader == nil {
            (upload.layout, start) = (rowReader.layout, rowReader.layout.start)
            reader = ImportCandidate.Reader(rowReader, ImportPlan(), for: upload, context.secrets)
            forecast.bookVersion = try await snapshot.bookVersion(of: upload.organization)
        }
        guard rows.last?.row.line ?? 0 <= ImportPlan.maxLine else {
            throw DomainError.invalid("/file", "too-many-rows", "must have at most \(ImportPlan.maxLine) lines")
        }
        sample += rows.prefix(ColumnCheck.sampleRows - sample.count).compactMap(\.row.cells)
        let own = try await ownCharges.lines(among: rows, snapshot)
        var candidates: [(candidate: ImportCandidate, start: CSVRows.Position, net: Int64)] = []
        for (row, reading) in rows {
            defer { start = row.end }
            if own.contains(row.line) {
                plan.ownCharges.insert(row.line)
                if reading.outcome == .gift { forecast.ownCharges += 1 }
                continue
            }
            if reading.link.isPresumed { ask(.init(.refund, line: row.line, after: start)) }
            if reading.payment?.isFromHMRC == true,
                reading.outcome == .gift || upload.layout?.rules?.answers[row.line] != nil
            {
                ask(.init(.giftAid, line: row.line, after: start))
            }
            guard let candidate = reader?.read(row, reading) else { continue }
            let net = candidate.payment.entry.amount - reading.deducted
            candidates.append((candidate, start, net))
            if candidate.action == .book { count(net, inFund: rowReader.cell(.fund, row.cells ?? [])) }
        }
        var trial = try await BatchPlanner(trying: upload, for: candidates.map(\.candidate), met, snapshot, context)
        var unknown: [Int] = []
        for (index, (candidate, start, net)) in candidates.enumerated() {
            let verdict = try await trial.add(candidate)
            if verdict.standing == .new { unknown.append(index) }
            note(verdict, of: candidate, after: start, net)
        }
        for (digest, seen) in trial.metCopies { met[digest.short] = seen }
        guard proposals.count < Self.maxProposals else { return }
        let deposits = try await context.depositProvider?.deposits(of: upload.organization, in: snapshot) ?? []
        let similar = try await SimilarGifts(upload, snapshot, context).find(
            unknown.map { candidates[$0].candidate },
            deposits: deposits
        )
        for (index, gifts) in zip(unknown, similar) where !gifts.isEmpty {
            let (candidate, start, net) = candidates[index]
            let question = ImportPlan.Question(.probablyKnown, line: candidate.line, after: start)
            proposals.append(Proposal(question: question, gifts: gifts, amount: candidate.action == .book ? net : nil))
        }
    }

    private func note(
        _ verdict: BatchPlanner.Verdict,
        of candidate: ImportCandidate,
        after start: CSVRows.Position,
        _ net: Int64
    ) {
        if let gift = verdict.gift { taken.insert(gift) }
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
        let day = candidate.payment.entry.date
        forecast.days = forecast.days.map { min(day, $0.lowerBound)...max(day, $0.upperBound) } ?? day...day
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
        if reader == nil { forecast.bookVersion = try await snapshot.bookVersion(of: upload.organization) }
        if proposals.count >= Self.maxProposals { forecast.open[.size] = 1 }
        forecast.known += forecast.ownCharges
        assignSimilarGifts()
        try await suggestCauses(snapshot)
        if !rowReader.layout.hasChosenColumns {
            let identity = try await snapshot.identity(of: upload.organization)
            let names = [identity?.profile.legalName, try await snapshot.displayName(of: upload.organization)]
            forecast.misfit = ColumnCheck(rowReader, sample).misfit(ownNames: names.compactMap(\.self))
            if forecast.misfit != nil { forecast.open[.columns] = 1 }
        }
        return (plan, forecast)
    }

    /// Gives each gift to at most one row, and as many rows as possible a gift. So "all of these are known" never drops
    /// a second gift, and a gift that the organizer denies one row is offered to the next.
    private func assignSimilarGifts() {
        var seen: Set<UInt64> = []
        for gift in proposals.flatMap(\.gifts) where seen.insert(gift.id).inserted {
            guard let row = gift.row, met[row, default: 0] > 0 else { continue }
            met[row, default: 0] -= 1
            taken.insert(gift.id)
        }
        let options = proposals.map { $0.gifts.filter { !taken.contains($0.id) } }
        let answers = proposals.map { $0.question.answer(upload.layout?.rules) }
        var matching = Matching(options.map { $0.map(\.id) })
        let order = options.indices.filter { !options[$0].isEmpty && answers[$0] != .book }.map { index in
            let best = options[index][0]
            return (rank: best.isSettled ? 0 : answers[index] == .skip ? 1 : 2 + best.distance, index: index)
        }
        for (_, index) in order.sorted(by: { ($0.rank, $0.index) < ($1.rank, $1.index) }) {
            matching.add(index, isFixed: options[index][0].hasSameID)
        }
        for (index, proposal) in proposals.enumerated() {
            let found = options[index].first { answers[index] == .book || matching.rows[$0.id] == index }
            guard let gift = found else { continue }
            var question = proposal.question
            (question.gift, question.isOnline) = (gift.id, gift.isOnline)
            question.isSettled = options[index][0].isSettled && answers[index] != .book
            ask(question)
            if !question.isSettled { forecast.probablyKnown += 1 }
            guard let amount = proposal.amount else { continue }
            forecast.new -= 1
            if question.isSettled { forecast.known += 1 }
            guard question.answer(upload.layout?.rules) == .skip else { continue }
            forecast.bookable -= 1
            forecast.bookableSum -= amount
        }
    }

    private func count(_ amount: Int64, inFund cell: String) {
        guard !cell.isEmpty else { return }
        let key = cell.foldedWords
        guard var fund = funds[key] ?? (funds.count < ImportForecast.Fund.maxCount ? .init(cell) : nil) else { return }
        (fund.count, fund.sum) = (fund.count + 1, fund.sum + amount)
        funds[key] = fund
    }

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

/// A bipartite matching of rows and gifts, by augmenting paths (Kuhn). A row that has a gift keeps having one.
private struct Matching {
    /// Bounds the search among a donor's equal gifts.
    private static let maxSteps = 64

    private let options: [[UInt64]]
    private var fixed: Set<Int> = []
    /// The row of each gift.
    private(set) var rows: [UInt64: Int] = [:]

    init(_ options: [[UInt64]]) { self.options = options }

    /// - Parameter isFixed: Whether the row keeps the gift that it gets.
    mutating func add(_ row: Int, isFixed: Bool) {
        var visited: Set<UInt64> = []
        if place(row, &visited), isFixed { fixed.insert(row) }
    }

    private mutating func place(_ row: Int, _ visited: inout Set<UInt64>) -> Bool {
        if let free = options[row].first(where: { rows[$0] == nil }) {
            rows[free] = row
            return true
        }
        for gift in options[row] where visited.count < Self.maxSteps && visited.insert(gift).inserted {
            guard let holder = rows[gift], !fixed.contains(holder), place(holder, &visited) else { continue }
            rows[gift] = row
            return true
        }
        return false
    }
}

extension GiftImport {
    /// Returns whether an event of the organization can get this import's gifts.
    package func accepts(_ event: Event) -> Bool { event.currency == currency && event.status != .cancelled }
}

extension DonorContext {
    fileprivate var depositProvider: (any DepositProvider.Type)? {
        bookObservers.lazy.compactMap { $0 as? any DepositProvider.Type }.first
    }
}

extension Snapshot {
    /// It changes with every offline gift and donor record.
    func bookVersion(of organization: OrganizationID) async throws -> UInt64 {
        try await get(DonorKeys.book(of: organization).bytes)?.version.rawValue ?? 0
    }
}

extension DonorDigest {
    /// Enough to tell the rows of one organization apart in memory.
    var short: UInt64 { bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }
}
