package import DomainCalendar
package import DomainCore
package import DomainEvents
package import DomainPayments
package import KVStore

/// A reservation with all of its money, whether it is paid online or offline. Pages, reports and receipts take their
/// figures from here.
///
/// A reservation is *sold* once its tickets are issued, even if they are unpaid or have ended since. Its `total` is the
/// part of the price that a card or wallet pays.
package struct Sale: Sendable {
    package let reservation: Reservation
    /// The offline payments, oldest first, including void and returned ones.
    package let offlinePayments: [OfflineSale]
    /// The part of a payment by card or wallet that was refunded or charged back.
    package fileprivate(set) var returns: ReturnedShare

    package var price: Money { reservation.price }

    package var due: Money { reservation.due }

    /// All money that has arrived, even if it was returned later. It omits offline payments for a sale that a card or
    /// wallet had already paid.
    package var paid: Money {
        let offline = offlinePayments.reduce(0) { $0 + ($1.isVoid ? 0 : $1.money.amount) }
        return Money((reservation.isSold ? reservation.total.amount : 0) + offline, reservation.currency)
    }

    /// The part of ``paid`` that was refunded, charged back or returned by staff.
    package var returned: Money {
        let online = min(reservation.total.amount, returns.refunded + returns.chargedBack)
        let offline = offlinePayments.reduce(0) { $0 + ($1.payment.status == .removed ? 0 : $1.payment.refunded) }
        return Money(online + offline, reservation.currency)
    }

    /// Whether the sale qualifies for a receipt: it has a price, and has been paid in full.
    package var hasReceipt: Bool {
        guard reservation.isSold else { return false }
        guard reservation.isPricedOffline else { return price.amount > 0 && paid.amount >= price.amount }
        return paid.amount > 0 && reservation.outstanding == 0
    }

    /// Returns the offline money that staff must give back, because places were cancelled or too much has arrived.
    package func dueBack(at event: Event) -> Money {
        guard reservation.paidOffline != nil else { return .zero(reservation.currency) }
        let earned = reservation.isDueBack(at: event) || !reservation.isSold ? 0 : reservation.netPrice.amount
        return Money(max(0, paid.amount - returned.amount - earned), reservation.currency)
    }

    /// Returns one payment's part of ``dueBack(at:)``, in minor units. The latest payments are returned first.
    package func dueBack(of id: ReservationID, at event: Event) -> Int64 {
        let nets = offlinePayments.drop { $0.id != id }.map(\.payment.net.amount)
        return max(0, min(nets.first ?? 0, nets.dropFirst().reduce(dueBack(at: event).amount, -)))
    }

    /// Whether some of the money that was paid has not been returned.
    package var keepsMoney: Bool { returned.amount < paid.amount }

    /// Whether the remaining money covers the whole price, so that any refund has only returned an overpayment.
    package var keepsWholePrice: Bool { paid.amount - returned.amount >= price.amount }

    /// Returns whether an offline payment was too high, and its refunds have returned just the excess.
    package func hasReturnedExcess(of id: ReservationID) -> Bool {
        guard let sale = offlinePayments.first(where: { $0.id == id }), sale.isKept else { return false }
        return !sale.payment.refunds.isEmpty && paid.amount - returned.amount == price.amount
    }

    /// The places and tables that the remaining money has bought, with the value of each. A place or table without a
    /// stated value is worth its full price.
    ///
    /// A ticket that has ended still counts until its price has gone back, so that this money does not become a gift.
    package var valuedPlaces: [(type: TicketTypeID, count: Int64, value: Int64)] {
        var unspent = returns.total
        // Decide which ended tickets count as repaid. A refund that covers the price of its own tickets has repaid
        // them. The remaining returned money repays first the tickets that ended on an advance (see `SaleBalance`), and
        // only then the tickets whose price the organizers kept.
        let kept = reservation.keptPrices(chargedBack: returns.chargedBack)
        let isCovered = { (refund: Reservation.Refund) in refund.amount >= reservation.onlinePrice(of: refund.tickets) }
        let uncovered = reservation.refunds.filter { !isCovered($0) }
        let refunds =
            reservation.refunds.filter(isCovered) + uncovered.filter { kept[$0.id] == nil }
            + uncovered.filter { kept[$0.id] != nil }
        let repaid = refunds.filter { refund in
            let price = reservation.onlinePrice(of: refund.tickets)
            guard price <= unspent else { return false }
            unspent -= price
            return true
        }
        let places = reservation.placesLeft(after: repaid)
        return reservation.items.compactMap { item in
            places[item.type].map { (item.type, $0 / item.admits, item.valueReceived ?? item.price) }
        }
    }

    /// The method of the payment that was recorded last: `wallet`, the gateway's method or an offline method. It is nil
    /// if no money has arrived.
    package var method: String? {
        let offline = offlinePayments.last { !$0.isVoid }
        guard let online = reservation.onlinePayments.last else { return offline?.method.name }
        guard let offline, let recorded = offline.recordedAt, let charged = online.charged, charged < recorded else {
            return online.method
        }
        return offline.method.name
    }

    /// Returns the payments that have arrived for an order that is paid offline or in parts, oldest first, each with
    /// the day that counts for tax.
    package func parts(in zone: NamedTimeZone) -> [(date: CalendarDate, amount: Int64, method: String)] {
        let offline = offlinePayments.filter { !$0.isVoid }.map {
            (date: $0.payment.taxDay, amount: $0.money.amount, method: $0.method.name)
        }
        let cards = reservation.cardParts.map {
            (date: zone.date(at: $0.charged ?? reservation.made), amount: $0.amount, method: $0.method)
        }
        return (offline + cards).sorted { $0.date < $1.date }
    }
}

