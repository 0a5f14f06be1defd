internal import APIKit
internal import Domain

extension TicketsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        WaitlistPages.self, ReservationPages.self, TicketPages.self, TicketTypePages.self, SalePages.self,
        DoorPages.self, GuestListPages.self, TicketQuestionPages.self, PromoCodePages.self,
    ]
    static let accountLinks: [AccountLink] = [.tickets]
}

extension AccountLink {
    static let tickets = AccountLink(address: "/me/tickets", text: trKey("Tickets"), rank: 10)
}
