package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns one page of the users that hold a valid or used ticket for an event.
    ///
    /// A user is listed with their oldest such ticket, so each user appears once over all pages. A page may be empty
    /// although more follow.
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
        var older = ListCursor(pageSize: PageRequest.usualLimit, after: place) {
            try await records(TicketIndexEntry.self, under: list, $0)
        }
        while let page = try await older.nextPage() {
            if try await tickets(page.items.map(\.record), of: ticket.event).contains(where: \.isLive) { return true }
        }
        return false
    }

    /// Returns a user's tickets for an event, oldest first.
    func tickets(of user: UserID, for event: EventID) async throws -> [Ticket] {
        var found: [Ticket] = []
        try await all(TicketIndexEntry.self, under: TicketKeys.tickets(of: user)).forEachPage { listed in
            found += try await tickets(listed.map(\.record), of: event)
        }
        return found.reversed()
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
