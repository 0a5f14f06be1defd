import APIRequestHandling
import APISiteServices

/// The menus of a page. Staff get a ``Sidebar``, and donors a row of tabs. A page outside the menus has neither.
struct PageNavigation: Sendable {
    /// For the partial `tabs`.
    struct Tabs: Sendable {
        var sections: [MenuLink] = []
        /// The pages of the current record, such as a meeting.
        var pages: [MenuLink] = []
        var isGuest = false
    }

    private(set) var sidebar: Sidebar?
    private(set) var tabs: Tabs?

    static func make(_ context: MenuContext, _ call: PageCall, hasSite: Bool) async -> PageNavigation {
        let links = context.scope.record?.links ?? []
        let pages = links.allSatisfy(\.isCurrent) ? [] : links
        guard let current = entry(in: context.scope, call) else {
            return PageNavigation(tabs: pages.isEmpty ? nil : Tabs(pages: pages))
        }
        let tree = await MenuTree(around: current, context, hasSite: hasSite)
        let root = current.menu.root
        if root === Menu.organization || root === Menu.console {
            return PageNavigation(sidebar: Sidebar(tree, context.scope))
        }
        let sections = tree.items(in: root).map(\.link)
        return PageNavigation(tabs: Tabs(sections: sections, pages: pages, isGuest: root === Menu.guest))
    }

    private static func entry(in scope: PageScope, _ call: PageCall) -> MenuEntry? {
        var roots: [Menu] = []
        if scope.workspace != nil { roots.append(.organization) }
        if call.visitor.caller?.role == .admin { roots.append(.console) }
        if call.visitor.caller?.session != nil { roots.append(.account) }
        if !call.isSignedIn, call.context.caller?.guest != nil { roots.append(.guest) }
        return roots.compactMap { root in scope.entries.first { $0.menu.root === root } }.first
    }
}

/// The staff's navigation, for the partial `sidebar`. On a phone, it folds into one menu.
///
///     Spring dinner           the current event or record, if there is one
///       Summary
///       Guests                only the current section lists its pages
///         Seating
///     Village Wells           the organization, or the console
///       Overview
///       …
struct Sidebar: Sendable {
    struct Group: Sendable {
        /// The accessible name of the group's `nav` element.
        let label: String
        let name: String
        let items: [MenuItem]
    }

    let groups: [Group]
    /// The first group's name and first page, which a phone shows beside the menu.
    let location: MenuLink
    let isConsole: Bool

    init(_ tree: MenuTree, _ scope: PageScope) {
        let menu = tree.current.menu
        isConsole = menu.root === Menu.console
        var groups: [Group] = []
        if let record = scope.record, !record.links.isEmpty {
            groups.append(Group(label: "Pages", name: record.name, items: record.links.map { MenuItem(link: $0) }))
        } else if menu.isWithin(.event), let event = scope.event {
            groups.append(Group(label: "Event", name: event.details.name, items: tree.items(in: .event)))
        }
        let name = isConsole ? Menu.console.text : scope.workspace?.name ?? ""
        groups.append(Group(label: "Sections", name: name, items: tree.items(in: menu.root)))
        self.groups = groups
        location = MenuLink(address: groups[0].items.first?.link.address ?? "/", text: groups[0].name)
    }
}
