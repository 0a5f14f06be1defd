import DomainAccounts
import DomainCore
import DomainDonors
import DomainNotifications
import KVStore

/// Advances a ``YearEnd`` by one page.
struct YearEndStep: Job {
    static let kind = JobKind(147, "year-end")
    let organization: OrganizationID
    let year: Int
    let step: UInt64
    var subject: UInt64 { organization.rawValue }
    var revision: UInt64 { step << 16 | UInt64(year) }
    var unknownFields = UnknownFields()

    private static let pageSize = 200
    /// The number of donors in one step. A step that queues emails is followed by a pause of one second, because each
    /// email renders a PDF and shares its lane with receipts.
    private static let donorsPerStep = 10
    /// A step ends once its donors have this many documents and lines together, which bounds the size of its
    /// transaction.
    private static let weightPerStep = 150

    init(_ yearEnd: YearEnd) {
        organization = yearEnd.organization
        year = yearEnd.year
        step = yearEnd.step
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        year = Int(try reader.signed(2))
        step = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.signed(2, Int64(year))
        writer.number(3, step)
    }

    static func handler(_ notifier: Notifier, _ receipts: Receipts, _ donors: DonorDirectory) -> JobHandler {
        JobHandler.commit(YearEndStep.self) { job, run in
            let key = YearEnd.key(job.organization, year: job.year)
            guard let old = try await run.snapshot.record(YearEnd.self, at: key)?.record, old.step == job.step else {
                return { _ in }
            }
            var state = old
            let changes: JobChanges
            switch state.phase {
            case .clearing: changes = try await clear(&state, run)
            case .collecting: changes = try await collect(&state, run)
            case .reviewing:
                let reviewer = try await YearEndReviewer(state, notifier, receipts, donors, run)
                changes = try await review(&state, reviewer, run)
            case .confirming: changes = try await confirm(&state, run)
            case .finished: return { _ in }
            }
            state.step = state.step + 1
            state.updatedAt = run.now
            let next = state
            let due = state[.mailed] > old[.mailed] ? run.now.advanced(by: .seconds(1)) : run.now
            return { txn in
                // A manager may have restarted a task that had stalled.
                guard try await txn.record(YearEnd.self, at: key)?.record.step == job.step else { return }
                try await changes(txn)
                txn.put(next, at: key)
                if !next.isFinished { try txn.schedule(YearEndStep(next), at: run.home, due: due) }
            }
        }
    }

    private static func clear(_ state: inout YearEnd, _ run: JobRun) async throws -> JobChanges {
        let page = try await run.snapshot.entries(under: state.rows, PageRequest(limit: pageSize, after: state.cursor))
        state.cursor = page.next
        if page.next == nil { state.phase = .collecting }
        return { txn in for item in page.items { txn.delete(item.key) } }
    }

    // MARK: Collecting

    private static func collect(_ state: inout YearEnd, _ run: JobRun) async throws -> JobChanges {
        let snapshot = run.snapshot
        let id = state.organization
        let builder = try await StatementBuilder(of: id, in: snapshot)
        // Read the books with the first page. Gifts are read latest first, so the two then agree even while the year is
        // running.
        if state.cursor == nil { try await addBooks(to: &state, builder) }
        let page = try await GiftReader(of: id, in: snapshot, details: [.donor, .returns])
            .page(builder.period(state.year).filter, PageRequest(limit: pageSize, after: state.cursor))
        state.cursor = page.next
        if page.next == nil { state.phase = .reviewing }
        var donors: Set<UInt64> = []
        for (gift, line) in builder.lines(of: page.items) where builder.year(of: line) == state.year {
            let donor = gift.donor?.name == nil ? nil : gift.donor?.id
            if let donor, line.net > 0 { donors.insert(donor) }
            state.changeTotals(of: line.money.currency) { totals in
                if gift.offline?.isHistory == true { totals.add(line.money.amount, to: \.history) }
                guard donor != nil else { return totals.add(line.money.amount, to: \.unnamed) }
                totals.add(line.net, to: \.stated)
                totals.add(line.money.amount - line.net, to: \.returned)
            }
        }
        let ids = donors.sorted()
        let queue = state.queue
        let new = zip(ids, try await snapshot.entries(at: ids.map { queue.appending($0) })).filter { $1 == nil }.map(
            \.0
        )
        state[.donors] += new.count
        return { txn in for id in new { txn.put(YearEndRow(DonorID(id)), at: queue.appending(id)) } }
    }

