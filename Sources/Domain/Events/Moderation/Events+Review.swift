package import DomainAccounts
package import DomainCore
import KVStore

extension Events {
    /// An event as admins review it.
    package struct Reviewed: Sendable {
        package let event: Event
        package let listing: Listing
        /// The organization's name or the owner's user name. Nil for an operator account or an erased user.
        package let organizer: String?
    }

    /// Lists events, including hidden ones, newest first. Drafts are listed only on request. Requires an admin.
    ///
    /// - Parameter words: See ``Filter/words``.
    package func review(
        _ page: PageRequest,
        only listing: Listing?,
        words: String? = nil,
        under policy: SecurityPolicy,
        _ actor: Actor
    ) async throws -> Page<Reviewed> {
        try actor.require(.admin)
        var filter = Filter()
        filter.words = words
        switch listing {
        case nil: filter.listings = Set(Listing.allCases).subtracting([.draft])
        case .listed: filter.listings = Filter.listed(under: policy).listings
        case .awaitingApproval where !policy.listsApprovedOnly: return Page(items: [], places: [], next: nil)
        case let listing?: filter.listings = [listing]
        }
        let found = try await list(page, filter)
        let items = try await reviewed(found.items.map(\.record), under: policy)
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Returns one event. Requires an admin.
    package func review(_ id: EventID, under policy: SecurityPolicy, _ actor: Actor) async throws -> Reviewed {
        try actor.require(.admin)
        return try await reviewed([event(id).record], under: policy)[0]
    }

    package func isApproved(_ organization: OrganizationID) async throws -> Bool {
        try await services.database.snapshot().get(OrganizerApproval.key(organization).bytes) != nil
    }

    private func reviewed(_ events: [Event], under policy: SecurityPolicy) async throws -> [Reviewed] {
        let listings = try await listings(of: events, under: policy)
        let names = try await organizerNames(of: events)
        return events.indices.map { Reviewed(event: events[$0], listing: listings[$0], organizer: names[$0]) }
    }

    private func organizerNames(of events: [Event]) async throws -> [String?] {
        if events.isEmpty { return [] }
        let snapshot = try await services.database.snapshot()
        var organizations = try await snapshot.organizations(events.compactMap(\.namedOrganization))[...]
        var owners = try await snapshot.users(events.filter(\.isPersonal).map(\.owner))[...]
        return events.map {
            $0.isPersonal ? owners.removeFirst()?.username.description : organizations.removeFirst()?.name
        }
    }
}
