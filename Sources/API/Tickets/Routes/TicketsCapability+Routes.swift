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
        // The response to a holder's transfer shows their former ticket, without the new code.
        StoredResponseRule(
            TicketSchemas.ticket.schema,
            revise: { stored, _, _ in stored.location == nil ? stored : nil },
            resource: { _ in .own }
        ),
        // The response to an organizer has the ticket's `Location`.
        StoredResponseRule(TicketSchemas.ticket.schema) { _ in .usual },
    ]
}