    private static func addBooks(to state: inout YearEnd, _ builder: StatementBuilder) async throws {
        let id = builder.organization
        let snapshot = builder.snapshot
        let days = (builder.identity?.profile.taxYearStart ?? .january).days(of: state.year)
        let calendar = try await BookCalendar(of: id, from: days.lowerBound, in: snapshot)
        let summary = try await BookSummary(of: BookPeriod(of: id, days: days, calendar, snapshot))
        for account in summary.accounts where account.account == .gifts {
            state.changeTotals(of: account.currency) { $0.booked = -account.closing }
        }
    }

    // MARK: Reviewing

    private static func review(
        _ state: inout YearEnd,
        _ reviewer: YearEndReviewer,
        _ run: JobRun
    ) async throws -> JobChanges {
        let request = PageRequest(limit: donorsPerStep, after: state.cursor)
        let page = try await run.snapshot.records(YearEndRow.self, under: state.queue, request)
        state.cursor = page.next
        var mails: [JobChanges] = []
        var weight: Int = 0
        var done: [DomainKey] = []
        var listed: [(key: DomainKey, row: YearEndRow)] = []
        for (index, id) in page.items.map(\.record.donor).enumerated() {
            if weight >= weightPerStep {
                state.cursor = page.places[index - 1]
                break
            }
            done.append(state.queue.appending(id))
            guard let result = try await reviewer.review(id) else {
                state[.donors] -= 1
                continue
            }
            let row = result.row
            weight += result.weight
            state[.reviewed] += 1
            state[.taxReceipts] += result.unissuedReceipts
            if let mail = result.mail {
                state[.mailed] += 1
                mails.append(mail)
            }
            let isBlocked = row.blockedGifts + row.movedGifts > 0 || row.statement == .tooLong
            if isBlocked { state[.blocked] += 1 }
            if row.isLacking { state[row.hasLetter ? .letters : row.channel == .mail ? .toMail : .toPost] += 1 }
            if row.isLacking || isBlocked { listed.append((state.list.appending(id), row)) }
        }
        if state.cursor == nil {
            state.phase = .finished
            if reviewer.sendsMail { mails.append(mailAnonymousStatements(after: state, run)) }
        }
        let outgoing = mails
        let reviewed = done
        let rows = listed
        return { txn in
            for key in reviewed { txn.delete(key) }
            for (key, row) in rows { txn.put(row, at: key) }
            for mail in outgoing { try await mail(txn) }
        }
    }

    /// Starts the mailing for anonymous donors, at most once a day. The last mailing must have finished. The day counts
    /// from its start rather than its end, because the length of a mailing would reveal the number of its donors.
    private static func mailAnonymousStatements(after state: YearEnd, _ run: JobRun) -> JobChanges {
        { txn in
            var mailing = StatementMailing(state.organization, year: state.year, startedAt: try await txn.now())
            let last = try await txn.record(StatementMailing.self, at: mailing.key)?.record
            guard last.map(mailing.mayFollow) ?? true else { return }
            mailing.author = state.author
            mailing.sent = state[.mailed]
            mailing.isByDonorRecord = true
            mailing.isPastNamedDonors = true
            if let last {
                // Skip unchanged donors, unless the year has ended since the last mailing. That mailing's statements
                // covered only a part of the year.
                let profile = try await txn.profile(of: state.organization)
                let ends = [last, mailing].map { StatementPeriod(state.year, of: profile, now: $0.startedAt).isOver }
                if ends[0] == ends[1] { mailing.changedSince = last.startedAt }
            }
            txn.put(mailing, at: mailing.key)
            try txn.schedule(StatementMailingStep(mailing), at: run.home, due: run.now)
        }
    }

    // MARK: Confirming

    /// Marks a page of printed letters as posted. The rows keep their letters, so that staff can print them again until
    /// the next check.
    private static func confirm(_ state: inout YearEnd, _ run: JobRun) async throws -> JobChanges {
        let request = PageRequest(limit: donorsPerStep, after: state.cursor)
        let page = try await run.snapshot.records(YearEndRow.self, under: state.list, request)
        state.cursor = page.next
        var rows: [YearEndRow] = []
        for (index, stored) in page.items.enumerated() where stored.record.hasLetter && !stored.record.printed.isEmpty {
            var row = stored.record
            row.statement = .held
            row.receipts = 0
            rows.append(row)
            if rows.reduce(0, { $0 + $1.letter.count }) >= weightPerStep {
                state.cursor = page.places[index]
                break
            }
        }
        state[.letters] -= rows.count
        state[.posted] += rows.count
        if state.cursor == nil { state.phase = .finished }
        let posted = rows
        let id = state.organization
        let list = state.list
        return { txn in
            txn.expect(posted.flatMap(\.printed).map { ReceiptKeys.receipt($0, of: id) })
            for row in posted {
                try await txn.markDelivered(row.printed, of: id, by: .post, to: row.donor)
                txn.put(row, at: list.appending(row.donor))
            }
        }
    }
}
