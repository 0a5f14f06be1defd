import DomainCore
import KVStore

/// Finds the tickets of an event that may match a search. The results have the same order and cursors as the list of
/// all the event's tickets.
struct TicketSearch {
    private let snapshot: Snapshot
    private let event: EventID
    private let words: WordSearch
    /// The key prefixes of the ticket types whose tickets are candidates regardless of the names on them.
    private let typeLists: [DomainKey]
    private let pending: [TicketID]

    /// Returns nil if the index does not narrow the search.
    init?(
        _ search: TextSearch,
        at event: EventID,
        types: [TicketType],
        fields: [TicketListing.Field],
        in snapshot: Snapshot
    ) async throws {
        let matchingTypes = search.words.map { word in
            types.filter { TextSearch(word).matches($0.details.name) }.map(\.id)
        }
        // Choose the search words that match the fewest ticket type names, which is usually none. A ticket of any other
        // type can only match if these words are in its own index entries.
        let fewest = matchingTypes.min { $0.count < $1.count } ?? []
        let required = TextSearch(
            zip(search.words, matchingTypes).filter { $1 == fewest }.map(\.0).joined(separator: " ")
        )
        guard let words = try await WordSearch(required, scopes: fields.map { $0.scope(of: event) }, in: snapshot)
        else { return nil }
        self.snapshot = snapshot
        self.event = event
        self.words = words
        typeLists = fewest.map { TicketListing.tickets(of: $0, at: event) }
        pending = try await snapshot.pendingTickets(of: event)
    }

    func candidates(_ request: PageRequest) async throws -> Page<Stored<Ticket>> {
        var pages = [try await words.candidates(request).map { TicketID($0) }]
        if !typeLists.isEmpty {
            let entries = try await snapshot.entries(under: typeLists, request)
            pages.append(try entries.map { TicketID(try ScannedEntry($0).number(at: 16)) })
        }
        let ids = Page(union: pages, and: pending.map { ($0.rawValue.keyBytes, $0) }, request)
        let keys = ids.items.map { TicketKeys.ticket($0, of: event) }
        return Page(items: try await snapshot.records(at: keys), places: ids.places, next: ids.next)
    }
}
