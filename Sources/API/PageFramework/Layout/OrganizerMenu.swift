import APISiteServices

extension MenuEntry {
    /// The organizer's entries that belong to no single capability.
    static let organizer: [MenuEntry] = [
        MenuEntry("Summary", "/organize/{event}", in: .eventSummary, rank: 0),
        MenuEntry(
            "Edit",
            "/organize/{event}/edit",
            in: .eventEditing,
            rank: 0,
            covering: ["/organize/{event}/end", "/organize/{event}/move", "/organize/{event}/copy"]
        ),
        MenuEntry("Story", "/organize/{event}/story", in: .eventEditing, rank: 10),
        MenuEntry("Share", "/organize/{event}/share", in: .eventSummary, rank: 20),
        MenuEntry("Public page", "/events/{event}", in: .eventSummary, rank: 30).leavingMenu,
        MenuEntry("API reference", "/docs", in: .more, rank: 90).leavingMenu,
        MenuEntry("All your organizations", "/organize", in: .more, rank: 100, role: .member) { !$0.site.isCharity }
            .leavingMenu,
    ]
}
