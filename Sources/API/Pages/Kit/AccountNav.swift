/// An entry in the navigation of a user's own pages.
struct AccountLink: Hashable, Sendable {
    let address: String
    /// In English, marked with ``trKey(_:)``.
    let text: String
    /// Entries are shown in ascending order of rank.
    let rank: Int
}

/// The current account page, for the template `me-nav`.
struct AccountNav: Sendable {
    struct Item: Sendable {
        let address: String
        let text: String
        let isCurrent: Bool
        var isInbox = false
    }

    private static let links = Pages.providers.flatMap { $0.accountLinks }.sorted { $0.rank < $1.rank }

    let items: [Item]

    init(current: AccountLink) {
        items = Self.links.map {
            Item(address: $0.address, text: tr(key: $0.text), isCurrent: $0 == current, isInbox: $0 == .inbox)
        }
    }
}
