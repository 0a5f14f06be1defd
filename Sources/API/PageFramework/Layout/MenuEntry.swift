import APIRequestHandling
package import APISiteServices

/// A page's entry in a ``Menu``. It also gives the frame to the routes below its path.
///
/// A menu only hides links. Each page checks access itself.
package struct MenuEntry: Sendable {
    /// The link's text, in English. It is marked with ``trKey(_:)`` if donors see it.
    let text: String
    /// A route's pattern, whose only parameter is `{organization}` or `{event}`. It may have a query.
    package let path: String
    let menu: Menu
    let rank: Int
    /// The lowest role that sees the entry in an organization's menus.
    let role: OrganizationRole
    let isInUse: @Sendable (MenuContext) async throws -> Bool
    private(set) var admitsAdmins = false
    private(set) var unread: (@Sendable (MenuContext) async throws -> String?)?
    private var patterns: [String]

    /// - Parameters:
    ///   - others: The patterns of further routes that belong to this entry.
    ///   - isInUse: False hides the entry, except on its own pages.
    package init(
        _ text: String,
        _ path: String,
        in menu: Menu,
        rank: Int,
        role: OrganizationRole = .manager,
        covering others: [String] = [],
        isInUse: @escaping @Sendable (MenuContext) async throws -> Bool = { _ in true }
    ) {
        self.text = text
        self.path = path
        self.menu = menu
        self.rank = rank
        self.role = role
        self.isInUse = isInUse
        patterns = [String(path.prefix { $0 != "?" })] + others
    }

    /// The same entry, for a page that is shown without the menu.
    package var leavingMenu: MenuEntry {
        var entry = self
        entry.patterns = []
        return entry
    }

    /// The same entry, also shown to admins who are not members.
    package var admittingAdmins: MenuEntry {
        var entry = self
        entry.admitsAdmins = true
        return entry
    }

    /// Returns the entry with a badge for unread items. The closure returns the badge's text, or nil for no badge.
    package func counting(unread: @escaping @Sendable (MenuContext) async throws -> String?) -> MenuEntry {
        var entry = self
        entry.unread = unread
        return entry
    }

    func isSame(as other: MenuEntry) -> Bool { menu === other.menu && path == other.path }

    static let all: [MenuEntry] =
        Assembly.parts(as: (any PageProvider.Type).self).flatMap { $0.menuEntries } + organizer + guest + console

    /// Returns the entries that a route belongs to: in each tree, the one with the longest matching pattern.
    static func covering(_ route: String) -> [MenuEntry] {
        var best: [MenuEntry] = []
        let matches = all.compactMap { entry in entry.match(route).map { (entry: entry, length: $0) } }
        for match in matches.sorted(by: { $0.length > $1.length })
        where !best.contains(where: { $0.menu.root === match.entry.menu.root }) {
            best.append(match.entry)
        }
        return best
    }

    /// Returns the length of the longest pattern that matches a route. The routes below a donor's lists, such as
    /// receipts, have no menu unless a pattern ends in a slash.
    private func match(_ route: String) -> Int? {
        patterns.filter { pattern in
            guard route.hasPrefix(pattern) else { return false }
            let isExact = menu.root === Menu.account || menu.root === Menu.guest
            return route == pattern || pattern.hasSuffix("/") || !isExact && route.hasPrefix(pattern + "/")
        }
        .map(\.utf8.count).max()
    }
}

/// What decides whether a ``MenuEntry`` is shown.
package struct MenuContext: Sendable {
    package let platform: Platform
    /// Nil for an operator account that has no user id.
    package let actor: Actor?
    let site: SiteIdentity
    package let scope: PageScope

    /// False for a cause that has neither a date nor ticket types.
    package var maySellTickets: Bool { hasTicketTypes || scope.event?.details.starts != nil }

    package var hasTicketTypes: Bool { scope.hasTicketTypes }

    /// Returns whether one of the visitor's lists may have an item.
    package func hasAny<Item>(_ list: (UserID, PageRequest) async throws -> Page<Item>) async throws -> Bool {
        guard let actor else { return false }
        let page = try await list(actor.user, PageRequest(limit: 1))
        return !page.items.isEmpty || page.next != nil
    }
}
