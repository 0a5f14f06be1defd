package import DomainAccounts
package import DomainCore

/// Declares what stops when a user is blocked or removed from the team, or an admin hides the event. This file only
/// lists the grants: the sales and the jobs make the checks. The unconditional jobs run in any case. Holds and waitlist
/// entries that have begun can still finish. `order-payment-links` is an organizer's email with a payment link that has
/// not been sent yet.
extension TicketsCapability: RightsProvider {
    package static let grants = [
        Grant("ticket-sales", endsWith: [.hiding]),
        Grant("ticket-announcements", endsWith: [.hiding], jobs: [EventMoved.kind]),
        Grant("order-payment-links", endsWith: [.block, .removal, .hiding], jobs: [OrderMail.kind]),
    ]

    package static let unconditionalJobs: [JobKind] = [
        AddedGiftStep.kind, PurchaseCardDeletion.kind, ListPendingTickets.kind, RelistTickets.kind, TicketNews.kind,
        PlacesReturned.kind, HoldExpiry.kind, FreePlacesHeld.kind, ReservationCancelled.kind,
        ReservationCancelled.fanOut, TicketsRefunded.kind, TicketTransferred.kind, PlacesOffered.kind,
        TicketCheckedIn.kind, TicketsBought.kind, SaleChanged.kind, OrderOverdue.kind,
    ]
}
