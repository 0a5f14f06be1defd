/// A node in one of the site's menu trees. Capabilities add their pages to it as ``MenuEntry`` values.
///
///     account      organization ─┬─ causes ── event          console ─┬─ money
///     guest                      ├─ donors                            ├─ people
///                                ├─ money ─── reports, …              └─ …
///                                └─ team, more
final class Menu: Sendable {
    /// In English. Empty if the menu is named after the page's organization or event.
    let text: String
    let parent: Menu?
    /// The position among the parent's entries and menus, ascending.
    let rank: Int

    init(_ text: String, in parent: Menu? = nil, rank: Int = 0) {
        self.text = text
        self.parent = parent
        self.rank = rank
    }

    /// The menus from the root down to this one.
    var lineage: [Menu] { (parent?.lineage ?? []) + [self] }

    var root: Menu { parent?.root ?? self }

    static let account = Menu(trKey("Your page"))
    /// Replaces ``account`` for a donor who has followed a link from an email.
    static let guest = Menu(trKey("Your page"))

    static let organization = Menu("")
    static let causes = Menu("Causes and events", in: organization, rank: 10)
    static let event = Menu("", in: causes, rank: 10)
    static let donors = Menu("Donors", in: organization, rank: 20)
    static let money = Menu("Money", in: organization, rank: 30)
    static let team = Menu("Team", in: organization, rank: 40)
    static let more = Menu("More", in: organization, rank: 50)
}

/// A link in a menu, a trail, or a row of filters. For the partial `menu-link`.
struct MenuLink: Hashable, Sendable {
    let address: String
    let text: String
    var isCurrent = false
    /// The number of unread items.
    var unread: String?
}
