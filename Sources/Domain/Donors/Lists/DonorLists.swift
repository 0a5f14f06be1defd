internal import DomainAccounts
internal import DomainCalendar
package import DomainCore
package import DomainEvents
internal import KVStore

/// An organization's gifts and donors across all its causes, for its managers and owners.
package struct DonorLists: Sendable {
    /// Reads the next rows of an export, and returns the cursor after them or nil at the end.
    package typealias Export<Row> = @Sendable (_ after: [UInt8]?) async throws -> Page<Row>

    /// A search examines this many thousand rows for one page, and then returns a cursor.
    private static let maxScans = 20

    let context: DonorContext

    /// What the organization's pages show around their lists.
    package struct Overview: Sendable {
        package let name: String
        /// Newest first.
        package let events: [Event]
        package let today: CalendarDate
    }

    package func overview(of organization: OrganizationID, for user: UserID) async throws -> Overview {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let zone = try await snapshot.identity(of: organization)?.profile.timeZone
        return Overview(
            name: try await snapshot.senderName(of: organization),
            events: try await snapshot.events(of: organization).map(\.record).reversed(),
            today: NamedTimeZone(storedOrUTC: zone).date(at: snapshot.timestamp.instant)
        )
    }

    /// Returns a page of gifts, latest first. With a filter, it may be short or empty and still have a next page.
    package func gifts(
        of organization: OrganizationID,
        _ filter: ReceivedGiftFilter,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<ReceivedGift> {
        let scope = try await scope(organization, filter.event, user)
        return try await Self.gifts(in: scope, filter, page)
    }

    package func donors(
        of organization: OrganizationID,
        matching search: TextSearch,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<DonorSummary> {
        try await Self.donors(in: scope(organization, nil, user), search, page)
    }

    /// - Parameter id: The id of a user or a contact.
    package func donor(_ id: UInt64, of organization: OrganizationID, for user: UserID) async throws -> DonorSummary {
        let scope = try await scope(organization, nil, user)
        guard var found = try await scope.donor(id) else { throw DomainError.notFound }
        found.donor.withdrawConsent(ifAmong: try await scope.unsubscribed(among: [found.donor]))
        return found
    }

    // MARK: Exports

    /// Logs an export, and returns a reader whose pages are all from one snapshot.
    package func exportGifts(
        of organization: OrganizationID,
        _ filter: ReceivedGiftFilter,
        for user: UserID
    ) async throws -> Export<ReceivedGift> {
        let scope = try await scope(organization, filter.event, user)
        try await context.services.recordActivity(.giftsExported, by: user, for: organization, event: filter.event)
        return { try await Self.gifts(in: scope, filter, PageRequest(limit: 500, after: $0)) }
    }

    package func exportDonors(
        of organization: OrganizationID,
        matching search: TextSearch,
        for user: UserID
    ) async throws -> Export<DonorSummary> {
        let scope = try await scope(organization, nil, user)
        try await context.services.recordActivity(.donorsExported, by: user, for: organization)
        return { try await Self.donors(in: scope, search, PageRequest(limit: 500, after: $0)) }
    }

    // MARK: Paging

    private func scope(_ organization: OrganizationID, _ event: EventID?, _ user: UserID) async throws -> DonorScope {
        try await DonorScope(organization, event: event, context.snapshot(for: user, of: organization), context)
    }

    private static func gifts(
        in scope: DonorScope,
        _ filter: ReceivedGiftFilter,
        _ page: PageRequest
    ) async throws -> Page<ReceivedGift> {
        let found = try await fill(page, where: filter.matches) { try await scope.gifts(filter, $0) }
        let unsubscribed = try await scope.unsubscribed(among: found.items.compactMap(\.donor))
        var items = found.items
        for index in items.indices { items[index].donor?.withdrawConsent(ifAmong: unsubscribed) }
        return Page(items: items, places: found.places, next: found.next)
    }

    private static func donors(
        in scope: DonorScope,
        _ search: TextSearch,
        _ page: PageRequest
    ) async throws -> Page<DonorSummary> {
        let found = try await fill(page, where: { _ in true }, { try await scope.donors(matching: search, $0) })
        let unsubscribed = try await scope.unsubscribed(among: found.items.map(\.donor))
        var items = found.items
        for index in items.indices { items[index].donor.withdrawConsent(ifAmong: unsubscribed) }
        return Page(items: items, places: found.places, next: found.next)
    }

    private static func fill<Item>(
        _ page: PageRequest,
        where isIncluded: (Item) -> Bool,
        _ read: (PageRequest) async throws -> Page<Item>
    ) async throws -> Page<Item> {
        var (items, places): ([Item], [[UInt8]]) = ([], [])
        var (after, size) = (page.after, page.limit)
        for _ in 0..<maxScans + 4 {
            let part = try await read(PageRequest(limit: size, after: after))
            for (item, place) in zip(part.items, part.places) where isIncluded(item) {
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                items.append(item)
                places.append(place)
            }
            after = part.next
            if after == nil || items.count == page.limit { break }
            size = min(max(4 * size, 100), PageRequest.limits.upperBound)
        }
        return Page(items: items, places: places, next: after)
    }
}
