import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainEvents
import DomainLedger
package import DomainPayments
package import KVStore

/// The site's charity owns the gateway's account, so the account `online` in its books follows the gateway's whole
/// balance.
extension CharitiesCapability: AccountKeeper {
    private static let payoutsPerCommit = 25

    package static func book(
        _ movements: [AccountMovement],
        for charity: OrganizationID,
        in txn: Transaction
    ) async throws {
        let zone = try await txn.bookZone(of: charity)
        let items = movements.map { movement in
            let kind: BookLine.Kind =
                movement.account == .bank ? .payout : movement.account == .gatewayFees ? .fee : .adjustment
            let day = zone.date(at: movement.created)
            // Date a payout on the day that it reaches the bank. The return of a failed payout is never dated before
            // that day.
            let date = movement.arrival.map { movement.money.amount < 0 ? $0 : max($0, day) } ?? day
            var line = BookLine(kind, movement.money, in: .online, on: date)
            line.gatewayID = movement.gatewayID
            return GatewayLine(id: movement.id, line: line, madeAt: movement.created)
        }
        try await book(items, for: charity, in: txn)
    }

    /// Reverses the payouts that were recorded by hand, because the gateway's own payouts now account for the same
    /// money.
    package static func accountReconciled(of charity: OrganizationID, _ services: Services) async throws {
        let snapshot = try await services.database.snapshot()
        let events = try await snapshot.eventIDs(of: charity)
        let paid = try await ListCursor { try await snapshot.payouts(of: events, $0) }.collect()
            .filter { $0.status == .paid }
        let bookings = try await snapshot.entries(
            at: paid.map { BookKeys.booking($0.transfers[0].rawValue, of: charity) }
        )
        let due = zip(paid, bookings).filter { $1 == nil }.map(\.0)
        if due.isEmpty { return }
        let calendar = try await BookCalendar(of: charity, from: nil, in: snapshot)
        let items = zip(due, try await snapshot.transfers(due.map { $0.transfers[0] })).map { payout, transfer in
            var line = BookLine(.payout, payout.money, in: .online, on: calendar.days(of: transfer.version).bookedOn)
            line.event = payout.event
            line.subject = payout.id.rawValue
            line.reference = "Recorded by hand"
            return GatewayLine(id: payout.transfers[0], line: line, madeAt: transfer.version.instant)
        }
        for start in stride(from: 0, to: items.count, by: payoutsPerCommit) {
            let batch = Array(items[start...].prefix(payoutsPerCommit))
            _ = try await services.database.transact { try await book(batch, for: charity, in: $0) }
        }
    }

    private static func book(_ items: [GatewayLine], for charity: OrganizationID, in txn: Transaction) async throws {
        var book = try await GatewayBook(of: charity, in: txn)
        for item in items { try await book.addOnce(item.line, as: item.id, madeAt: item.madeAt) }
        try await book.save()
    }

    /// Books the gateway's amounts that have no booking of their own, added up by day.
    package static func add(_ sums: [AccountSum], for charity: OrganizationID, in txn: Transaction) async throws {
        let zone = try await txn.bookZone(of: charity)
        var book = try await GatewayBook(of: charity, in: txn)
        for sum in sums {
            let kind: BookLine.Kind =
                switch sum.kind {
                case .opening: .history
                case .otherIncome: .otherIncome
                case .fee: .fee
                case .conversion: .conversion
                case .other: .unassigned
                }
            book.addToDay(BookLine(kind, sum.money, in: .online, on: zone.date(at: sum.created)), madeAt: sum.created)
        }
        try await book.save()
    }

    /// Books the part of the balance that the ledger holds outside the charity's events and orders, such as in wallets.
    package static func explain(
        _ balance: CurrencySums,
        for charity: OrganizationID,
        at snapshot: Snapshot,
        _ services: Services
    ) async throws {
        let now = snapshot.timestamp.instant
        let today = try await snapshot.bookZone(of: charity).date(at: now)
        let calendar = try await BookCalendar(of: charity, from: today, in: snapshot)
        // Read a year ahead, because payouts are booked on their future arrival, and the rest of a month that was
        // closed early is booked in the next.
        let period = try await BookPeriod(of: charity, days: today...today.adding(days: 366), calendar, snapshot)
        await period.storeHistories(in: services.database)
        var rest = balance
        for held in try await BookSummary(of: period).accounts where held.account == .online {
            rest.add(-held.closing, held.currency)
        }
        let lines = rest.all.map { BookLine(.unassigned, $0, in: .online, on: today) }
        if lines.isEmpty { return }
        let revision = try await snapshot.count(at: BookKeys.revision(of: charity))
        _ = try await services.database.transact { txn in
            // If the books have changed, another run may have booked the same amounts. If it has not, the next run
            // books them.
            guard try await txn.siteCharity() == charity,
                try await txn.count(at: BookKeys.revision(of: charity)) == revision
            else { return }
            var book = try await GatewayBook(of: charity, in: txn)
            for line in lines { book.addToDay(line, madeAt: now) }
            try await book.save()
        }
    }
}

private struct GatewayLine {
    let id: TransferID
    let line: BookLine
    let madeAt: Instant
}
