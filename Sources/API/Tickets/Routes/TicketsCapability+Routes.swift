package import APIRequestHandling
package import APISiteServices

extension TicketsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        TicketTypeRoutes.self, PromoCodeRoutes.self, ReservationRoutes.self, WaitlistRoutes.self, TicketRoutes.self,
        TicketGuestRoutes.self, GuestChangeRoutes.self,
        AddedGiftRoutes.self, StaffOrderRoutes.self, SaleRoutes.self, SeatingRoutes.self, EventCopyRoutes.self,
    ]
}

extension TicketsCapability: StoredResponseProvider {
    package static let storedResponseRules = [
        // The `Location` of a transfer shows whether a holder or an organizer has made it. Earlier releases stored none,
        // so their responses go to guests, and to users who can read the ticket or its reservation.
        StoredResponseRule(TicketSchemas.ticket.schema) { _ in .ownIfGuest },
        StoredResponseRule(TicketSchemas.ticket.schema) { _ in .usual },
        StoredResponseRule(TicketSchemas.ticket.schema) { _ in .path("/v1/reservations/{reservationId}") },
    ]
}
