internal import DomainAccounts
internal import DomainCalendar
package import DomainCore
internal import DomainEvents
internal import DomainLedger
package import DomainPayments
package import KVStore

/// The site's charity owns the gateway's account, so the gateway's payouts and account fees are in its books.
///
/// Each has a ``Booking``. Those that closed months lack are added up in one more, under the organization's id.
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
            // A payout that fails comes back after it was due. The payout itself is dated as by the bank.
            let date = movement.arrival.map { movement.money.amount < 0 ? $0 : max($0, day) } ?? day
            var line = BookLine(kind, movement.money, in: .online, on: date)
            line.gatewayID = movement.gatewayID
            return GatewayLine(id: movement.id, line: line, madeAt: movement.created)
        }
        try await book(items, for: charity, in: txn)
    }

    /// Takes the payouts that were recorded by hand out again: they stand for money that the gateway's payouts have moved.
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
            (line.event, line.subject, line.reference) = (payout.event, payout.id.rawValue, "Recorded by hand")
            return GatewayLine(id: payout.transfers[0], line: line, madeAt: transfer.version.instant)
        }
        for start in stride(from: 0, to: items.count, by: payoutsPerCommit) {
            let batch = Array(items[start...].prefix(payoutsPerCommit))
            _ = try await services.database.transact { try await book(batch, for: charity, in: $0) }
        }
    }

    /// Skips those that have a booking. It is empty if the adjustment holds its line.
    private static func book(_ items: [GatewayLine], for charity: OrganizationID, in txn: Transaction) async throws {
        let keeper = try await Bookkeeper(of: charity, in: txn)
        var closing: ClosedMonth?
        if let day = keeper.lastClosed {
            closing = try await txn.record(at: BookKeys.closedMonth(day, of: charity))?.record
        }
        var missed: [BookLine] = []
        for item in items where try await keeper.stored(item.id) == nil {
            var lines = [item.line]
            // What happens after a month was closed early is a late entry like any other.
            if let closing, item.line.date <= closing.lastDay, item.madeAt <= closing.closedAt {
                var sum = BookLine(item.line.kind, item.line.money, in: .online, on: closing.lastDay)
                sum.reference = "Adjustment for closed months"
                missed.append(sum)
                lines = []
            }
            try await keeper.book(lines, as: item.id)
        }
        if !missed.isEmpty { try await keeper.book((keeper.stored(charity)?.lines ?? []) + missed, as: charity) }
    }
}

private struct GatewayLine {
    let id: TransferID
    let line: BookLine
    let madeAt: Instant
}
