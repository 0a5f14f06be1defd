import DomainCore
package import DomainEvents
import KVStore

extension TicketsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        case let move as EventMove:
            // Any reservation counts, even one that has expired.
            try await move.blockers("ticket orders", under: TicketKeys.reservations(of: move.event.id))
                + move.blockers("a waitlist", under: TicketKeys.queue(of: move.event.id))
        case let change as EventChange where change.kind == .copy:
            try await [promoCodes(of: change), waitlist(of: change)]
        case let change as EventChange: try await [unpaidOrders(of: change), waitlist(of: change)]
        default: []
        }
    }

    private static func promoCodes(of change: EventChange) async throws -> Dependent {
        let id = change.event.id
        return Dependent(
            kind: "promo-codes",
            title: "Promo codes",
            count: try await change.snapshot.allRecords(PromoCode.self, under: TicketKeys.promoCodes(of: id)).count,
            consequence: "They are not valid for the copy.",
            path: "/organize/\(id)/codes"
        )
    }

    private static func waitlist(of change: EventChange) async throws -> Dependent {
        let id = change.event.id
        let consequence =
            switch change.kind {
            case .becoming: "These people leave the waitlist, and are notified."
            case .hiding: "These people get no offers while the event is hidden."
            case .copy: "These people are not offered the copy’s tickets."
            }
        return Dependent(
            kind: "waitlist",
            title: "Entries on the waitlist",
            count: try await change.snapshot.allRecords(QueuedEntry.self, under: TicketKeys.queue(of: id)).count,
            consequence: consequence,
            path: "/organize/\(id)/waitlist"
        )
    }

    private static func unpaidOrders(of change: EventChange) async throws -> Dependent {
        let id = change.event.id
        var dues: [Int64] = []
        for try await order in change.snapshot.all(Reservation.unpaid, under: Table.unpaidOrders.rows(ownedBy: id)) {
            dues.append(order.record.due.amount)
        }
        let consequence =
            switch change.kind {
            case .becoming(.cancelled): "Their tickets are cancelled, and nothing more is due."
            case .hiding: "They stay due, but cannot be paid online while the event is hidden."
            default: "They stay due, and can still be paid."
            }
        return Dependent(
            kind: "unpaid-orders",
            title: "Unpaid orders",
            count: dues.count,
            amount: dues.reduce(0, +),
            consequence: consequence,
            path: "/organize/\(id)/sales?unpaid=yes"
        )
    }
}
