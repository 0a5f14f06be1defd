package import DomainCore
package import DomainDonors
import DomainEvents
import DomainLedger
import DomainPayments
package import KVStore

extension CharitiesCapability: BookProvider {
    package static func openBooks(
        _ selection: BookSelection,
        in snapshot: Snapshot,
        storingSumsIn database: Database
    ) async throws -> any BookEntrySource {
        let organization = selection.organization
        let calendar = try await BookCalendar(of: organization, from: selection.days.lowerBound, in: snapshot)
        let accounts = calendar.events.filter { selection.includes($0.id) }.flatMap(\.ledgerAccounts)
            .filter { selection.fund == nil || selection.fund == Fund(of: $0) }
        let extent = BookPeriod.Extent.ledger(accounts)
        let period = try await BookPeriod(of: organization, days: selection.days, extent: extent, calendar, snapshot)
        await period.storeHistories(in: database)
        return try await BookWindowReader(selection, ledger: period)
    }

    package static func rebookedPayments(
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> any RebookedPayments {
        let isClosed = try await snapshot.lastClosedDay(of: organization) != nil
        let calendar = isClosed ? try await BookCalendar(of: organization, from: nil, in: snapshot) : nil
        return RebookedPaymentReader(organization: organization, calendar: calendar, snapshot: snapshot)
    }
}

extension BookSelection {
    fileprivate func includes(_ event: EventID) -> Bool { events?.contains(event) != false }
}

/// Reads a period's lines for queries, as ``BookEntry`` values.
///
/// The stored sums count the lines of each day and ledger segment. The reader therefore chooses the end of a window
/// first, and reads no line beyond it.
private struct BookWindowReader: BookEntrySource {
    private let selection: BookSelection
    /// Has only the ledger's entries.
    private let period: BookPeriod
    private let offlineSums: OfflineBookSums
    /// The events whose offline gifts can have a selected entry that no booking has.
    private let eventsOfGifts: [EventID]

    init(_ selection: BookSelection, ledger period: BookPeriod) async throws {
        self.selection = selection
        self.period = period
        let days = selection.days.lowerBound.daysSince1970...selection.days.upperBound.daysSince1970
        let part = DailySums.Part(of: selection.organization, events: selection.events?.sorted(), days: days)
        offlineSums = try await OfflineBookSums(part, in: period.snapshot)
        let events = selection.fund == .sales ? [] : period.calendar.events.map(\.id).filter(selection.includes)
        // All that happens to a gift after its receipt is in a booking, unless it is history.
        var needsGifts = !selection.kinds.isDisjoint(with: [.gift, .correction])
        if !needsGifts, !events.isEmpty, selection.kinds.contains(.refund) {
            // The sums omit bounced gifts, so they can miss a gift from before the books' first day. They are still
            // needed, because a level-8 node moves that day back without storing the former one.
            let startsEarly = try await period.snapshot
                .firstDayOfBooks(of: selection.organization, wasAfter: selection.days.lowerBound)
            if startsEarly || offlineSums.hasHistory {
                needsGifts = try await period.snapshot
                    .mayHaveRefundedHistory(at: events, of: selection.organization, from: days.lowerBound)
            }
        }
        eventsOfGifts = needsGifts ? events : []
    }

    private var calendar: BookCalendar { period.calendar }

    private var lastSkippedCommit: Timestamp {
        guard let day = selection.firstLedgerDay?.daysSince1970 else { return period.commits.after }
        let commit = calendar.lastCommit(throughDay: day - 1, upTo: period.snapshot.timestamp)
        return min(max(commit, period.commits.after), period.commits.through)
    }

    func openingBalances() async throws -> [BookEntry.Asset: DonorSums] {
        precondition(selection.fund == nil && selection.events == nil, "a balance needs all accounts")
        var whole = period
        try await whole.addOfflineLines()
        let carried = try await BookSummary(of: whole).carried
        var balances: [BookEntry.Asset: DonorSums] = [:]
        for account in BookAccount.allCases where account.isCarried {
            guard let asset = BookEntry.Asset(account) else { continue }
            balances[asset] = carried.filter { $0.account == account }.reduce(into: DonorSums()) {
                $0.add(Money($1.opening, $1.currency))
            }
        }
        let end = lastSkippedCommit
        for history in period.ledger where end > period.commits.after {
            let skipped = try await history.totals(through: end) - history.totals(through: period.commits.after)
            for (key, sum) in skipped.sums { balances[.online]?.add(Money(Int64(clamping: sum.amount), key.currency)) }
        }
        return balances
    }