extension Reservation {
    /// The price of the places. Unlike ``total``, it includes the price of an order that is unpaid or was paid offline.
    package var price: Money { Money(staffOrder?.price ?? staffOrder?.paidOffline ?? total.amount, currency) }

    /// The amount that is still to pay for tickets that have been issued. It is 0 for a hold, and once all tickets have
    /// ended.
    package var due: Money { Money(status == .paid ? outstanding : 0, currency) }

    package var isUnpaid: Bool { due.amount > 0 }

    /// Whether the reservation is a staff order that is unpaid, or is paid offline or in parts. Its price is then in
    /// its ``StaffOrder``, and its items and tickets have none.
    package var isPricedOffline: Bool { priceOfItems == 0 && price.amount > 0 }

    /// Returns whether a cancellation entitles the buyer to all money that has not been returned yet. Such money may
    /// still be outstanding, because staff return offline money by hand, and a card refund waits for the end of a
    /// dispute.
    package func isDueBack(at event: Event) -> Bool {
        event.status == .cancelled || status == .refunded && isPricedOffline
    }

    package var company: String? { billing?.company }

    /// Whether the reservation has a price, and its tickets have been issued.
    package var isPricedSale: Bool { isSold && price.amount > 0 }

    /// The price of the items before any discount, in minor units.
    package var listPrice: Int64 { items.reduce(0) { $0 + $1.quantity * $1.price } }

    /// Returns the discount that the buyer has got on each place or table of an item. An agreed price is no discount.
    package func discount(on item: Item) -> Int64 { isPricedOffline ? 0 : item.discount }

    /// Each ticket's part of ``price``, in minor units.
    package var pricesOfTickets: [TicketID: Int64] {
        let prices =
            isPricedOffline ? tickets.map { share(of: price, for: $0).amount } : items.flatMap(\.pricesOfPlaces)
        return Dictionary(uniqueKeysWithValues: zip(tickets, prices))
    }

    /// Divides an amount evenly among the tickets. The first takes the remainder.
    package func share(of money: Money, for ticket: TicketID) -> Money {
        Money(money.amount / places + (ticket == tickets.first ? money.amount % places : 0), currency)
    }

    package func isOverdue(at now: Instant) -> Bool { isUnpaid && staffOrder?.payBy.map { $0 <= now } == true }
}

extension Snapshot {
    /// Returns a ``Sale`` for each of the given reservations of one event, in order. It checks no permission.
    package func sales(
        _ reservations: [Reservation],
        of event: EventID,
        by organization: OrganizationID
    ) async throws(TransactionError) -> [Sale] {
        let ids = reservations.map(\.offlinePaymentIDs)
        let keys = ids.joined().map { OfflineSale.key($0, of: organization) }
        let found: [Stored<OfflineSale>] = keys.isEmpty ? [] : try await records(at: keys)
        let returns = try await returns(of: reservations, at: event)
        var offline = found.map(\.record)[...]
        return zip(reservations, ids).map { reservation, ids in
            defer { offline.removeFirst(ids.count) }
            return Sale(
                reservation: reservation,
                offlinePayments: Array(offline.prefix(ids.count)),
                returns: returns[reservation.id] ?? .nothing
            )
        }
    }

    package func sales(_ reservations: [Reservation], of event: Event) async throws(TransactionError) -> [Sale] {
        try await sales(reservations, of: event.id, by: event.organizationID)
    }

    /// Returns the sales with ``ReturnedShare/owed`` filled in.
    package func addingOwedRefunds(to sales: [Sale]) async throws(TransactionError) -> [Sale] {
        var owed: [UInt64: Int64] = [:]
        for refund in try await refunds(of: sales.map(\.reservation).filter { !$0.cardPaymentIDs.isEmpty })
        where try await isOwed(refund) {
            owed[refund.purpose.id, default: 0] += refund.money.amount
        }
        return sales.map { sale in
            var sale = sale
            sale.returns.owed = owed[sale.reservation.id.rawValue] ?? 0
            return sale
        }
    }

    /// Returns what an event's unpaid orders still owe. It reads only the unpaid orders.
    package func amountDue(to event: Event) async throws(TransactionError) -> Money {
        var due: Int64 = 0
        for try await order in all(Reservation.unpaid, under: Table.unpaidOrders.rows(ownedBy: event.id)) {
            due += order.record.due.amount
        }
        return Money(due, event.currency)
    }
}

extension StaffOrders {
    package enum Selection: Sendable {
        case all
        case unpaid
    }

    /// Returns an event's reservations with their money, newest first.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer.
    package func sales(
        _ selection: Selection,
        of id: EventID,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<Sale> {
        let snapshot = try await services.database.snapshot()
        let event = try await context.event(id, organizedBy: user, or: .notFound, in: snapshot)
        let (index, table): (TableIndex<Reservation>, Table) =
            selection == .unpaid ? (Reservation.unpaid, .unpaidOrders) : (Reservation.ofEvent, .reservationsOfEvents)
        let found = try await snapshot.page(index, under: table.rows(ownedBy: id), page)
        let sales = try await snapshot.sales(found.items.map(\.record), of: event)
        return Page(items: sales, places: found.places, next: found.next)
    }

    /// Returns a sale to its holder or an organizer.
    ///
    /// - Throws: ``DomainError`` `not-found`.
    package func sale(_ id: ReservationID, for user: UserID) async throws -> Sale {
        let snapshot = try await services.database.snapshot().remembering()
        let found = try await reservations.find(id, for: user, in: snapshot).record
        return try await snapshot.sales([found], of: snapshot.requiredEvent(found.event))[0]
    }
}
