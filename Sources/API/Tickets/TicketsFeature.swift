package import APIPageFramework

package enum TicketsFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        BillingPages.self, DoorPages.self, EventCopyPages.self, EventPages.self, EventWaitlistPages.self,
        GuestConfirmationPages.self,
        GuestListPages.self, GuestNamePages.self,
        OfflineSalePages.self, PromoCodePages.self, ReservationPages.self, SalePages.self,
        SeatingListPages.self, SeatingPages.self, StaffOrderPages.self, TableGuestPages.self, TicketPages.self,
        TicketQuestionPages.self, TicketTypePages.self, WaitlistPages.self,
    ]
}
