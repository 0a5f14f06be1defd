package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns the unpaid orders, in the order of their events. It checks no permission. An *unpaid* order has issued
    /// tickets and an amount due. An order that only holds places is not one.
    package func unpaidOrders(at events: [EventID]) async throws -> [Reservation] {
        var orders: [Reservation] = []
        for list in try await nonEmptyLists(events.map { Table.unpaidOrders.rows(ownedBy: $0) }) {
            orders += try await all(Reservation.unpaid, under: list).collect().map(\.record)
        }
        return orders
    }

    /// Returns the orders of some events that await payment through their link.
    package func ordersWithLinks(at events: [EventID]) async throws -> [Reservation] {
        let now = timestamp.instant
        // A hold ends within the longest term. The extra day allows for ids that are slightly out of order.
        let longestAge = StaffOrders.longestTerm + .days(1)
        var orders: [Reservation] = []
        for list in try await nonEmptyLists(events.map { TicketKeys.reservations(of: $0) }) {
            let newestFirst = ListCursor(pageSize: 250) { try await page(Reservation.ofEvent, under: list, $0) }
            for try await stored in newestFirst {
                let order = stored.record
                if order.made.advanced(by: longestAge) < now { break }
                if order.staffOrder != nil, order.status(at: now) == .held { orders.append(order) }
            }
        }
        return orders
    }

    /// Returns the reservations with the given ids, in order, whoever holds them. Ids that do not exist are skipped.
    package func reservations(anyHolder ids: [ReservationID]) async throws -> [Reservation] {
        let holders: [ReservationHolder?] = try await optionalRecords(at: ids.map { TicketKeys.holder(of: $0) })
        let found: [Reservation?] = try await optionalRecords(at: holders.compactMap { $0?.reservationKey })
        return found.compactMap(\.self)
    }
}

extension Reservation {
    /// Returns whether the buyer has been emailed that the order is paid, and would owe money again without a payment.
    package func isConfirmedAsPaid(thanksTo payment: OfflineSale) -> Bool {
        guard !isKeptByStaff, !isUnpaid else { return false }
        var without = self
        without.staffOrder?.paidOffline? -= payment.payment.net.amount
        return without.isUnpaid
    }
}
