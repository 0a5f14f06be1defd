import APIPageFramework
import APISiteServices

extension TicketsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        .tickets,
        MenuEntry(
            "Tickets",
            "/organize/{event}/tickets",
            in: .eventTickets,
            rank: 0,
            covering: ["/organize/{event}/codes", "/organize/{event}/questions"]
        ) { $0.maySellTickets },
        MenuEntry(
            "Sales",
            "/organize/{event}/sales",
            in: .eventTickets,
            rank: 10,
            covering: ["/organize/{event}/offline-sales"]
        ) { $0.hasTicketTypes },
        MenuEntry("Guests", "/organize/{event}/guests", in: .eventGuests, rank: 0) { $0.hasTicketTypes },
        MenuEntry("Seating", "/organize/{event}/seating", in: .eventGuests, rank: 10) { $0.hasTicketTypes },
        MenuEntry("Waitlist", "/organize/{event}/waitlist", in: .eventTickets, rank: 20) { $0.hasTicketTypes },
        MenuEntry("Door", "/events/{event}/door", in: .eventGuests, rank: 20) { $0.hasTicketTypes }.leavingMenu,
    ]
}

extension MenuEntry {
    static let tickets = MenuEntry(trKey("Tickets"), "/me/tickets", in: .account, rank: 10) { context in
        try await context.hasAny { try await context.platform.tickets.holders.list(of: $0, $1) }
    }
}

extension TicketsCapability: NoticeLinkProvider {
    /// The notifications to an event's guests whose subject is the event itself.
    private static let kindsAboutEvents = [
        "event-moved", "cancelled-before-purchase", "waitlist-closed", "ticket-passed-on", "guest-replaced",
    ]

    static func link(to subject: NoticeSubject, kind: String) -> String? {
        switch subject.type {
        case "reservation": "/reservations/\(subject.id)" + (kind.hasPrefix("commitments-") ? "/commitments" : "")
        case "ticket": MenuEntry.tickets.path
        case "event" where kindsAboutEvents.contains(kind): MenuEntry.tickets.path
        default: nil
        }
    }
}
