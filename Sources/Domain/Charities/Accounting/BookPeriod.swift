import DomainCalendar
package import DomainCore
import DomainDonors
import DomainEvents
import DomainLedger
package import DomainPayments
package import KVStore

/// A part of an organization's books, at one snapshot. It selects lines from three sources:
///
///     ledger entries of its events    by their commits, which never change
///     offline gifts                   by their dates, unless they have a ``Booking``
///     bookings                        by their booking days
///
/// The totals come from stored sums, and the lines are read from the start of the period. The cost of either therefore
/// does not grow with the history before or after the period.
package struct BookPeriod: Sendable {
    enum Extent: Sendable {
        /// All lines of the days.
        case days
        /// The entries of some ledger accounts on the days.
        case ledger([LedgerAccount])
        /// The entries of some ledger accounts between two payouts.
        case commits([LedgerAccount], after: Timestamp, through: Timestamp)
    }

    /// A line with its position. A withdrawal from several of a cause's homes has several entries at one position.
    struct Entry: Sendable {
        var line: BookLine
        /// The sort key. A ledger entry has `[booking day, commit, event, fund, kind, reference]`. Any other line has
        /// `[booking day, .max, subject, index]`, and so follows the ledger entries of its day.
        let position: [UInt64]
        /// Nil for a line outside the ledger.
        var origin: TransferOrigin?
    }

    let organization: OrganizationID
    let snapshot: Snapshot
    let calendar: BookCalendar
    package let days: ClosedRange<CalendarDate>
    /// The payout to the organization that ends the period, if the period was selected by a payout.
    package var payout: Payout?
    /// The last closing before the period. Its balances replace all lines up to that closing.
    let base: ClosedMonth?
    let ledger: [LedgerHistory]
    /// The commits of the period's ledger entries.
    let commits: (after: Timestamp, through: Timestamp)
    /// The sums of the lines outside the ledger. Nil unless the period has these lines.
    private var offline: OfflineBookSums?

    init(
        of organization: OrganizationID,
        days: ClosedRange<CalendarDate>,
        extent: Extent = .days,
        _ calendar: BookCalendar,
        _ snapshot: Snapshot
    ) async throws {
        self.organization = organization
        self.snapshot = snapshot
        self.calendar = calendar
        self.days = days
        if case .commits(_, let after, let through) = extent {
            base = nil
            commits = (after, through)
        } else {
            base = calendar.closed.last { $0.lastDay < days.lowerBound }
            commits = (
                calendar.lastCommit(throughDay: days.lowerBound.daysSince1970 - 1, upTo: snapshot.timestamp),
                calendar.lastCommit(throughDay: days.upperBound.daysSince1970, upTo: snapshot.timestamp)
            )
        }
        let events = calendar.events
        switch extent {
        case .commits(let accounts, _, _), .ledger(let accounts):
            ledger = try await LedgerHistory.all(accounts, of: events, in: snapshot)
        case .days:
            ledger = try await LedgerHistory.all(events.flatMap(\.ledgerAccounts), of: events, in: snapshot)
            try await addOfflineLines()
        }
    }

    /// Extends a period of the ledger by the lines outside it.
    mutating func addOfflineLines() async throws {
        offline = try await OfflineBookSums(.init(of: organization), in: snapshot)
    }

    /// Whether the period's last day is closed, and with it the whole period.
    package var isClosed: Bool { calendar.closing(of: days.upperBound) != nil }

    /// Whether exports tell refunds of tickets from those of gifts. A closed month keeps its format.
    package var separatesRefunds: Bool { calendar.closing(of: days.upperBound)?.separatesRefunds ?? true }

    /// Whether bounces are shown apart from the payments that they reverse.
    var separatesReversals: Bool { calendar.closing(of: days.upperBound)?.separatesReversals ?? true }

    package func code(of account: BookAccount, on day: CalendarDate) -> String? {
        (calendar.closing(of: day)?.codes ?? calendar.codes).texts[account.rawValue]
    }

    package func cause(of line: BookLine) -> String? {
        line.event.flatMap { (calendar.closing(of: line.bookedOn)?.causes ?? calendar.causes).texts[$0.rawValue] }
    }

    /// Returns a cause's name. A closed period keeps the name that the cause had at the closing.
    package func name(of cause: EventID) -> String? {
        calendar.closing(of: days.upperBound)?.causes.texts[cause.rawValue] ?? calendar.causes.texts[cause.rawValue]
    }

    package func donorNames(of lines: [BookLine]) async throws -> [UInt64: String] {
        try await snapshot.donorNames(of: lines.compactMap(\.subject), in: organization)
    }

    /// Stores the new ledger segments, which saves later readers work. No result depends on these writes, so the method
    /// stops at the first failure instead of delaying the caller further.
    func storeHistories(in database: Database) async {
        for history in ledger {
            guard (try? await history.store(in: database, timeout: .seconds(1))) != nil else { break }
        }
    }

    /// Returns the totals of the lines between ``base`` and the period, and the totals of the period's own lines.
    func totals() async throws -> (earlier: BookTotals, own: BookTotals) {
        var earlier = BookTotals()
        var own = BookTotals()
        let cutoff = base?.cutoff ?? .zero
        for history in ledger {
            let opening = try await history.totals(through: commits.after)
            if cutoff < commits.after { earlier += try await opening - history.totals(through: cutoff) }
            if commits.after < commits.through { own += try await history.totals(through: commits.through) - opening }
        }
        if let offline {
            let first = days.lowerBound.daysSince1970
            earlier += offline.totals(of: (base.map { $0.lastDay.daysSince1970 + 1 } ?? 0)..<first)
            own += offline.totals(of: first..<days.upperBound.daysSince1970 + 1)
        }
        return (earlier, own)
    }

    /// - Parameter parts: Consecutive ranges of days, from the first day of the period.
    func totals(of parts: [ClosedRange<CalendarDate>]) async throws -> [BookTotals] {
        var all: [BookTotals] = []
        for part in parts {
            let days = part.lowerBound.daysSince1970..<part.upperBound.daysSince1970 + 1
            all.append(offline?.totals(of: days) ?? BookTotals())
        }
        let ends = parts.map {
            calendar.lastCommit(throughDay: $0.upperBound.daysSince1970, upTo: snapshot.timestamp)
        }
        for history in ledger {
            let running = try await history.totals(throughEach: [commits.after] + ends)
            for index in all.indices { all[index] += running[index + 1] - running[index] }
        }
        return all
    }

    /// Returns the totals of all lines outside the ledger. It includes the day after the period, on which lines are
    /// booked after an early closing.
    func allOfflineTotals() -> BookTotals {
        offline?.totals(of: 0..<days.upperBound.daysSince1970 + 2) ?? BookTotals()
    }

    /// Visits the entries after a position, in no particular order. It visits at least those at the next `count`
    /// positions.
    ///
    /// - Parameter cursor: The position to continue after, or an empty array for the beginning.
    func visit(after cursor: [UInt64], atLeast count: Int, _ body: (Entry) -> Void) async throws {
        let day = cursor.first.map { Int(clamping: $0) }
        var first = commits.after
        if let day {
            let isOffline = cursor[1] == .max
            first = max(
                first,
                isOffline ? calendar.lastCommit(throughDay: day, upTo: snapshot.timestamp) : Timestamp(cursor[1] - 1)
            )
        }
        for history in ledger {
            var start = first
            var positions = Set<[UInt64]>()
            while start < commits.through, positions.count < count {
                start = try await history.visit(after: start, through: commits.through, about: count - positions.count)
                {
                    let found = entry($0, at: history.account)
                    guard cursor.lexicographicallyPrecedes(found.position) else { return }
                    positions.insert(found.position)
                    body(found)
                }
            }
        }
        let rest = (day ?? days.lowerBound.daysSince1970)...days.upperBound.daysSince1970
        guard let next = offline?.earliestLines(in: rest, atLeast: count, apartFrom: day) else { return }
        try await OfflineLines(of: organization, in: snapshot).scan(next.days, next.events) {
            if cursor.lexicographicallyPrecedes($0.position) { body($0) }
        }
    }

    private func entry(_ posting: Posting, at account: LedgerAccount) -> Entry {
        let origin = TransferOrigin(posting, at: account)
        let days = calendar.days(of: posting.at)
        var line = BookLine(posting.entry, at: account, on: days.date)
        line.bookedOn = days.bookedOn
        let position = [
            UInt64(clamping: days.bookedOn.daysSince1970), posting.at.rawValue, account.event?.rawValue ?? 0,
            origin.fund.rawValue, origin.kind.rawValue, origin.reference,
        ]
        return Entry(line: line, position: position, origin: origin)
    }
}

