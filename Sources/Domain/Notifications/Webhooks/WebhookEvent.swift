import DomainAccounts
import DomainCore

/// An event type that a webhook can subscribe to.
public enum WebhookEvent: UInt64, Hashable, Sendable, CaseIterable {
    /// One of the organization's events received an online donation. Offline gifts are not reported.
    case donationReceived = 1
    /// An event was changed.
    case eventUpdated = 2
    /// An event was cancelled.
    case eventCancelled = 3
    /// A reservation was paid, or a free one was confirmed.
    case reservationPaid = 20
    /// Tickets were refunded, returned or ended by a chargeback, or money was refunded without ending a ticket.
    case reservationRefunded = 21
    /// A ticket was checked in.
    case ticketCheckedIn = 22
    case orderAccepted = 30
    case orderArrived = 31
    case orderStarted = 32
    case orderUnpaid = 33
    case orderProcessing = 34
    case orderClosed = 35
    case orderCancelled = 36
    case donationRefunded = 40
    case donationDisputed = 41
    case payoutRequested = 50
    case payoutApproved = 51
    case payoutPaid = 52
    case payoutStopped = 53
    case recurringStarted = 60
    case recurringUpdated = 61
    case recurringEnded = 62

    /// The name used in the API, such as `donation.received`.
    public var name: String {
        switch self {
        case .donationReceived: "donation.received"
        case .eventUpdated: "event.updated"
        case .eventCancelled: "event.cancelled"
        case .reservationPaid: "reservation.paid"
        case .reservationRefunded: "reservation.refunded"
        case .ticketCheckedIn: "ticket.checked_in"
        case .orderAccepted: "order.accepted"
        case .orderArrived: "order.arrived"
        case .orderStarted: "order.started"
        case .orderUnpaid: "order.unpaid"
        case .orderProcessing: "order.processing"
        case .orderClosed: "order.closed"
        case .orderCancelled: "order.cancelled"
        case .donationRefunded: "donation.refunded"
        case .donationDisputed: "donation.disputed"
        case .payoutRequested: "payout.requested"
        case .payoutApproved: "payout.approved"
        case .payoutPaid: "payout.paid"
        case .payoutStopped: "payout.stopped"
        case .recurringStarted: "recurring_gift.started"
        case .recurringUpdated: "recurring_gift.updated"
        case .recurringEnded: "recurring_gift.ended"
        }
    }

    /// The type of the test request that a manager can trigger.
    public static let test = "webhook.test"
}

/// Signs requests according to the Standard Webhooks specification.
struct SignedPosts: Sendable {
    let secrets: any SecretMaker

    /// Returns a request with one signature per key, newest first.
    func post(
        _ body: [UInt8],
        id: String,
        to url: String,
        at moment: Instant,
        keys: [[UInt8]],
        author: OutgoingPost.Author
    ) -> OutgoingPost {
        let seconds = String(moment.milliseconds / 1_000)
        let signed = Array("\(id).\(seconds).".utf8) + body
        let signatures = keys.map { key in
            "v1," + Base64.encodePadded(secrets.digest(signed, key: key))
        }
        return OutgoingPost(
            url: url,
            headers: [
                .init("Content-Type", "application/json"),
                .init("webhook-id", id),
                .init("webhook-timestamp", seconds),
                .init("webhook-signature", signatures.joined(separator: " ")),
            ],
            body: body,
            author: author
        )
    }
}
