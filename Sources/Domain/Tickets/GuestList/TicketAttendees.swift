import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// Manages the organizer's questions, and the names and answers on tickets. Every change is safe to repeat.
package struct TicketAttendees: Sendable {
    let context: TicketContext

    var services: Services { context.services }

    // MARK: Questions

    package func questions(of event: EventID) async throws -> TicketQuestions {
        let sales = try await services.database.snapshot().record(TicketSales.self, at: TicketKeys.sales(of: event))
        return sales?.record.questions ?? TicketQuestions()
    }

    /// Replaces an event's questions. Sold tickets stay valid without the new answers.
    ///
    /// - Throws: ``DomainError``: `not-found`, `forbidden`, `invalid`, `no-ticket-types`.
    package func setQuestions(
        _ questions: TicketQuestions,
        of event: EventID,
        by user: UserID
    ) async throws -> TicketQuestions {
        try await services.database.transact { txn in
            let owner = try await context.event(event, organizedBy: user, or: .forbidden, in: txn).organizationID
            guard let offer = try await Offers.read(event, txn) else {
                throw DomainError(.conflict, "no-ticket-types", "The event needs a ticket type first.")
            }
            var sales = offer.sales
            let old = sales.questions ?? TicketQuestions()
            let new = try questions.replacing(old, types: offer.types.map(\.id))
            if new == old { return new }
            sales.questions = new
            try await services.recordActivity(.ticketQuestionsChanged, by: user, for: owner, event: event, in: txn)
            txn.put(sales, at: TicketKeys.sales(of: event))
            return new
        }.value
    }

    // MARK: Answers

    /// Sets the attendees of held places, one for each place in the order of the items.
    ///
    /// - Throws: ``DomainError``: `not-found`, `invalid`, or the error of a hold that has ended.
    package func setAttendees(_ attendees: [TicketAttendee], of id: ReservationID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            guard let old = try await txn.reservation(id, of: user) else { throw DomainError.notFound }
            var held = old
            try held.requireHold(at: try await txn.now())
            let questions = try await txn.ticketSales(of: held.event).questions ?? TicketQuestions()
            held.attendees = try questions.checked(
                attendees,
                types: old.typesOfPlaces,
                mayStayEmpty: old.isNamedLater,
                at: { "/attendees/\($0)" }
            )
            try await txn.save(held, replacing: old)
        }
    }

    /// Sets the attendee of a ticket, for its holder or an organizer. A holder may change only a valid ticket, and may
    /// replace its name only if its terms allow a transfer, or if it is a place at their own table. The ticket keeps
    /// its code.
    ///
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `not-changeable`.
    package func setAttendee(_ attendee: TicketAttendee, of id: TicketID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let old = try await txn.ticket(id).record
            var ticket = old
            guard let event = try await txn.event(ticket.event),
                let type = try await txn.record(TicketType.self, at: TicketKeys.type(ticket.type, of: event.id))?.record
            else { throw TransactionError.unreadable("ticket \(id) has no type") }
            let isOrganizer = try await context.organizers.mayOrganize(user, event, in: txn)
            try Self.checkChange(of: ticket, type, to: attendee, by: user, isOrganizer: isOrganizer)
            let questions = try await txn.ticketSales(of: event.id).questions ?? TicketQuestions()
            var checked = try questions.checked([attendee], types: [ticket.type], at: { _ in "" })[0]
            if checked.name == old.attendee?.name { checked.lastName = old.attendee?.lastName }
            // Refuse the change for an erased holder, because the erasure would not visit the ticket again.
            txn.requireNotErased(ticket.holder)
            ticket.attendee = checked.isEmpty ? nil : checked
            try await txn.handOver(old, as: ticket, at: services.now)
        }
    }

    @inline(never)
    private static func checkChange(
        of ticket: Ticket,
        _ type: TicketType,
        to attendee: TicketAttendee,
        by user: UserID,
        isOrganizer: Bool
    ) throws(DomainError) {
        if isOrganizer { return }
        guard ticket.holder == user else { throw .notFound }
        guard ticket.status == .valid else {
            throw DomainError(.conflict, "not-changeable", "Only a valid ticket can be changed.")
        }
        // A new name would amount to a transfer, so it is allowed only if the ticket may be transferred.
        guard let name = ticket.attendee?.name, name.searchable != attendee.name?.searchable,
            !type.terms(of: ticket).isTransferable, !ticket.isWithHost
        else { return }
        throw DomainError(.conflict, "not-changeable", "Only the organizer can change the name on this ticket.")
    }
}

extension RecordView {
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    func ticket(_ id: TicketID) async throws -> Stored<Ticket> {
        guard let indexEntry = try await record(TicketIndexEntry.self, at: TicketKeys.event(of: id))?.record,
            let found = try await record(Ticket.self, at: TicketKeys.ticket(id, of: indexEntry.event))
        else { throw DomainError.notFound }
        return found
    }
}
