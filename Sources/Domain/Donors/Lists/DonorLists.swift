import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainEvents
import KVStore

/// An organization's gifts and donors across all its causes, for its managers and owners.
package struct DonorLists: Sendable {
    /// Reads the next rows of an export, and returns the cursor after them or nil at the end.
    package typealias Export<Row> = @Sendable (_ after: [UInt8]?) async throws -> Page<Row>

    /// A search examines this many batches of a thousand rows for one page, and then returns a cursor.
    private static let maxScans = 20

    let context: DonorContext
    let receipts: (any GiftReceiptProvider.Type)?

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

    package func donors(
        of organization: OrganizationID,
        matching search: TextSearch,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<DonorSummary> {
        try await Self.donors(in: scope(organization, user), search, page)
    }

    /// - Parameter id: The ``DonorID`` of any of the donor's records.
    package func donor(_ id: UInt64, of organization: OrganizationID, for user: UserID) async throws -> DonorSummary {
        let scope = try await scope(organization, user)
        guard var found = try await scope.donor(id) else { throw DomainError.notFound }
        found.donor.withdrawConsent(ifAmong: try await scope.unsubscribed(among: [found.donor]))
        return found
    }

    // MARK: Exports

    /// Logs an export, and returns a reader whose pages are all from one snapshot.
    package func exportDonors(
        of organization: OrganizationID,
        matching search: TextSearch,
        for user: UserID
    ) async throws -> Export<DonorSummary> {
        let scope = try await scope(organization, user)
        try await context.services.recordSensitive(.donorsExported, by: user, for: organization)
        return { try await Self.donors(in: scope, search, PageRequest(limit: 500, after: $0)) }
    }

    // MARK: Paging

    private func scope(_ organization: OrganizationID, _ user: UserID) async throws -> DonorScope {
        try await DonorScope(organization, event: nil, context.snapshot(for: user, of: organization), context)
    }

    private static func donors(
        in scope: DonorScope,
        _ search: TextSearch,
        _ page: PageRequest
    ) async throws -> Page<DonorSummary> {
        let found = try await fill(page) { try await scope.donors(matching: search, $0, wanted: $1) }
        let unsubscribed = try await scope.unsubscribed(among: found.items.map(\.donor))
        var items = found.items
        for index in items.indices { items[index].donor.withdrawConsent(ifAmong: unsubscribed) }
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Reads growing batches until the page is full or the limit of scans is reached, so a page may be short.
    private static func fill<Item>(
        _ page: PageRequest,
        _ read: (PageRequest, _ wanted: Int) async throws -> Page<Item>
    ) async throws -> Page<Item> {
        var items: [Item] = []
        var places: [[UInt8]] = []
        var after = page.after
        var size = page.limit
        for _ in 0..<maxScans + 4 {
            let part = try await read(PageRequest(limit: size, after: after), page.limit - items.count)
            for (item, place) in zip(part.items, part.places) {
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                items.append(item)
                places.append(place)
            }
            after = part.next
            if after == nil || after == DonorScope.afterNamesakes || items.count == page.limit { break }
            size = min(max(4 * size, 100), PageRequest.limits.upperBound)
        }
        return Page(items: items, places: places, next: after)
    }
}
