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
        let used = Set(try await nonEmptyLists(events.map { TicketKeys.reservations(of: $0) }))
        var orders: [Reservation] = []
        for event in events where used.contains(TicketKeys.reservations(of: event)) {
            orders += try await holds(at: event).filter {
                $0.staffOrder != nil && $0.status(at: timestamp.instant) == .held
            }
        }
        return orders
    }

    /// Returns the reservations that hold an event's places, newest first. Their places add up to the event's held
    /// places, so the search ends at the oldest hold.
    private func holds(at event: EventID) async throws -> [Reservation] {
        guard let offer = try await Offers.read(event, self) else { return [] }
        var places = Availability(offer, try await PlaceCounts(of: event, self), at: timestamp).capacity.held
        let list = TicketKeys.reservations(of: event)
        var newestFirst = ListCursor(pageSize: 250) { try await page(Reservation.ofEvent, under: list, $0) }
        var holds: [Reservation] = []
        while places > 0, let page = try await newestFirst.nextPage() {
            for hold in page.items.map(\.record) where hold.isHeld {
                holds.append(hold)
                places -= hold.places
            }
        }
        return holds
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
