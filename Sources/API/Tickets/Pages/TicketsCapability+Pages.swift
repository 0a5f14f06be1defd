internal import APIFrame
internal import APIPlatform

extension TicketsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        .tickets,
        MenuEntry(
            "Tickets",
            "/organize/{event}/tickets",
            in: .event,
            rank: 30,
            covering: ["/organize/{event}/codes", "/organize/{event}/questions"]
        ) { $0.sellsTickets },
        MenuEntry(
            "Sales",
            "/organize/{event}/sales",
            in: .event,
            rank: 40,
            covering: ["/organize/{event}/offline-sales"]
        ) { $0.sellsTickets },
        MenuEntry("Guests", "/organize/{event}/guests", in: .event, rank: 50) { $0.sellsTickets },
        MenuEntry("Seating", "/organize/{event}/seating", in: .event, rank: 52) { $0.sellsTickets },
        MenuEntry("Waitlist", "/organize/{event}/waitlist", in: .event, rank: 55) { $0.sellsTickets },
        MenuEntry("Door", "/events/{event}/door", in: .event, rank: 58) { $0.sellsTickets }.leavingMenu,
    ]
}

extension MenuEntry {
    static let tickets = MenuEntry(trKey("Tickets"), "/me/tickets", in: .account, rank: 10) { context in
        try await context.hasAny { try await context.platform.tickets.holders.list(of: $0, $1) }
    }
}

extension TicketsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        switch subject.type {
        case "reservation": "/reservations/\(subject.id)" + (kind.hasPrefix("commitments-") ? "/commitments" : "")
        case "ticket": MenuEntry.tickets.path
        default: nil
        }
    }
}
