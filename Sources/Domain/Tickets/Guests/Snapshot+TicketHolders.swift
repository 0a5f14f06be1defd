package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns one page of the users that hold a valid or used ticket for an event.
    ///
    /// A user is listed with their oldest such ticket, and so once over all pages. A page may be empty although more
    /// follow.
    package func ticketHolders(
        of event: EventID,
        after cursor: [UInt8]?
    ) async throws -> (holders: [UserID], next: [UInt8]?) {
        let page: Page<Stored<Ticket>> =
            try await records(under: TicketKeys.tickets(of: event), PageRequest(limit: 100, after: cursor))
        var seen: Set<UserID> = []
        var holders: [UserID] = []
        for ticket in page.items.map(\.record) where ticket.isLive && seen.insert(ticket.holder).inserted {
            if cursor != nil, try await holdsOlderTicket(than: ticket) { continue }
            holders.append(ticket.holder)
        }
        return (holders, page.next)
    }

    private func holdsOlderTicket(than ticket: Ticket) async throws -> Bool {
        let list = TicketKeys.tickets(of: ticket.holder)
        let place = list.place(of: TicketKeys.ticket(ticket.id, of: ticket.holder).bytes)
        let older: Page<Stored<TicketIndexEntry>> = try await records(
            under: list,
            PageRequest(limit: 500, after: place)
        )
        return try await tickets(older.items.map(\.record), of: ticket.event).contains(where: \.isLive)
    }

    /// Returns the tickets for an event among a user's 1,000 newest, oldest first.
    func tickets(of user: UserID, for event: EventID) async throws -> [Ticket] {
        let listed: Page<Stored<TicketIndexEntry>> =
            try await records(under: TicketKeys.tickets(of: user), PageRequest(limit: 1_000))
        return try await tickets(listed.items.map(\.record).reversed(), of: event)
    }

    private func tickets(_ entries: [TicketIndexEntry], of event: EventID) async throws -> [Ticket] {
        let keys = entries.filter { $0.event == event }.map { TicketKeys.ticket($0.ticket, of: event) }
        let found: [Stored<Ticket>] = try await records(at: keys)
        return found.map(\.record)
    }
}

extension Ticket {
    /// Whether the holder is expected at the event, or has come.
    package var isLive: Bool { status == .valid || status == .used }
}
