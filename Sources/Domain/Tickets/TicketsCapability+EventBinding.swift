import DomainCore
package import DomainEvents
package import KVStore

extension TicketsCapability: EventBindingProvider {
    /// Returns what prevents the event from being given to another organization, or nil if nothing does. Any
    /// reservation counts, even one that has expired.
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        if try await txn.hasRows(under: TicketKeys.reservations(of: event.id)) { return "ticket orders" }
        return try await txn.hasRows(under: TicketKeys.queue(of: event.id)) ? "a waitlist" : nil
    }

    package static func dependents(
        of event: Event,
        becoming status: Event.Status,
        in snapshot: Snapshot
    ) async throws -> [EventDependents] {
        var dues: [Int64] = []
        for try await order in snapshot.all(Reservation.unpaid, under: Table.unpaidOrders.rows(ownedBy: event.id)) {
            dues.append(order.record.due.amount)
        }
        return [
            EventDependents(
                kind: "unpaid-orders",
                title: "Unpaid orders",
                count: dues.count,
                amount: dues.reduce(0, +),
                consequence: status == .cancelled
                    ? "Their tickets are cancelled, and nothing more is due."
                    : "They stay due, and can still be paid.",
                path: "/organize/\(event.id)/sales?unpaid=yes"
            )
        ]
    }
}
