import APIRequestHandling
import APISiteServices

/// A link to a page, or to the first page of a section. For the partial `menu-item`.
struct MenuItem: Sendable {
    let link: MenuLink
    /// Whether this is a section that holds the current page.
    var isOpen = false
    /// The other pages of an open section. The first group lists them for all sections, so that each takes two taps.
    var items: [MenuItem] = []
}

/// The entries of one menu tree that the visitor sees.
struct MenuTree {
    private typealias Shown = (entry: MenuEntry, unread: String?)

    let current: MenuEntry
    private let scope: PageScope
    /// The visible entries, in the order of the menus, depth first.
    private let shown: [Shown]

    init(around current: MenuEntry, _ context: MenuContext, hasSite: Bool) async {
        self.current = current
        scope = context.scope
        let permitted = MenuEntry.all.filter { entry in
            guard entry.menu.root === current.menu.root else { return false }
            guard hasSite || ClusterPaths.contains(entry.path) else { return false }
            return entry.isSame(as: current) || Self.permits(entry, context)
        }
        let found = await Self.shown(among: permitted, around: current, context)
        let position = { (entry: MenuEntry) in entry.menu.lineage.map(\.rank) + [entry.rank] }
        shown = found.sorted { $0.entry.path < $1.entry.path }
            .sorted { position($0.entry).lexicographicallyPrecedes(position($1.entry)) }
    }

    private static func shown(
        among entries: [MenuEntry],
        around current: MenuEntry,
        _ context: MenuContext
    ) async -> [Shown] {
        @Sendable func show(_ entry: MenuEntry) async -> Shown? {
            // If a read fails, the link stays.
            if !entry.isSame(as: current), (try? await entry.isInUse(context)) == false { return nil }
            return (entry, try? await entry.unread?(context))
        }
        var found: [Shown] = []
        if current.menu.root === Menu.organization {
            // These entries depend on the same few keys, which concurrent tasks would each read.
            for entry in entries {
                if let item = await show(entry) { found.append(item) }
            }
            return found
        }
        await withTaskGroup(of: Shown?.self) { group in
            for entry in entries { group.addTask { await show(entry) } }
            for await case let item? in group { found.append(item) }
        }
        return found
    }

    private static func permits(_ entry: MenuEntry, _ context: MenuContext) -> Bool {
        guard entry.menu.root === Menu.organization else { return true }
        if entry.menu.isWithin(.event), context.scope.event == nil { return false }
        return context.scope.workspace?.role.map { $0 >= entry.role } ?? entry.admitsAdmins
    }

    /// Returns a menu's entries and sections. An event's menu is a group of its own, and not a section of its parent.
    func items(in menu: Menu) -> [MenuItem] {
        var items: [MenuItem] = []
        var listed = [Menu.event]
        for (entry, unread) in shown {
            if entry.menu === menu {
                items.append(MenuItem(link: link(to: entry, unread: unread)))
            } else if let child = entry.menu.lineage.first(where: { $0.parent === menu }),
                !listed.contains(where: { $0 === child })
            {
                listed.append(child)
                if let section = section(for: child) { items.append(section) }
            }
        }
        return items
    }

    /// A section links to its first page. That page is not listed again if it has the section's name.
    private func section(for menu: Menu) -> MenuItem? {
        var pages = items(in: menu)
        guard let first = pages.first?.link else { return nil }
        var link = MenuLink(address: first.address, text: tr(key: menu.text))
        if first.text == link.text { link = pages.removeFirst().link }
        let isOpen = current.menu.isWithin(menu)
        let firstGroup = current.menu.isWithin(.event) ? Menu.event : current.menu.root
        return MenuItem(link: link, isOpen: isOpen, items: isOpen || menu.parent === firstGroup ? pages : [])
    }

    private func link(to entry: MenuEntry, unread: String?) -> MenuLink {
        var address = entry.path
        if let open = address.firstIndex(of: "{"), let close = address.firstIndex(of: "}") {
            let isEvent = address[open...close] == "{event}"
            let id = isEvent ? scope.event?.id.description : scope.workspace?.id.description
            address.replaceSubrange(open...close, with: id ?? "")
        }
        let isCurrent = entry.isSame(as: current)
        return MenuLink(address: address, text: tr(key: entry.text), isCurrent: isCurrent, unread: unread)
    }
}
