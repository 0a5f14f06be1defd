internal import DomainAccounts
package import DomainCore
internal import DomainEvents
internal import KVStore

/// An offline sale as its organizers see it.
package struct ListedOfflineSale: Sendable {
    package let sale: OfflineSale
    package let name: String?
    /// Whether staff must give the money back, because the event or the tickets were cancelled.
    package let isDueBack: Bool
}

/// The platform cannot refund money that it never had. It lists what staff owe, and records that they have returned it.
extension StaffOrders {
    package enum Ending: Sendable {
        case returned(on: CalendarDate)
        case void
    }

    /// Returns a page of an event's offline sales, newest first.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer.
    package func offlineSales(
        of id: EventID,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<ListedOfflineSale> {
        let snapshot = try await services.database.snapshot()
        let event = try await context.event(id, organizedBy: user, or: .notFound, in: snapshot)
        let list = OfflineSale.list(of: id, event.organizationID)
        let sales = try await snapshot.page(OfflineSale.ofEvent, under: list, page).map(\.record)
        let orders = try await snapshot.reservations(withIDs: sales.items.map { (id: $0.order, holder: $0.holder) })
        let items = zip(sales.items, orders).map { sale, order in
            ListedOfflineSale(
                sale: sale,
                name: order?.company ?? order?.statedName,
                isDueBack: sale.isKept && order?.isDueBack(at: event) == true
            )
        }
        return Page(items: items, places: sales.places, next: sales.next)
    }

    /// Takes the money of a sale out of the books. Its tickets stay valid, and a void payment is due again. Repeating
    /// it changes nothing.
    ///
    /// - Throws: ``DomainError`` `not-found`, `invalid`, or `illegal-transition` if the sale has ended in the other way.
    package func end(_ id: ReservationID, of eventID: EventID, as ending: Ending, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let organization = try await context.event(eventID, organizedBy: user, or: .notFound, in: txn)
                .organizationID
            guard let old = try await txn.record(OfflineSale.self, at: OfflineSale.key(id, of: organization))?.record,
                old.event == eventID
            else { throw DomainError.notFound }
            var sale = old
            switch ending {
            case .returned(let day):
                guard old.date <= day, day.hasBegun(at: try await txn.now()) else {
                    throw DomainError.invalid("/date", "out-of-range", "must be a day from the payment to today")
                }
                sale.returnedOn = old.returnedOn ?? day
            case .void: sale.isVoid = true
            }
            if sale == old { return }
            guard old.isKept else {
                throw DomainError.illegalTransition(from: old.isVoid ? "void" : "returned", possible: [])
            }
            try await save(sale, replacing: old, in: txn)
            try await updateOrder(after: sale, in: txn)
            try await services.recordActivity(
                sale.isVoid ? .offlineSaleVoided : .offlineSaleReturned,
                by: user,
                for: organization,
                event: eventID,
                subject: sale.order.rawValue,
                amount: sale.money,
                in: txn
            )
        }
    }

    private func updateOrder(after ended: OfflineSale, in txn: Transaction) async throws {
        guard txn.level >= .invoices, let old = try await txn.reservation(ended.order, of: ended.holder) else { return }
        var order = old
        if ended.isVoid {
            order.staffOrder?.voided += ended.money.amount
            if old.staffOrder?.price == nil, old.listPrice > 0 {
                // The void amount may have been the mistake.
                order.staffOrder?.price = old.listPrice
                order.staffOrder?.payBy = try await txn.now().advanced(by: Self.usualTerm)
            }
            try await txn.save(order, replacing: old)
        }
        try order.scheduleReceipt(at: services.now, in: txn)
    }
}

extension ActivityAction {
    fileprivate static let offlineSaleVoided = ActivityAction("offline-sale-voided", "voided a payment for tickets")
    fileprivate static let offlineSaleReturned = ActivityAction(
        "offline-sale-returned",
        "returned a payment for tickets"
    )
}
