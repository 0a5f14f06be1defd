package import APISiteServices
import KVStore
import Synchronization

/// The site, organization, event or record that the current page is about. The scope selects the page's menus, brand
/// and time zone.
///
/// The dispatcher fills it from the path. A handler adds what it only learns from a record, such as a report's
/// organization.
package struct PageScope: Sendable {
    /// An organization in whose area the visitor works.
    package struct Workspace: Sendable {
        let id: OrganizationID
        /// Nil for a personal organization.
        package let identity: OrganizationIdentity?
        /// Nil for an admin who is not a member.
        package let role: OrganizationRole?

        var name: String { identity?.name ?? "Your personal events" }
    }

    /// A record with several pages, such as a meeting.
    package struct Record: Sendable {
        package let name: String
        package let links: [MenuLink]

        package init(name: String, links: [MenuLink]) {
            self.name = name
            self.links = links
        }
    }

    package var site: SiteIdentity
    /// The entries that the route belongs to.
    var entries: [MenuEntry]
    package var workspace: Workspace?
    var event: Event?
    var hasTicketTypes = false
    package var record: Record?
    /// The charity that a donor's page is about.
    package var host: OrganizerByline?

    package init(site: SiteIdentity = .unnamed, entries: [MenuEntry] = [], host: OrganizerByline? = nil) {
        self.site = site
        self.entries = entries
        self.host = host
    }

    /// The zone of the page's organization, or else that of the site's charity or operator. Nil means UTC.
    package var timeZone: String? {
        workspace?.identity?.profile.timeZone ?? host?.timeZone ?? site.owner?.profile.timeZone
    }

    // MARK: The current request

    private final class Storage: Sendable {
        let scope: Mutex<PageScope>

        init(_ scope: PageScope) { self.scope = Mutex(scope) }
    }

    @TaskLocal private static var storage: Storage?

    /// Empty outside a handler and its feed.
    package static var current: PageScope { storage?.scope.withLock { $0 } ?? PageScope() }

    package static func update(_ change: @Sendable (inout PageScope) -> Void) {
        storage?.scope.withLock { change(&$0) }
    }

    /// Runs `body` with this scope as ``current``.
    package func bind<Result>(_ body: () async throws -> Result) async rethrows -> Result {
        try await Self.$storage.withValue(Storage(self)) { try await body() }
    }

    /// Like ``bind(_:)``, for synchronous code.
    package func rendering<Result>(_ body: () -> Result) -> Result {
        Self.$storage.withValue(Storage(self), operation: body)
    }

    /// Puts the page into an organization's area, if the visitor is a member or an admin.
    package static func enter(_ id: OrganizationID, _ call: PageCall, _ platform: Platform) async throws {
        guard call.isSignedIn, let actor = try? call.actor(), current.workspace?.id != id else { return }
        let snapshot = try await platform.services.database.snapshot().remembering()
        // One round trip serves the role, the identity and the menu.
        snapshot.expectIdentityAndCountry(of: id)
        snapshot.expect([UserBlock.key(actor.user)])
        let role = try await snapshot.effectiveRole(of: actor.user, in: id)
        let workspace = Workspace(id: id, identity: try await snapshot.identity(of: id), role: role)
        if role != nil || actor.roles.contains(.admin) && workspace.identity != nil {
            update { $0.workspace = workspace }
        }
    }

    /// Enters the organization or event that the path of an organizer's page names. The handler reports a wrong id.
    static func enterPath(of call: PageCall, _ platform: Platform) async throws {
        guard call.isSignedIn, current.entries.contains(where: { $0.menu.root === Menu.organization }) else { return }
        if let id = OrganizationID(call.part("organization")) { return try await enter(id, call, platform) }
        guard let id = EventID(call.part("event")) else { return }
        let snapshot = try await platform.services.database.snapshot().remembering()
        snapshot.expectTicketSales(of: id)
        guard let event = try await platform.causes.event(id, in: snapshot) else { return }
        let hasTicketTypes = try await snapshot.hasTicketTypes(of: id)
        try await enter(event.organization ?? .personal(event.owner), call, platform)
        guard current.workspace != nil else { return }
        update {
            $0.event = event
            $0.hasTicketTypes = hasTicketTypes
        }
    }

    /// Gives a donor's page the brand of the charity that runs all of these events, if there is one.
    package static func host(_ events: [Event], _ platform: Platform) async throws {
        guard let first = events.first, events.allSatisfy({ $0.organization == first.organization }) else { return }
        let host = try await OrganizerByline(first, platform)
        update { $0.host = host }
    }
}

extension Event {
    /// The zone of the times on its pages. If the event has no zone, an undated cause uses that of its organization,
    /// and an event with a date uses UTC (nil).
    package var pageTimeZone: String? { details.timeZone ?? (details.starts == nil ? PageScope.current.timeZone : nil) }
}
