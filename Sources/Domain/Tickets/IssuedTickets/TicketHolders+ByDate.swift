import DomainAccounts
package import DomainCore
import KVStore

extension TicketHolders {
    /// Returns a user's tickets with their codes. Valid tickets for events that are not over come first, soonest first.
    /// All other tickets follow, latest first.
    package func listByDate(of user: UserID, _ page: PageRequest) async throws -> Page<VisibleTicket> {
        let list = try await TicketsByDate(of: user, context)
        let size = min(page.limit + 1, PageRequest.limits.upperBound)
        let found = try await ListCursor(pageSize: size, list.page).page(page)
        // The second section may be empty, so a cursor does not prove that there is a next page.
        guard let next = found.next, try await ListCursor(pageSize: 1, after: next, list.page).isEmpty() else {
            return found
        }
        return Page(items: found.items, places: found.places, next: nil)
    }
}

/// Reads the tickets of a user and of their guest users in two sections: the tickets that still admit, and all others.
/// A cursor has this layout:
///
///     section │ start │ event │ ticket        inverted in the second section
///
/// The first section sorts the index entries of all events that are not over, because a running event may have started
/// at any time. The second section, which grows with the years, is read a page at a time.
private struct TicketsByDate {
    private static let admitting: UInt8 = 1
    private static let others: UInt8 = 2

    private let context: TicketContext
    private let snapshot: Snapshot
    private let holders: [UserID]
    /// The pending tickets, which the index may lack.
    private let unlisted: [TicketDate]
    private let unlistedIDs: Set<TicketID>
    private var unfinished: [TicketDate] = []

    private var now: Instant { snapshot.timestamp.instant }

    init(of user: UserID, _ context: TicketContext) async throws {
        let snapshot = try await context.services.database.snapshot()
        self.context = context
        self.snapshot = snapshot
        holders = [user] + (try await snapshot.unblockedGuestUsers(of: user))
        var tickets: [TicketIndexEntry] = []
        for holder in holders {
            let pending = snapshot.all(PendingListing.ofHolder, under: Table.pendingListingsOfUsers.rows(of: holder))
            tickets += try await pending.collect().flatMap(\.record.references)
        }
        unlisted = zip(tickets, try await snapshot.events(ofTickets: tickets)).map { TicketDate($0.ticket, $1) }
        unlistedIDs = Set(tickets.map(\.ticket))
        let byEnd = ListCursor(after: now.milliseconds.keyBytes) { [self] in try await listed(in: .ticketsByEnd, $0) }
        unfinished = (unlisted + (try await byEnd.collect())).filter { $0.overAt > now }
    }

    func page(_ request: PageRequest) async throws -> Page<VisibleTicket> {
        let section = request.after?.first == Self.others ? Self.others : Self.admitting
        let start = request.after.flatMap { $0.count > 1 ? Array($0.dropFirst()) : nil }
        let dates = try await dates(in: section, PageRequest(limit: request.limit, after: start))
        let shown = try await context.tickets(dates.items.map { ($0.ticket, $0.event) }, for: nil, snapshot)
        let kept = shown.indices.filter { index in
            let admits = shown[index].ticket.status == .valid && dates.items[index].overAt > now
            // The index keeps the former holder's entries until a transferred ticket is listed again.
            return holders.contains(shown[index].ticket.holder) && admits == (section == Self.admitting)
        }
        return Page(
            items: kept.map { shown[$0] },
            places: kept.map { [section] + dates.places[$0] },
            next: dates.next.map { [section] + $0 } ?? (section == Self.admitting ? [Self.others] : nil)
        )
    }

    private func dates(in section: UInt8, _ request: PageRequest) async throws -> Page<TicketDate> {
        if section == Self.admitting {
            return Page(union: [], and: unfinished.map { ($0.order.flatMap(\.keyBytes), $0) }, request)
        }
        let others = unlisted.map { date in (date.order.flatMap { (~$0).keyBytes }, date) }
        return Page(union: [try await listed(in: .ticketsByStart, request)], and: others, request)
    }

    private func listed(in index: Table, _ request: PageRequest) async throws -> Page<TicketDate> {
        let page = try await snapshot.entries(under: holders.map(index.rows(of:)), request)
            .map { try Stored<TicketDate>($0.entry, at: $0.key).record }
        let kept = zip(page.items, page.places).filter { !unlistedIDs.contains($0.0.ticket) }
        return Page(items: kept.map(\.0), places: kept.map(\.1), next: page.next)
    }
}
