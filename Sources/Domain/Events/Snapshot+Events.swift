package import DomainCore
package import KVStore

extension Snapshot {
    /// Returns all events of an organization, hidden ones included, oldest first.
    package func events(of organization: OrganizationID) async throws(TransactionError) -> [Stored<Event>] {
        try await ListCursor { page throws(TransactionError) in try await events(of: [organization], page) }.collect()
            .reversed()
    }

    /// Returns the ids of all events of an organization, oldest first.
    package func eventIDs(of organization: OrganizationID) async throws(TransactionError) -> [EventID] {
        try await allRecords(EventListing.self, under: EventKeys.events(of: organization)).reversed()
            .map(\.record.id)
    }

    /// Returns one page of the events of some organizations, newest first.
    package func events(
        of organizations: Set<OrganizationID>,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Stored<Event>> {
        if organizations.isEmpty { return Page(items: [], places: [], next: nil) }
        return try await events(listedIn: entries(under: organizations.sorted().map(EventKeys.events), page))
    }

    /// Returns one page of all events, newest first.
    package func allEvents(_ page: PageRequest) async throws(TransactionError) -> Page<Stored<Event>> {
        try await events(listedIn: entries(under: EventKeys.list, page))
    }

    func events(listedIn listed: Page<EntryPage.Entry>) async throws(TransactionError) -> Page<Stored<Event>> {
        let ids = try listed.items.map { item throws(TransactionError) in
            try Stored<EventListing>(item.entry, at: item.key).record.id
        }
        return try await events(Page(items: ids, places: listed.places, next: listed.next))
    }

    /// Reads the events of a page. Reads in chunks up to the page's byte budget, because the lists are public and any
    /// user can create events of the maximum size.
    func events(_ listed: Page<EventID>) async throws(TransactionError) -> Page<Stored<Event>> {
        var events: [Stored<Event>] = []
        var bytes = 0
        while events.count < listed.items.count, bytes < PageRequest.usualBytes {
            let keys = listed.items.dropFirst(events.count).prefix(PageRequest.usualLimit).map(EventKeys.event)
            for (key, entry) in zip(keys, try await get(keys.map(\.bytes))) {
                guard let entry else { throw .unreadable("an event is listed that does not exist") }
                if case .bytes(let record) = entry.content { bytes += record.count }
                events.append(try Stored(entry, at: key.bytes))
            }
        }
        let places = Array(listed.places.prefix(events.count))
        let next = events.count < listed.items.count ? places.last : listed.next
        return Page(items: events, places: places, next: next)
    }
}

extension Transaction {
    /// Returns the newest events. The transaction conflicts with the creation of another.
    package func newestEvents(limit: Int) async throws(TransactionError) -> [Event] {
        var events: [Event] = []
        for listed in try await records(EventListing.self, under: EventKeys.list, PageRequest(limit: limit)).items {
            if let event = try await event(listed.record.id) { events.append(event) }
        }
        return events
    }
}
