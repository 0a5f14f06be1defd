import DomainCore

/// The table of listings and its indexes. `byWord` and `byType` serve the search of an event's guest list. `byStart`
/// and `byEnd` order a user's tickets by the dates of their events.
extension TicketListing: TableRecord {
    static let table = RecordTable<TicketListing>(
        TableDeclaration(
            .ticketListings,
            "ticket-listings",
            key: "event │ ticket",
            value: .record(TicketListing.self),
            personalData: .erased("rebuilt without the user's name and address"),
            references: { try TicketKeys.ticket(TicketID($0.number(at: 8)), of: EventID($0.number(at: 0))) }
        ),
        indexes: indexes
    ) { key($0.date) }

    static let indexes = [byWord, byType, byStart, byEnd]

    static let byWord = TableIndex<TicketListing>(
        .ticketWords,
        "ticket-words",
        key: "event │ names or address │ term │ whether it is cut │ ticket",
        entries: { $0.wordEntries },
        record: { entry in
            var reader = entry.key
            let event = EventID(try reader.number())
            _ = try reader.byte()
            return key(TicketID(try reader.wordPosition()), of: event)
        }
    )

    /// The index by ticket type. It uses the type's id and not its name, so that renaming a type changes no entry.
    static let byType = TableIndex<TicketListing>(
        .ticketsByType,
        "tickets-by-type",
        key: "event │ type │ ticket",
        entries: { [IndexEntry(tickets(of: $0.type, at: $0.date.event).appending($0.date.ticket))] },
        record: { try key(TicketID($0.number(at: 16)), of: EventID($0.number(at: 0))) }
    )

    static let byStart = TableIndex<TicketListing>(
        .ticketsByStart,
        "tickets-by-start",
        key: "user │ latest start, event and ticket first",
        value: .record(TicketDate.self),
        entries: { listing in
            let list = Table.ticketsByStart.rows(of: listing.holder)
            return [IndexEntry(listing.date.order.reduce(list) { $0.appendingNewestFirst($1) }, listing.date)]
        },
        record: { key(try $0.record()) }
    )

    static let byEnd = TableIndex<TicketListing>(
        .ticketsByEnd,
        "tickets-by-end",
        key: "user │ end │ ticket",
        value: .record(TicketDate.self),
        entries: { listing in
            let list = Table.ticketsByEnd.rows(of: listing.holder)
            let date = listing.date
            return [IndexEntry(list.appending(date.overAt.milliseconds).appending(date.ticket), date)]
        },
        record: { key(try $0.record()) }
    )

    static func key(_ ticket: TicketID, of event: EventID) -> DomainKey {
        Table.ticketListings.rows(ownedBy: event).appending(ticket)
    }

    private static func key(_ date: TicketDate) -> DomainKey { key(date.ticket, of: date.event) }

    static func tickets(of type: TicketTypeID, at event: EventID) -> DomainKey {
        Table.ticketsByType.rows(ownedBy: event).appending(type)
    }

    // MARK: Words

    enum Field: UInt8 {
        case names = 1
        /// The words of the email address. This field is always searched together with the names, so it omits the words
        /// that the names contain.
        case address = 2

        func scope(of event: EventID) -> DomainKey { Table.ticketWords.rows(ownedBy: event).appending(byte: rawValue) }
    }

    private static let maxEntriesPerField = 120

    private var wordEntries: [IndexEntry] {
        let words = [names.attendee, names.buyer, names.company].flatMap { $0?.searchWords ?? [] }
        let ofNames = SearchTerms(names: Self.addingShortestSuffixes(to: words))
        return [(Field.names, ofNames), (.address, addressTerms(omitting: ofNames))].flatMap { field, terms in
            terms.entries(
                in: field.scope(of: date.event),
                position: date.ticket.rawValue,
                limit: Self.maxEntriesPerField
            )
        }
    }

    private func addressTerms(omitting ofNames: SearchTerms) -> SearchTerms {
        func words(of text: String?) -> [String] { (text?.searchWords ?? []).filter { !ofNames.matches($0) } }
        guard hasWholeDomainWords else {
            return SearchTerms(names: Self.addingShortestSuffixes(to: words(of: names.address)))
        }
        let address = SearchableAddress(names.address)
        return SearchTerms(
            names: Self.addingShortestSuffixes(to: words(of: address.mailbox)),
            texts: words(of: address.domain)
        )
    }

    /// Adds the suffixes that ``SearchTerms`` omits, so that a search for any part of a word finds the word.
    private static func addingShortestSuffixes(to words: [String]) -> [String] {
        words.flatMap { word in [word] + [1, 2].map { String(word.unicodeScalars.suffix($0)) } }
    }
}
