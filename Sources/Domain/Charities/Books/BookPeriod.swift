internal import DomainCalendar
package import DomainCore
internal import DomainDonors
internal import DomainEvents
internal import DomainLedger
package import DomainPayments
package import KVStore

/// A part of an organization's books, at one snapshot.
///
///     ledger entries of its events    by their commits, which never change
///     offline gifts                   by their dates, unless they have a ``Booking``
///     bookings                        by their booking days
package struct BookPeriod: Sendable {
    enum Extent: Sendable {
        case days
        /// The entries of some ledger accounts between two payouts.
        case commits([LedgerAccount], after: Timestamp, through: Timestamp)
    }

    /// A line with its position. A withdrawal from several of a cause's homes has several entries at one position.
    struct Entry: Sendable {
        var line: BookLine
        let position: [UInt64]
        var origin: TransferOrigin?
    }

    /// A history is in the order of ids, and an id is minted just before its commit. A scan may therefore stop at an
    /// entry that is this much older than those that it needs.
    private static let scanMargin = Duration.seconds(7 * 86_400)

    let organization: OrganizationID
    let snapshot: Snapshot
    let calendar: BookCalendar
    package let days: ClosedRange<CalendarDate>
    var extent = Extent.days
    /// The payout to the organization that ends the period, if it was selected by one.
    package var payout: Payout?

    package var isClosed: Bool { calendar.closing(of: days.upperBound) != nil }

    package func code(of account: BookAccount, on day: CalendarDate) -> String? {
        (calendar.closing(of: day)?.codes ?? calendar.codes).texts[account.rawValue]
    }

    package func cause(of line: BookLine) -> String? {
        line.event.flatMap { (calendar.closing(of: line.bookedOn)?.causes ?? calendar.causes).texts[$0.rawValue] }
    }

    package func donorNames(of lines: [BookLine]) async throws -> [UInt64: String] {
        try await snapshot.donorNames(of: lines.compactMap(\.subject), in: organization)
    }

    /// The closing whose balances stand for all lines up to it.
    var base: ClosedMonth? {
        if case .days = extent { calendar.closed.last { $0.lastDay < days.lowerBound } } else { nil }
    }

    /// Visits the lines from ``base`` to the end of the period, in no particular order.
    func scan(_ visit: (Entry, _ isEarlier: Bool) -> Void) async throws {
        switch extent {
        case .commits(let accounts, let after, let through):
            try await scan(accounts, after: .zero) { entry, commit in
                if commit <= through { visit(entry, commit <= after) }
            }
        case .days:
            func visitByDay(_ entry: Entry) {
                if entry.line.bookedOn <= days.upperBound { visit(entry, entry.line.bookedOn < days.lowerBound) }
            }
            try await scan(calendar.events.flatMap(\.ledgerAccounts), after: base?.cutoff ?? .zero) { entry, _ in
                visitByDay(entry)
            }
            try await scanOffline(from: base?.lastDay.adding(days: 1) ?? CalendarDate(daysSince1970: 0), visitByDay)
        }
    }

    private func scan(
        _ accounts: [LedgerAccount],
        after start: Timestamp,
        _ visit: (Entry, Timestamp) -> Void
    ) async throws {
        for account in accounts {
            var homes: [Home]?
            if case .cause(let event) = account { homes = try await snapshot.homes(of: event).all }
            for try await posting in ListCursor({ try await snapshot.entries(of: account, in: homes, $0) }) {
                if posting.at.advanced(by: Self.scanMargin) < start { break }
                if posting.at > start { visit(entry(posting, at: account), posting.at) }
            }
        }
    }

    private func entry(_ posting: Posting, at account: LedgerAccount) -> Entry {
        let (origin, days) = (TransferOrigin(posting, at: account), calendar.days(of: posting.at))
        var line = BookLine(BookLine.Kind(posting.entry), posting.entry.money, in: .online, on: days.date)
        (line.bookedOn, line.event) = (days.bookedOn, account.event)
        let position = [
            UInt64(clamping: days.bookedOn.daysSince1970), posting.at.rawValue, account.event?.rawValue ?? 0,
            origin.fund.rawValue, origin.kind.rawValue, origin.reference,
        ]
        return Entry(line: line, position: position, origin: origin)
    }

    private func scanOffline(from first: CalendarDate, _ visit: (Entry) -> Void) async throws {
        func visitAll(_ lines: [BookLine], of subject: UInt64) {
            for (index, line) in lines.enumerated() where line.bookedOn >= first {
                let position = [UInt64(line.bookedOn.daysSince1970), .max, subject, UInt64(index)]
                visit(Entry(line: line, position: position))
            }
        }
        var filter = ReceivedGiftFilter()
        (filter.source, filter.from, filter.to) = (.offline, first, days.upperBound)
        try await GiftReader(of: organization, in: snapshot, details: []).all(filter).forEachPage { gifts in
            let bookings = try await snapshot.entries(at: gifts.map { BookKeys.booking($0.id, of: organization) })
            for (gift, booking) in zip(gifts, bookings) where booking == nil {
                visitAll(gift.offline?.bookLines ?? [], of: gift.id)
            }
        }
        for try await stored in snapshot.all(Booking.byLastDay, under: BookKeys.bookingDays(of: organization)) {
            guard let last = stored.record.lines.last, last.bookedOn >= first else { break }
            visitAll(stored.record.lines, of: stored.record.subject)
        }
    }
}

extension Snapshot {
    /// Returns the present names of the donors of those ids that are gifts and not anonymous.
    package func donorNames(of ids: [UInt64], in organization: OrganizationID) async throws -> [UInt64: String] {
        try await GiftReader(of: organization, in: self, details: .donor).gifts(withIDs: Set(ids).sorted())
            .reduce(into: [:]) { $0[$1.id] = $1.donor?.name }
    }
}

extension Event {
    var ledgerAccounts: [LedgerAccount] { [.cause(id), .eventSales(id)] }
}

extension BookLine.Kind {
    fileprivate init(_ entry: LedgerEntry) {
        self =
            switch (entry.kind, entry.label) {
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
