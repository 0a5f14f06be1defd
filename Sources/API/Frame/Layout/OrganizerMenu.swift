internal import APIPlatform

extension MenuEntry {
    /// The organizer's entries that belong to no single capability.
    static let organizer: [MenuEntry] = [
        MenuEntry("Overview", "/organize/{event}", in: .event, rank: 0),
        MenuEntry(
            "Edit",
            "/organize/{event}/edit",
            in: .event,
            rank: 80,
            covering: ["/organize/{event}/end", "/organize/{event}/move", "/organize/{event}/copy"]
        ),
        MenuEntry("Story", "/organize/{event}/story", in: .event, rank: 90),
        MenuEntry("Share", "/organize/{event}/share", in: .event, rank: 100),
        MenuEntry("Public page", "/events/{event}", in: .event, rank: 110).leavingMenu,
        MenuEntry("API reference", "/docs", in: .more, rank: 90).leavingMenu,
        MenuEntry("All your organizations", "/organize", in: .more, rank: 100, role: .member) { !$0.site.isCharity }
            .leavingMenu,
    ]
}
