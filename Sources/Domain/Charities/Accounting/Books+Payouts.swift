import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainEvents
import DomainLedger
package import DomainPayments
import KVStore

/// The part of a gateway payout that one organization may see.
package struct VisibleGatewayPayout: Sendable {
    /// The figures of the whole payout: `amount = share.net - accountFees + unassigned + unexplained`.
    package struct Whole: Sendable {
        package let amount: Int64
        package let accountFees: Int64
        package let unassigned: Int64
        /// The part of `unassigned` that comes from orders.
        package let orders: Int64
        /// Zero unless the gateway's list does not add up to its payout.
        package let unexplained: Int64
    }

    package let id: String
    package let currency: Currency
    package let created: Instant
    package let arrival: CalendarDate?
    package let isAutomatic: Bool
    package let isReturned: Bool
    package let share: GatewayPayoutShare
    /// Nil for a manual payout. Also nil if the figures would reveal another organization's income, or the platform's
    /// income to an organization that is not approved.
    package private(set) var whole: Whole?

    init(_ found: Snapshot.SharedPayout, isApproved: Bool) {
        let payout = found.payout
        id = payout.id
        currency = payout.money.currency
        created = payout.created
        arrival = payout.arrival
        isAutomatic = payout.state == .itemized
        isReturned = payout.isReturned
        share = found.share
        guard payout.organizations == 1, isApproved || payout.unassigned == 0 else { return }
        whole = Whole(
            amount: payout.money.amount,
            accountFees: payout.accountFees,
            unassigned: payout.unassigned,
            orders: payout.orders,
            unexplained: payout.money.amount - share.net + payout.accountFees - payout.unassigned
        )
    }
}

extension Books {
    // MARK: From the gateway to the platform

    /// Returns a page of the gateway's payouts, newest first.
    package func gatewayPayouts(_ page: PageRequest) async throws -> Page<VisibleGatewayPayout> {
        let snapshot = try await snapshot()
        let isApproved = try await snapshot.isApproved(organization)
        return try await snapshot.gatewayPayouts(of: organization, page).map {
            VisibleGatewayPayout($0, isApproved: isApproved)
        }
    }

    package func gatewayPayout(_ id: String) async throws -> VisibleGatewayPayout {
        let snapshot = try await snapshot()
        return try await VisibleGatewayPayout(
            gatewayPayout(id, in: snapshot),
            isApproved: snapshot.isApproved(organization)
        )
    }

    /// Returns a page of the organization's lines, oldest first.
    package func lines(inGatewayPayout id: String, _ page: PageRequest) async throws -> Page<GatewayPayoutLine> {
        let snapshot = try await snapshot()
        return try await snapshot.lines(in: gatewayPayout(id, in: snapshot).payout, of: organization, page)
    }

    private func gatewayPayout(_ id: String, in snapshot: Snapshot) async throws -> Snapshot.SharedPayout {
        guard let found = try await snapshot.gatewayPayout(id, of: organization) else { throw DomainError.notFound }
        return found
    }

    // MARK: From the platform to the organization

    /// Returns a page of the payouts of all the organization's events, newest first.
    package func payouts(_ page: PageRequest) async throws -> Page<Payout> {
        let snapshot = try await snapshot()
        return try await snapshot.payouts(of: snapshot.eventIDs(of: organization), page)
    }

    // MARK: Movements between two payouts

    /// Returns the movements between a payout and the one before it. A numeric `id` names a paid payout of one of the
    /// organization's events, and any other id names a payout of the gateway.
    func period(endingWithPayout id: String, _ calendar: BookCalendar, _ snapshot: Snapshot) async throws -> BookPeriod
    {
        func period(
            _ accounts: [LedgerAccount],
            after start: Timestamp?,
            through end: Timestamp
        ) async throws -> BookPeriod {
            let first = start.map { calendar.days(of: $0).bookedOn } ?? CalendarDate(daysSince1970: 0)
            return try await BookPeriod(
                of: organization,
                days: first...max(first, calendar.days(of: end).bookedOn),
                extent: .commits(accounts, after: start ?? .zero, through: end),
                calendar,
                snapshot
            )
        }
        guard let id = PayoutID(id) else {
            let payout = try await gatewayPayout(id, in: snapshot).payout
            let previous = try await snapshot.gatewayPayout(before: payout)
            if let last = try await bookingDay(of: payout, snapshot) {
                let first = try await bookingDay(of: previous, snapshot) ?? previous?.arrival
                let days = min(first?.adding(days: 1) ?? CalendarDate(daysSince1970: 0), last)...last
                return try await BookPeriod(of: organization, days: days, calendar, snapshot)
            }
            let accounts = calendar.events.filter { $0.currency == payout.money.currency }.flatMap(\.ledgerAccounts)
            return try await period(accounts, after: previous?.end, through: payout.end)
        }
        guard let payout = try await snapshot.payouts(withIDs: [id]).first, payout.status == .paid,
            calendar.events.contains(where: { $0.id == payout.event })
        else { throw DomainError.notFound }
        // Payouts need not be paid in the order of their requests.
        let others = try await ListCursor { try await snapshot.payouts(of: [payout.event], $0) }.collect()
            .filter { $0.status == .paid && $0.purse == payout.purse && $0.id != id }
        let commits = try await snapshot.transfers(([payout] + others).map { $0.transfers[0] }).map(\.version)
        let account = payout.purse == .gifts ? LedgerAccount.cause(payout.event) : .eventSales(payout.event)
        var found = try await period([account], after: commits.filter { $0 < commits[0] }.max(), through: commits[0])
        found.payout = payout
        return found
    }

    /// Returns the day on which a gateway payout is booked. Nil unless the payout is a line of these books, as it is on
    /// the site of one charity.
    private func bookingDay(of payout: GatewayPayout?, _ snapshot: Snapshot) async throws -> CalendarDate? {
        guard let id = payout?.transfers.first else { return nil }
        return try await snapshot.record(Booking.self, at: BookKeys.booking(id, of: organization))?.record.lines.first?
            .bookedOn
    }
}

extension GatewayPayout {
    /// The end of the second in which the payout was created. The gateway reports times in whole seconds.
    fileprivate var end: Timestamp { Timestamp(milliseconds: created.milliseconds + 1_000) }
}
