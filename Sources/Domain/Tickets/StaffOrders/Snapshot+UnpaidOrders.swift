package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns up to `limit` unpaid orders, in the order of their events. It checks no permission. An *unpaid* order
    /// has issued tickets and an amount due. An order that only holds places is not one.
    package func unpaidOrders(at events: [EventID], limit: Int) async throws -> [Reservation] {
        var orders: [Reservation] = []
        for list in try await nonEmptyLists(events.map { Table.unpaidOrders.rows(ownedBy: $0) })
        where orders.count < limit {
            orders += try await all(Reservation.unpaid, under: list).collect(limit: limit - orders.count).items.map(
                \.record
            )
        }
        return orders
    }

    /// Returns the orders that await payment through their link, among the latest reservations of some events.
    package func ordersWithLinks(at events: [EventID], examining limit: Int) async throws -> [Reservation] {
        var latest: [Reservation] = []
        for list in try await nonEmptyLists(events.map { TicketKeys.reservations(of: $0) }) where latest.count < limit {
            latest += try await all(Reservation.ofEvent, under: list).collect(limit: limit - latest.count).items.map(
                \.record
            )
        }
        return latest.filter { $0.staffOrder != nil && $0.status(at: timestamp.instant) == .held }
    }

    /// Returns the reservations with the given ids, in order, whoever holds them. Ids that do not exist are skipped.
    package func reservations(anyHolder ids: [ReservationID]) async throws -> [Reservation] {
        let holders: [ReservationHolder?] = try await optionalRecords(at: ids.map { TicketKeys.holder(of: $0) })
        let found: [Reservation?] = try await optionalRecords(at: holders.compactMap { $0?.reservationKey })
        return found.compactMap(\.self)
    }
}