    func window(from start: BookWindow.Bound, about count: Int) async throws -> BookWindow {
        let finalDay = period.days.upperBound.daysSince1970
        let firstDay = max(start.day, period.days.lowerBound.daysSince1970)
        let after = max(start.commit, lastSkippedCommit)
        var lastDay = offlineSums.day(reaching: count, in: firstDay..<finalDay + 1) ?? finalDay
        var through = calendar.lastCommit(throughDay: lastDay, upTo: period.snapshot.timestamp)
        let histories = period.ledger
        if let commit = try await LedgerHistory.commit(reaching: count, after: after, in: histories), commit < through {
            through = commit
            lastDay = calendar.days(of: commit).bookedOn.daysSince1970
        }
        var entries = try await entries(of: histories, after: after, through: through, about: count)
        if firstDay <= lastDay { entries += try await offlineEntries(on: firstDay...lastDay) }
        let isLast = lastDay == finalDay && through == period.commits.through
        return BookWindow(entries, end: isLast ? nil : .init(day: max(firstDay, lastDay + 1), commit: through))
    }

    // MARK: The ledger

    private func entries(
        of histories: [LedgerHistory],
        after: Timestamp,
        through: Timestamp,
        about count: Int
    ) async throws -> [BookEntry] {
        var entries: [BookEntry] = []
        var indirect: [(entry: BookEntry, origin: TransferOrigin)] = []
        for history in histories {
            var start = after
            while start < through {
                start = try await history.visit(after: start, through: through, about: count) { posting in
                    let kind = BookEntry.Kind(posting.entry)
                    let isSelected = selection.kinds.contains(kind)
                    guard isSelected || kind == .tickets && selection.includesRebookedSales else { return }
                    let entry = entry(kind, posting, at: history.account)
                    guard isSelected || entry.isOfRebookedSale else { return }
                    if entry.subject == nil {
                        indirect.append((entry, TransferOrigin(posting, at: history.account)))
                    } else {
                        entries.append(entry)
                    }
                }
            }
        }
        for start in stride(from: 0, to: indirect.count, by: PageRequest.limits.upperBound) {
            let batch = indirect[start...].prefix(PageRequest.limits.upperBound)
            for (item, found) in zip(batch, try await period.snapshot.references(of: batch.map(\.origin))) {
                var entry = item.entry
                entry.subject = found.subject
                entry.reference = found.bankReference
                entries += entry.withCounterpart(in: BookLine.Kind(item.origin.kind, item.origin.label).account)
            }
        }
        return entries
    }

    /// The result lacks its subject unless the posting names it. A fee is its own subject, because finding the payment
    /// of each would take as long as reading all gifts again.
    private func entry(_ kind: BookEntry.Kind, _ posting: Posting, at account: LedgerAccount) -> BookEntry {
        let days = calendar.days(of: posting.at)
        var entry = BookEntry(
            kind,
            posting.entry.money,
            date: days.date,
            bookedOn: days.bookedOn,
            origin: .ledger(posting)
        )
        entry.asset = .online
        entry.event = account.event
        entry.fund = Fund(of: account)
        switch kind {
        case .gift, .fee: entry.subject = posting.transfer.rawValue
        case .tickets:
            entry.subject = posting.entry.reference
            entry.isOfRebookedSale = days.bookedOn != days.date
        default: break
        }
        return entry
    }

    // MARK: Outside the ledger

    private func offlineEntries(on days: ClosedRange<Int>) async throws -> [BookEntry] {
        let offline = OfflineLines(of: selection.organization, in: period.snapshot)
        var entries: [BookEntry] = []
        try await offline.forEachGift(to: eventsOfGifts, on: days) { gift, booking in
            let unbooked = lines(of: gift, missingFrom: booking)
            if gift.isHistory { entries += gift.historyEntries(beside: booking?.lines ?? unbooked) }
            for line in unbooked {
                let kind = line.kind == .gift && line.money.amount < 0 ? .correction : BookEntry.Kind(line.kind)
                entries.append(BookEntry(kind, line, origin: .offlineGift(gift)))
            }
        }
        try await offline.forEachBooking(on: days, of: selection.events) { booking, day in
            entries += booking.record.entries(on: day, storedAt: booking.version.instant)
        }
        return entries
    }

    /// A booking has no line for a gift that bounced on its own day. A scheduled report may have listed the gift
    /// already, so the gift and its bounce are both entries. A closed month gains neither.
    private func lines(of gift: OfflineGift, missingFrom booking: Booking?) -> [BookLine] {
        guard let booking else { return gift.bookLines }
        guard gift.payment.bouncedOn == gift.date, !booking.lines.contains(where: { $0.kind == .gift }),
            calendar.closing(of: gift.date).map({ gift.recordedAt <= $0.closedAt }) ?? true
        else { return [] }
        return gift.bookLines.filter { $0.kind == .gift }
    }
}
