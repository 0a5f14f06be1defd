import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// Manages an event's tables, seats and paddles. Every change is safe to repeat.
///
/// Only the event's organizers may call the methods, which throw `not-found` for anybody else.
package struct Seating: Sendable {
    /// The maximum number of guests in a seating chart, which is built in memory.
    package static let guestsLimit = 5_000

    let context: TicketContext

    var services: Services { context.services }

    /// Returns an event's tables and guests.
    ///
    /// - Throws: ``DomainError`` `too-many-guests`.
    package func chart(of event: EventID, for user: UserID) async throws -> SeatingChart {
        let reader = try await GuestList(context: context).reader(of: event, for: user)
        guard reader.isOrganizer else { throw DomainError.notFound }
        let tickets = try await reader.snapshot.allTickets(of: event).collect(atMost: Self.guestsLimit) {
            $0.record.isLive || $0.record.status == .suspended
        }
        guard let tickets else {
            throw DomainError(.conflict, "too-many-guests", "Seating is for up to \(Self.guestsLimit) guests.")
        }
        let guests = try await reader.entries(tickets.map(\.record))
        return SeatingChart(try await SeatingPlan.read(of: event, reader.snapshot), guests)
    }

    // MARK: Tables

    /// Adds tables, or changes the size of those that exist.
    ///
    /// - Throws: ``DomainError`` `invalid`.
    package func setTables(_ tables: [DiningTable], of event: EventID, by user: UserID) async throws {
        try await change(event, by: user) { txn in
            var plan = try await SeatingPlan.read(of: event, txn)
            let numbers = Set(tables.map(\.number))
            plan.tables = (plan.tables.filter { !numbers.contains($0.number) } + tables).sorted {
                $0.number < $1.number
            }
            guard numbers.count == tables.count, plan.tables.count <= DiningTable.limit,
                tables.allSatisfy({ DiningTable.numbers.contains($0.number) && DiningTable.sizes.contains($0.size) })
            else {
                let rule = "must have different numbers, and an event has at most \(DiningTable.limit)"
                throw DomainError.invalid("/tables", "out-of-range", rule)
            }
            txn.put(plan, at: SeatingPlan.key(of: event))
        }
    }

    /// Removes a table at which nobody is seated.
    ///
    /// - Throws: ``DomainError`` `table-in-use`.
    package func removeTable(_ number: Int64, of event: EventID, by user: UserID) async throws {
        try await change(event, by: user) { txn in
            var plan = try await SeatingPlan.read(of: event, txn)
            guard plan.has(number) else { return }
            guard try await !txn.hasRows(under: Ticket.seated(at: number, of: event)) else {
                throw DomainError(.conflict, "table-in-use", "Guests are seated at table \(number). Move them first.")
            }
            plan.tables.removeAll { $0.number == number }
            txn.put(plan, at: SeatingPlan.key(of: event))
        }
    }

    // MARK: Seats

    /// Seats all of the given tickets, or none if one fails. A table may get more guests than it has chairs. A table of
    /// nil removes the ticket's seat.
    ///
    /// - Throws: ``DomainError`` `invalid`.
    package func seat(_ seats: [(ticket: TicketID, table: Int64?)], of event: EventID, by user: UserID) async throws {
        try await change(event, by: user) { txn in
            let plan = try await SeatingPlan.read(of: event, txn)
            for (id, number) in seats {
                guard let ticket = try await txn.storedTicket(id, of: event)?.record, ticket.canBeSeated else {
                    throw DomainError.invalid("/seats", "unknown-ticket", "must be valid tickets of the event")
                }
                try await seat(ticket, at: number, plan, in: txn)
            }
        }
    }

    /// Seats all guests of a reservation at one table.
    package func seat(party: ReservationID, at number: Int64?, of event: EventID, by user: UserID) async throws {
        try await change(event, by: user) { txn in
            let plan = try await SeatingPlan.read(of: event, txn)
            for id in try await txn.sale(party, of: event).tickets {
                guard let ticket = try await txn.storedTicket(id, of: event)?.record, ticket.canBeSeated else {
                    continue
                }
                try await seat(ticket, at: number, plan, in: txn)
            }
        }
    }

    private func seat(_ old: Ticket, at number: Int64?, _ plan: SeatingPlan, in txn: Transaction) async throws {
        guard number.map(plan.has) ?? true else {
            throw DomainError.invalid("/table", "unknown-table", "must be the number of one of the event’s tables")
        }
        var ticket = old
        ticket.tableNumber = number
        if ticket != old { try await txn.save(ticket, replacing: old) }
    }

    func change(_ event: EventID, by user: UserID, _ body: (Transaction) async throws -> Void) async throws {
        _ = try await services.database.transact { txn in
            _ = try await context.event(event, organizedBy: user, or: .notFound, in: txn)
            try await body(txn)
        }
    }
}

extension Ticket {
    /// Whether the ticket can have a seat. A suspended ticket keeps its seat during the dispute.
    var canBeSeated: Bool { isLive || status == .suspended }
}
