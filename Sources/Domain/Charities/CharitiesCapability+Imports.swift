import DomainCalendar
import DomainCore
import DomainDonors
package import DomainImports
import DomainPayments
import DomainTickets
package import KVStore

/// Tells an import which deposits, offline sales and invoices its lines may match.
extension CharitiesCapability: MoneyProvider {
    package static func money(matching query: MoneyQuery, in snapshot: Snapshot) async throws -> [MoneyItem] {
        let organization = query.organization
        let lists = [
            BookKeys.deposits(of: organization), OfflineSale.keys(of: organization), SaleInvoice.keys(of: organization),
        ]
        let used = try await snapshot.nonEmptyLists(lists)
        func records<R: Record>(_ type: R.Type, under list: DomainKey) async throws -> [R] {
            guard used.contains(list) else { return [] }
            return try await snapshot.all(type, under: list).collect().map(\.record)
        }
        var items = try await records(Deposit.self, under: lists[0]).filter { !$0.isCancelled }.map {
            var item = MoneyItem(
                MoneyReference(.deposit, $0.id.rawValue),
                $0.total,
                on: $0.date,
                reference: $0.reference
            )
            item.contents = $0.items.map { MoneyReference($0.isSale ? .sale : .offlineGift, $0.gift.rawValue) }
            return item
        }
        let sales = try await records(OfflineSale.self, under: lists[1])
        let invoices = try await records(SaleInvoice.self, under: lists[2])
        // An order becomes unpaid with an invoice, or by the bounce of a payment.
        if !sales.isEmpty || !invoices.isEmpty { items += try await orderItems(sales, invoices, query, snapshot) }
        if query.includesUndeposited { items += try await undepositedTotals(of: organization, snapshot) }
        return items
    }

    /// - Parameter invoices: The invoices, newest first. A payer may quote an invoice that has been replaced, paid or
    ///   cancelled.
    private static func orderItems(
        _ sales: [OfflineSale],
        _ invoices: [SaleInvoice],
        _ query: MoneyQuery,
        _ snapshot: Snapshot
    ) async throws -> [MoneyItem] {
        let byOrder = Dictionary(grouping: invoices, by: \.reservation)
        func codes(_ order: ReservationID) -> [MoneyItem.Code] { (byOrder[order] ?? []).map { .invoice($0.number) } }

        let recent = sales.filter { $0.payment.hasMoved(since: query.since) }
        let orders = try await snapshot.reservations(withIDs: recent.map { (id: $0.order, holder: $0.holder) })
        var items = zip(recent, orders).map { sale, order in
            MoneyItem(
                MoneyReference(.sale, sale.id.rawValue),
                sale.money,
                on: sale.date,
                names: [order?.company, order?.statedName],
                reference: byOrder[sale.order]?.first?.name ?? sale.reference,
                codes: codes(sale.order),
                payment: sale.payment
            )
        }
        let zone = try await snapshot.bookZone(of: query.organization)
        let unpaid = try await snapshot.unpaidOrders(at: query.events)
        var seen = Set(unpaid.map(\.id))
        let closed = invoices.filter { seen.insert($0.reservation).inserted }
        // An order without an invoice may have been cancelled while the replacement of a payment was on its way.
        let lost = sales.filter { $0.payment.net != $0.money && seen.insert($0.order).inserted }
        let cancelled = try await snapshot.reservations(withIDs: lost.map { (id: $0.order, holder: $0.holder) })
            .compactMap(\.self).filter { $0.outstanding > 0 }
        items += (unpaid + cancelled).map { order in
            MoneyItem(
                MoneyReference(.invoice, order.id.rawValue, event: order.event, holder: order.holder),
                Money(order.outstanding, order.due.currency),
                on: zone.date(at: order.made),
                names: [order.company, order.statedName],
                reference: byOrder[order.id]?.first?.name,
                codes: codes(order.id)
            )
        }
        return try await items + closedItems(closed, sales, codes, zone, snapshot)
    }

    /// Returns items for the invoices of orders that are no longer open. A payment for a cancelled order may have been
    /// on its way. It is recorded, and is then due back to the payer.
    private static func closedItems(
        _ invoices: [SaleInvoice],
        _ sales: [OfflineSale],
        _ codes: (ReservationID) -> [MoneyItem.Code],
        _ zone: NamedTimeZone,
        _ snapshot: Snapshot
    ) async throws -> [MoneyItem] {
        let payments = Dictionary(grouping: sales, by: \.order)
        // Also read the orders of valid invoices that may have an amount due, because a job cancels an invoice some
        // time after its order.
        let found = try await snapshot.reservations(
            anyHolder: invoices.filter { $0.mayBeDue(after: payments[$0.reservation] ?? []) }.map(\.reservation)
        )
        let orders = Dictionary(uniqueKeysWithValues: found.map { ($0.id, $0) })
        return invoices.map { invoice in
            let order = orders[invoice.reservation]
            let holder = order?.holder ?? (invoice.due > 0 ? payments[invoice.reservation]?.first?.holder : nil)
            return MoneyItem(
                MoneyReference(.invoice, invoice.reservation.rawValue, event: invoice.event, holder: holder),
                Money(order?.outstanding ?? 0, invoice.total.currency),
                on: zone.date(at: invoice.issuedAt),
                reference: invoice.name,
                codes: codes(invoice.reservation)
            )
        }
    }

    /// Returns the running totals of the cheques and cash in hand. A deposit that is not recorded yet usually equals
    /// one of these totals.
    private static func undepositedTotals(
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> [MoneyItem] {
        let source = UndepositedItems(of: organization, in: snapshot)
        var held: [(id: UInt64, payment: OfflinePayment)] = try await source.gifts().map {
            ($0.id.rawValue, $0.payment)
        }
        held += try await source.sales().map { (id: $0.id.rawValue, payment: $0.payment) }
        var totals: [Currency: Int64] = [:]
        return held.sorted { ($0.payment.date, $0.id) < ($1.payment.date, $1.id) }.compactMap { id, payment in
            let currency = payment.money.currency
            let earlier = totals[payment.money.currency]
            totals[currency, default: 0] += payment.inHand
            // Omit the first total, because a single item is matched as itself.
            return earlier.map {
                MoneyItem(MoneyReference(.undeposited, id), Money($0 + payment.inHand, currency), on: payment.date)
            }
        }
    }
}

extension SaleInvoice {
    /// Returns false if the invoice is valid, and was paid when it was issued or by these payments of its order.
    fileprivate func mayBeDue(after sales: [OfflineSale]) -> Bool {
        if cancelledAt != nil { return true }
        let isReturned = sales.contains { $0.payment.net != $0.money }
        return due > 0 && (isReturned || sales.reduce(0) { $0 + $1.money.amount } < total.amount)
    }
}
