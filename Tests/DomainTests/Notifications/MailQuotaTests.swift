import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

/// Sends every template of every capability with every cause.
@Suite struct MailQuotaTests {
    private static let templates = TemplateCatalog(Capabilities.all).all
    private static let causesWithoutPayer: [MailCause] = [
        .reserved, .recipient, .staff, .visitor, .cardPayment, .walletPayment,
    ]

    /// The causes that exempt each template from its sender's quota. An exemption needs a reason why a stranger cannot
    /// flood a mailbox with it.
    private static let reviewed: [(causes: Set<MailCause>, templates: [String])] = [
        // It always counts against its sender.
        (
            [],
            [
                "commitments-due", "commitments-reminder", "dispatch-booked", "dispatch-unserved", "event-moved",
                "meeting-cancelled", "meeting-changed", "meeting-feedback", "meeting-invited", "meeting-reminder",
                "message-to-donors", "message-to-ticket-holders", "order-payment-requested", "receipt-cancelled",
                "report-failed", "report-ready", "team-invitation", "ticket-cancelled", "ticket-ended",
                "ticket-received", "ticket-transferred", "ticket-sent", "guest-replaced", "invoice-cancelled",
                "dispatch-cancelled", "associate-removed",
            ]
        ),
        // The recipient has created or changed their own account.
        (
            [.recipient],
            [
                "welcome", "password-changed", "confirm-email", "email-changed", "confirm-phone", "second-factor-added",
                "second-factor-removed", "push-enabled",
            ]
        ),
        // At most three sign-in links of a guest are unused.
        ([.recipient], ["guest-sign-in"]),
        // Anybody can cause it by typing an address, and the limit of that address applies.
        ([.visitor], ["password-reset", "payment-declined", "confirm-tickets"]),
        // It goes to the site's admins.
        ([.recipient], ["incident", "user-erased", "site-security-change"]),
        // It goes to members who have accepted. Mail to an invited owner counts against the inviter.
        (
            [.recipient],
            [
                "organization-security-change",
                "manager-added", "owner-added", "owner-removed", "role-ended", "webhook-added", "webhook-paused",
                "report-schedules-paused",
                "webhook-disabled", "bank-account-changed", "payout-requested", "payout-paid", "payout-stopped",
                "payment-disputed", "event-hidden", "event-shown", "organization-hidden", "organization-shown",
                "organizer-approved", "dispatch-service-hidden", "new-gifts", "new-ticket-orders",
            ]
        ),
        // Staff's counts against them. A buyer can cause five for a sale that they have paid.
        ([], ["ticket-invoice"]),
        // It is the receipt for the recipient's own card payment. One for an offline payment counts against staff.
        ([.cardPayment], ["ticket-order-paid"]),
        // It goes to managers, once for each due date that one of them has set.
        ([.recipient], ["ticket-order-overdue"]),
        // Only a reader of the recipient's mailbox can cause it.
        ([.recipient], ["address-taken"]),
        // It goes to a sender about their own quota, once a day.
        ([.recipient], ["mail-delayed"]),
        // It is the receipt for a gift.
        ([.cardPayment, .walletPayment], ["donation-receipt"]),
        // It confirms the recipient's own purchase, which may be free, or a refund.
        ([.recipient, .cardPayment, .walletPayment], ["tickets", "tickets-refunded", "tickets-cancelled", "refund"]),
        // A refund to the recipient's card has failed.
        ([.cardPayment], ["refund-to-wallet", "refund-owed"]),
        // The request for it has counted it.
        ([.reserved], ["offline-gift-receipt", "receipt-copy"]),
        // It lists only anonymous gifts, which a count would reveal to the organization.
        ([.recipient], ["yearly-statement"]),
        // It is about the recipient's own recurring gift.
        (
            [.recipient],
            [
                "recurring-gift-needs-card", "recurring-gift-disputed", "recurring-gift-failed",
                "recurring-gift-paused", "recurring-gift-stopped", "recurring-gift-restored", "recurring-gift-upcoming",
                "recurring-gift-ended", "recurring-gift-reduced",
            ]
        ),
        // It confirms the donor's own change, and a guest may only have typed the address.
        ([.recipient, .visitor], ["recurring-gift-changed"]),
        // It is about the recipient's own reservation or ticket.
        ([.recipient], ["added-gift-failed", "ticket-passed-on"]),
        // It is about the recipient's own hold or waitlist entry, which anybody can make with a guest's address.
        ([.recipient, .visitor], ["cancelled-before-purchase", "waitlist-closed", "places-offered"]),
        // It answers the organizer's invitation, or the attendee's own reply.
        ([.recipient], ["meeting-answered", "meeting-message", "meeting-full"]),
        // It goes to agents and to the requester, whose address may be unconfirmed.
        ([.recipient, .visitor], ["case-created", "case-changed", "case-overdue"]),
        // It goes to agents and to the requester, and may hold an agent's own words.
        ([.recipient, .staff, .visitor], ["case-message"]),
        // It goes to an associate who has accepted. Otherwise it counts against the inviter.
        ([.recipient], ["associate-engaged", "order-offer"]),
        // It is about the recipient's own request, order or earnings.
        (
            [.recipient],
            [
                "order-booked", "order-searching", "order-unserved", "order-accepted", "order-arrived", "order-started",
                "order-cancelled", "order-withdrawn", "order-cash", "order-cash-disputed", "order-bill",
                "order-confirmed", "order-reminder", "order-refunded", "order-chargeback", "associate-offline",
                "earnings-requested", "earnings-paid", "earnings-stopped", "earnings-debt-settled",
            ]
        ),
        // It tells managers of an order that one of their own associates has taken.
        (
            [.recipient],
            [
                "dispatch-late", "dispatch-overrun", "dispatch-cash-disputed", "dispatch-complaint",
                "dispatch-refunded", "dispatch-chargeback", "dispatch-no-show", "dispatch-caller-order",
            ]
        ),
        // It passes between managers and an associate who has accepted the engagement.
        (
            [.recipient],
            ["order-assignment", "order-due", "dispatch-confirmed", "dispatch-declined", "dispatch-associate-left"]
        ),
        // It ends the recipient's own order, and is the receipt for their card payment.
        ([.recipient, .cardPayment], ["order-closed"]),
    ]

    @Test(arguments: QuotaFixture.Addressee.allCases)
    func onlyReviewedMailPassesWithoutAQuota(to: QuotaFixture.Addressee) async throws {
        let world = try await QuotaFixture()
        var number: UInt64 = 0
        for notice in Self.templates {
            var accepted: Set<MailCause> = []
            for cause in Self.causesWithoutPayer {
                number += 1
                do {
                    try await world.queue(number, to: to, cause, notice: notice)
                    accepted.insert(cause)
                } catch is UndeclaredExemption {}
            }
            let reviewed = Self.reviewed.filter { $0.templates.contains(notice.name) }.map { $0.causes }
            expectEqual(reviewed, [accepted], "list \(notice.name) once, with its exemptions and their reason")
        }
        expectEqual(
            Self.reviewed.flatMap { $0.templates }.count,
            Self.templates.count,
            "a listed template does not exist"
        )
    }

    @Test func everyMailThatASenderCausesWaitsForTheirQuota() async throws {
        let world = try await QuotaFixture(mailsPerDay: 0)
        for notice in Self.templates { try await world.queue(notice.rawValue, to: .address, notice: notice) }
        try await world.runJobs()
        for notice in Self.templates {
            try await expectEqual(world.status(notice.rawValue)?.fate, .delayed, "\(notice.name)")
        }
    }
}
