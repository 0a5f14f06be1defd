package import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

extension Reservation {
    /// The holder, and whether they have agreed that the organization sees their details. An organizer can make a
    /// complimentary reservation for any user, so that user is only invited. The guest user of a staff order counts as
    /// having agreed, because it has only the address that staff entered.
    package var namedHolder: NamedUser {
        NamedUser(holder, isComplimentary && !(staffOrder != nil && holder.isGuest) ? .invited : .accepted)
    }
}

extension Ticket {
    /// Returns the holder, and whether they have agreed that the organization sees their details. A holder has agreed
    /// if they bought or accepted the ticket. Admission does not count, because staff can admit anybody.
    package func namedHolder(soldBy sale: Reservation?) -> NamedUser {
        let isBought = sale?.namedHolder == .acting(holder)
        return NamedUser(holder, isBought || acceptedAt != nil ? .accepted : .invited)
    }
}

extension TicketsCapability: InvitationProvider {
    package static let invitationKind = Invitation.Kind.ticket

    package static func invitationSource(_ registry: ServiceRegistry) -> any InvitationSource {
        TicketInvitations(services: registry.services, holders: registry[Tickets.self].holders)
    }
}

/// Presents the tickets that an organizer or another holder has given to a user as invitations. Such a ticket admits
/// its holder whether or not the invitation is accepted.
private struct TicketInvitations: InvitationSource {
    let services: Services
    let holders: TicketHolders

    func invitations(of user: UserID, _ page: PageRequest, in snapshot: Snapshot) async throws -> Page<Invitation> {
        let held = try await snapshot.page(Ticket.ofHolder, under: TicketKeys.tickets(of: user), page).map(\.record)
        let sales = try await snapshot.reservations(of: held.items)
        return try await held.invitations { ticket in
            guard ticket.isOpenInvitation(soldBy: sales.first { $0.id == ticket.reservation }) else { return nil }
            let event = try await snapshot.requiredEvent(ticket.event)
            guard event.status != .cancelled, !event.isHiddenByAdmin,
                snapshot.timestamp.instant < event.details.overAt ?? .latest
            else {
                return nil
            }
            return Invitation(to: ticket.id, of: event.organizationID, title: event.details.name)
        }
    }

    /// Records that the holder agrees that the organization sees their name and address.
    func accept(_ subject: UInt64, _ actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            guard let (old, sale) = try await held(TicketID(subject), by: actor.user, txn) else {
                throw DomainError.notFound
            }
            guard old.record.namedHolder(soldBy: sale.record).consent == .invited else { return }
            var ticket = old.record
            ticket.acceptedAt = try await txn.now()
            try await txn.save(ticket, replacing: old.record)
            try await txn.scheduleListing(ofChanged: ticket, at: services.now)
        }
    }

    /// Declines a ticket. A ticket that was passed on returns to its buyer, or to the organization if the buyer has no
    /// address. A complimentary ticket ends, which frees its place.
    func decline(_ subject: UInt64, _ actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            guard let (stored, sale) = try await held(TicketID(subject), by: actor.user, txn),
                stored.record.isOpenInvitation(soldBy: sale.record),
                try await txn.ticketSales(of: stored.record.event).status != .cancelled
            else { return }
            let ticket = stored.record
            if sale.record.isKeptByStaff {
                try await txn.handOver(ticket, as: ticket.vacated(for: .keeper(of: ticket.event)), at: services.now)
                return
            }
            guard ticket.holder == ticket.buyer else {
                // This is no transfer, so it does not matter whether the ticket is transferable.
                let returned = try await txn.handOver(ticket, as: ticket.vacated(for: ticket.buyer), at: services.now)
                try holders.announceTransfer(of: returned, by: actor.user, in: txn)
                return
            }
            let id = RefundID(try await services.ids.mint(at: [Home(of: ticket.event)])[0])
            let plan = try RefundPlan(sale, try await txn.saleBalance(of: sale.record), ending: [stored])
            _ = try await plan.write(as: id, at: services.now, in: txn)
        }
    }

    private func held(
        _ id: TicketID,
        by user: UserID,
        _ txn: Transaction
    ) async throws -> (Stored<Ticket>, Stored<Reservation>)? {
        guard try await txn.get(TicketKeys.ticket(id, of: user).bytes) != nil else { return nil }
        let ticket = try await txn.ticket(id)
        let key = TicketKeys.reservation(ticket.record.reservation, of: ticket.record.buyer)
        return try await txn.record(Reservation.self, at: key).map { (ticket, $0) }
    }
}

extension Ticket {
    fileprivate func isOpenInvitation(soldBy sale: Reservation?) -> Bool {
        status == .valid && namedHolder(soldBy: sale).consent == .invited
    }
}
