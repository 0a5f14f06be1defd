import APIRequestHandling
package import APISiteServices
import KVStore

/// The links in a page's header that depend on stored data.
struct PageHeader: Sendable {
    /// Whether visitors can order helpers. See ``HelperProvider``.
    var offersHelpers = false
    /// Leads to the visitor's organization, to the list of their organizations and events, or to a guest's gifts.
    var workspace: MenuLink?
    /// Whether the visitor may start a cause. On a charity's site, only the charity's managers may.
    var mayStartCauses = false
}

/// A capability through which visitors order helpers.
package protocol HelperProvider: Capability {
    /// Returns whether any helper can be ordered, so that the header links to them.
    static func offersHelpers(_ platform: Platform) async throws -> Bool
}

/// Reads the ``PageHeader``. A failed read only omits a link, so that a page that needs no store works without it.
final class PageHeaders: Sendable {
    private struct Teams: Sendable {
        var joined: [PageScope.Workspace] = []
        /// Whether the user has personal events, or was added to a team and has not accepted yet.
        var hasOthers = false
    }

    private static let helperProvider = Assembly.parts(as: (any HelperProvider.Type).self).first

    private let helpers: FallbackCache<Int, Bool>
    private let teams: FallbackCache<UserID, Teams>

    init(_ platform: Platform) {
        helpers = FallbackCache(platform.services, freshFor: .seconds(1)) { _ in
            try await Self.helperProvider?.offersHelpers(platform) ?? false
        }
        teams = FallbackCache(platform.services) { try await Self.teams(of: $0, platform) }
    }

    /// - Parameter isAvailable: Returns false during an outage, when a read would only delay the page. The last values are
    ///   used then. It is costly, and not called if nothing has to be read.
    func header(for caller: Caller?, on site: SiteIdentity, isAvailable: () async -> Bool) async -> PageHeader {
        let needsRead = caller?.user != nil ? true : await !helpers.isFresh(0)
        let mayRead = needsRead ? await isAvailable() : false
        async let offersHelpers = mayRead ? try? helpers.value(of: 0).value : helpers.lastValue(of: 0)
        var found = Teams()
        if let user = caller?.user {
            let known = await mayRead ? try? teams.ownValue(of: user).value : teams.lastValue(of: user)
            found = known ?? Teams()
        }
        let charity = found.joined.first { $0.id == site.charity }
        var header = PageHeader(
            offersHelpers: await offersHelpers ?? false,
            mayStartCauses: !site.isCharity || charity?.role ?? .member >= .manager
        )
        if let only = charity ?? (found.joined.count == 1 ? found.joined.first : nil) {
            let address = only.role == .member ? "/organizations/\(only.id)" : "/dashboards/\(only.id)"
            // The site's own name is in the header already.
            header.workspace = MenuLink(address: address, text: only.id == site.owner?.id ? tr("Manage") : only.name)
        } else if found.hasOthers || !found.joined.isEmpty {
            header.workspace = MenuLink(address: "/organize", text: tr("Manage"))
        }
        return header
    }

    private static func teams(of user: UserID, _ platform: Platform) async throws -> Teams {
        let snapshot = try await platform.services.database.snapshot()
        let roles = try await snapshot.effectiveRoles(of: user)
        if roles.isEmpty {
            var filter = Events.Filter()
            filter.organizations = [.personal(user)]
            filter.listings = Set(Listing.allCases)
            let events = try await platform.events.list(PageRequest(limit: 1), filter, in: snapshot)
            return Teams(hasOthers: !events.items.isEmpty)
        }
        // Otherwise a stranger could write into a user's header, by adding them to a team.
        let accepted = roles.filter(\.isAccepted)
        let identities = try await snapshot.identities(of: accepted.map(\.organization))
        return Teams(
            joined: accepted.map { .init(id: $0.organization, identity: identities[$0.organization], role: $0.role) },
            hasOthers: accepted.count < roles.count
        )
    }
}
