/// A node in one of the site's menu trees. Capabilities add their pages to it as ``MenuEntry`` values.
///
///     account      organization ─┬─ causes ── event ── summary, …     console ─┬─ money
///     guest                      ├─ donors                                     ├─ people
///                                ├─ money, reports, …                          └─ …
///                                └─ team, more
package final class Menu: Sendable {
    /// The menu's name, in English. It is empty if the menu is named after the page's organization or event.
    let text: String
    let parent: Menu?
    /// The position among the parent's entries and menus, ascending.
    let rank: Int

    package init(_ text: String, in parent: Menu? = nil, rank: Int = 0) {
        self.text = text
        self.parent = parent
        self.rank = rank
    }

    /// The menus from the root down to this one.
    var lineage: [Menu] { (parent?.lineage ?? []) + [self] }

    var root: Menu { parent?.root ?? self }

    /// Returns whether this is `other`, or one of its descendants.
    func isWithin(_ other: Menu) -> Bool { self === other || parent?.isWithin(other) == true }

    package static let account = Menu(trKey("Your page"))
    /// Replaces ``account`` for a donor who has followed a link from an email.
    static let guest = Menu(trKey("Your page"))

    package static let organization = Menu("")
    package static let causes = Menu("Causes and events", in: organization, rank: 10)
    package static let event = Menu("", in: causes, rank: 10)
    package static let donors = Menu("Donors", in: organization, rank: 20)
    package static let money = Menu("Money", in: organization, rank: 30)
    package static let team = Menu("Team", in: organization, rank: 40)
    package static let more = Menu("More", in: organization, rank: 50)

    package static let eventSummary = Menu("Summary", in: event, rank: 0)
    package static let eventGifts = Menu("Gifts", in: event, rank: 10)
    package static let eventTickets = Menu("Tickets", in: event, rank: 20)
    package static let eventGuests = Menu("Guests", in: event, rank: 30)
    static let eventEditing = Menu("Edit", in: event, rank: 50)
}

/// A link in a menu or a row of filters. For the partial `menu-link`.
package struct MenuLink: Hashable, Sendable {
    package let address: String
    package let text: String
    package var isCurrent: Bool
    /// The number of unread items.
    var unread: String?

    package init(address: String, text: String, isCurrent: Bool = false, unread: String? = nil) {
        self.address = address
        self.text = text
        self.isCurrent = isCurrent
        self.unread = unread
    }
}
