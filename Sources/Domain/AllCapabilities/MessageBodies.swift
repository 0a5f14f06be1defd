package import DomainCore
package import DomainDonations
import DomainEvents
import DomainLedger
import DomainNotifications
package import DomainPayments
package import DomainRecurringGifts
import DomainTickets

/// Serializes the bodies of requests to providers and webhooks. The API layer implements it, so that a webhook
/// represents a record exactly as the API does.
package protocol MessageBodies: Sendable {
    /// `{to, text}`
    func textMessage(to phone: String, text: String) -> [UInt8]
    /// `{to, title, text, about}`
    func pushMessage(to device: String, title: String, text: String, about: NoticeSubject) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is the organizers' view of a donation.
    func donation(_ posting: Posting, of event: EventID) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is the event.
    func event(_ type: WebhookEvent, _ event: Event, at moment: Instant) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is the organizers' list view of a reservation.
    func reservation(_ type: WebhookEvent, _ reservation: Reservation, at moment: Instant) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is the event staff's view of a scan.
    func checkIn(_ checkIn: CheckIn) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is what remains of a refunded or disputed donation.
    func donation(_ type: String, _ balance: DonationBalancePayload, at moment: Instant) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is the payout.
    func payout(_ type: String, _ payout: PayoutPayload, at moment: Instant) -> [UInt8]
    /// `{type, timestamp, data}`, where `data` is the recurring gift.
    func recurringGift(_ type: String, _ gift: RecurringGiftPayload, at moment: Instant) -> [UInt8]
    /// `{type, timestamp, data}` with empty `data`.
    func test(at moment: Instant) -> [UInt8]
}

extension MessageEncoder {
    init(_ bodies: any MessageBodies) {
        self.init(
            textMessage: bodies.textMessage,
            pushMessage: bodies.pushMessage,
            testMessage: bodies.test,
            webhooks: Self.webhookEncoders(bodies)
        )
    }

    private static func webhookEncoders(_ bodies: any MessageBodies) -> [WebhookEncoder] {
        [
            WebhookEncoder(for: [.donationReceived]) { (payload: DonationPayload, _, snapshot) in
                try await payload.posting(in: snapshot).map { bodies.donation($0, of: payload.event) }
            },
            WebhookEncoder(for: [.eventUpdated, .eventCancelled]) { (payload: EventPayload, job, _) in
                bodies.event(job.type, payload.event, at: job.at)
            },
            WebhookEncoder(for: [.reservationPaid, .reservationRefunded]) { (sale: ReservationPayload, job, _) in
                bodies.reservation(job.type, sale.reservation, at: job.at)
            },
            WebhookEncoder(for: [.ticketCheckedIn]) { (payload: CheckInPayload, _, _) in
                bodies.checkIn(payload.checkIn)
            },
            WebhookEncoder(for: DonationBalancePayload.types) { (payload: DonationBalancePayload, job, _) in
                bodies.donation(job.type.name, payload, at: job.at)
            },
            WebhookEncoder(for: PayoutPayload.types) { (payload: PayoutPayload, job, _) in
                bodies.payout(job.type.name, payload, at: job.at)
            },
            WebhookEncoder(for: RecurringGiftPayload.types) { (payload: RecurringGiftPayload, job, _) in
                bodies.recurringGift(job.type.name, payload, at: job.at)
            },
        ]
    }
}
