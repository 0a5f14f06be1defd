extension MenuEntry {
    /// The tabs of a guest who has followed a sign-in link.
    static let guest: [MenuEntry] = [
        MenuEntry(trKey("Gifts"), "/me/gifts", in: .guest, rank: 0),
        MenuEntry(trKey("Recurring gifts"), "/me/recurring", in: .guest, rank: 10),
        MenuEntry(trKey("Tickets"), "/me/tickets", in: .guest, rank: 20),
        MenuEntry(trKey("Annual statements"), "/me/statements", in: .guest, rank: 30, covering: ["/me/gift-aid"]),
        MenuEntry(trKey("Your data"), "/guest/data", in: .guest, rank: 40),
    ]
}
