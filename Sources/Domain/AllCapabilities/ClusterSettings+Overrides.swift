import DomainCharities
package import DomainConfiguration
package import DomainCore
import DomainDonations
package import DomainNotifications
package import DomainPayments
package import DomainTickets

/// Connects the settings that services are created with to the values that administrators set at run time.
extension ClusterSettings {
    package func overriding(_ policy: SecurityPolicy) -> SecurityPolicy {
        var policy = policy
        policy.$declinesPerUser.follow { self[ifSet: .declinesPerUser].map(Optional.some) }
        policy.$declinesPerAddress.follow { self[ifSet: .declinesPerAddress].map(Optional.some) }
        policy.$listsApprovedOnly.follow { self[ifSet: .eventsListing].map { $0 == "approved" } }
        return policy
    }

    package func overriding(_ notifications: NotificationSettings) -> NotificationSettings {
        var notifications = notifications
        notifications.$unconfirmedPerDay.follow { self[ifSet: .unconfirmedPerDay] }
        notifications.firstRetry.follow { self[ifSet: .firstRetrySeconds] }
        notifications.$textsPerUser.follow { self[ifSet: .textsPerUser] }
        notifications.$unconfirmedTexts.follow { self[ifSet: .unconfirmedTexts] }
        notifications.$mailsPerMinute.follow { self[ifSet: .mailsPerMinute] }
        return notifications
    }

    package func overriding(_ payments: PaymentSettings) -> PaymentSettings {
        var payments = payments
        payments.$responseTimeout.follow { self[ifSet: .gatewayAnswerSeconds].map { .seconds($0) } }
        payments.$recipientsBearFees.follow { self[.feesBorneBy] == "recipient" || !self[.siteOrganization].isEmpty }
        return payments
    }

    package func overriding(_ tickets: TicketSettings) -> TicketSettings {
        var tickets = tickets
        tickets.hold.follow { self[ifSet: .ticketHoldSeconds] }
        tickets.payment.follow { self[ifSet: .ticketPaymentSeconds] }
        tickets.offer.follow { self[ifSet: .ticketOfferSeconds] }
        return tickets
    }
}
