import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainLedger
package import DomainPayments
package import KVStore

/// The site's charity holds the money of all orders on its site, so each ``OrderMovement`` is a line of its books.
///
/// The movements are booked before the books are read, closed or reconciled, so reading the books may write. A job
/// could run after its month was closed, and a site that takes only cash is never reconciled. Summing the ledger for
/// each view would read hundreds of histories, and would change closed months.
///
/// The charity's income is the commission, and the associate's share is a liability. A movement that the books already
/// contain as `unassigned` is taken out of that account in the commit that books it, or `online` would count it twice.
extension CharitiesCapability {
    package static func book(
        orders movements: [OrderMovement],
        for charity: OrganizationID,
        in txn: Transaction
    ) async throws {
        guard try await txn.siteCharity() == charity else { return }
        let due = try await txn.takeForBooking(movements)
        if due.isEmpty { return }
        let zone = try await txn.bookZone(of: charity)
        var book = try await GatewayBook(of: charity, in: txn)
        for movement in due {
            var line = BookLine(movement, on: zone.date(at: movement.madeAt))
            if let seller = movement.seller, seller != charity {
                // Each seller has its own invoice numbers. A line holds no name, because a seller can be a person.
                line.reference = (line.reference.map { $0 + " of " } ?? "") + "seller \(seller)"
            }
            try await book.append([line], to: TransferID(movement.id))
            // The books already have this money as unassigned. Take it out of that account, in the same month.
            guard movement.wasUnassigned, line.asset == .online else { continue }
            let taken = Money(-line.money.amount, line.money.currency)
            book.addToDay(BookLine(.unassigned, taken, in: .online, on: line.date), madeAt: movement.madeAt)
        }
        try await book.save()
    }

    package static func bookWaitingEntries(
        of organization: OrganizationID,
        through lastDay: CalendarDate?,
        after snapshot: Snapshot,
        in database: Database
    ) async throws -> Snapshot {
        var snapshot = snapshot
        while try await snapshot.siteCharity() == organization {
            let (batch, hasMore) = try await snapshot.unbookedOrderMovements()
            if batch.isEmpty { break }
            if let lastDay, let closed = try await snapshot.lastClosedDay(of: organization), lastDay <= closed { break }
            _ = try await database.transact { try await book(orders: batch, for: organization, in: $0) }
            snapshot = try await database.snapshot()
            if !hasMore { break }
        }
        return snapshot
    }
}

extension Books {
    /// Checks the user's right, and returns a snapshot in which the waiting movements of orders are booked.
    func currentSnapshot(through lastDay: CalendarDate?) async throws -> Snapshot {
        let snapshot = try await snapshot()
        return try await CharitiesCapability.bookWaitingEntries(
            of: organization,
            through: lastDay,
            after: snapshot,
            in: services.database
        )
    }
}

extension BookLine {
    fileprivate init(_ movement: OrderMovement, on date: CalendarDate) {
        let (kind, asset, sign): (Kind, BookAccount, Int64) =
            switch movement.part {
            case .price where movement.kind == .refund: (.orderRefund, .online, 1)
            case .price where movement.kind == .dispute || movement.kind == .disputeWon: (.orderChargeback, .online, 1)
            case .price: (.order, .online, 1)
            case .tax: (.tax, .online, 1)
            case .cashTax: (.tax, .helpers, 1)
            case .discount: (.discount, .helpers, -1)
            case .commission: (.commission, .helpers, 1)
            case .payout: (.helperPayout, .helpers, 1)
            case .walletRepayment: (.walletRepayment, .online, 1)
            case .bankRepayment: (.repayment, .helpers, -1)
            case .writeOff: (.adjustment, .helpers, -1)
            case .fee: (.fee, .online, -1)
            }
        self.init(kind, Money(sign * movement.money.amount, movement.money.currency), in: asset, on: date)
        subject = movement.subject
        method = movement.method
        reference = movement.document
        gatewayID = movement.gatewayID
    }
}