extension Snapshot {
    /// Returns the current names of the donors, by gift id. Omits anonymous gifts, and ids that are not gifts.
    package func donorNames(of ids: [UInt64], in organization: OrganizationID) async throws -> [UInt64: String] {
        try await GiftReader(of: organization, in: self, details: .donor).gifts(withIDs: Set(ids).sorted())
            .reduce(into: [:]) { $0[$1.id] = $1.donor?.name }
    }
}

extension Event {
    var ledgerAccounts: [LedgerAccount] { [.cause(id), .eventSales(id)] }
}

extension BookLine.Kind {
    init(_ kind: Transfer.Kind, _ label: Transfer.Label?) {
        self =
            switch (kind, label) {
            case (_, .repayment): .repayment
            case (_, .writeOff), (_, .writeOffReversal), (.topUp, _), (.unmatched, _): .adjustment
            case (.donation, _): .gift
            case (.ticketSale, _): .tickets
            case (.refund, _): .refund
            case (.dispute, _), (.disputeWon, _): .chargeback
            case (.gatewayFee, _): .fee
            case (.payout, _): .payout
            }
    }

    package init(_ line: GatewayPayoutLine) {
        self =
            switch line.kind {
            case .refund: .refund
            case .dispute: .chargeback
            default: line.fund == .gifts ? .gift : .tickets
            }
    }
}
