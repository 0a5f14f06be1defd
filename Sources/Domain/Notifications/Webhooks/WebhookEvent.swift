import DomainAccounts
import DomainCore

/// The first event types that a webhook can subscribe to. ``WebhookEventType`` has all of them.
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

    /// The name used in the API, such as `donation.received`.
    public var name: String {
        switch self {
        case .donationReceived: "donation.received"
        case .eventUpdated: "event.updated"
        case .eventCancelled: "event.cancelled"
        case .reservationPaid: "reservation.paid"
        case .reservationRefunded: "reservation.refunded"
        case .ticketCheckedIn: "ticket.checked_in"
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
            "v1," + String(decoding: Base64.encode(secrets.digest(signed, key: key)), as: UTF8.self)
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
