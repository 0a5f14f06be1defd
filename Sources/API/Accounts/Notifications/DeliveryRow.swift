import APIPageFramework
import APIRequestHandling
import APISiteServices

/// A delivery, for the partial `delivery-rows`. It names no recipient: a receipt's time could identify an anonymous
/// donor.
struct DeliveryRow: Sendable {
    let id: String
    let kind: String
    let channel: String
    let when: String
    let state: String
    let tone: String
    /// The last attempt's error. For an email or a text message, the recipient is removed from it.
    let failure: String?
    let nextAttempt: String?
    let canResend: Bool

    init(_ delivery: Delivery) {
        id = delivery.id.description
        kind =
            delivery.channel == .webhook
            ? delivery.kind : delivery.kind.replacing("donation", with: "gift").consoleLabel
        channel = delivery.channel == .sms ? "Text message" : delivery.channel.name.consoleLabel
        when = delivery.createdAt.consoleText
        // A carrier can still block a text message that the provider has accepted.
        let isUnconfirmed = delivery.channel == .sms && delivery.status == .delivered
        (state, tone) = isUnconfirmed ? (text: "Sent, arrival unknown", tone: "wait") : delivery.status.badge
        failure = delivery.redactedTries.last?.error
        nextAttempt = delivery.status == .waiting ? delivery.nextTry?.consoleText : nil
        canResend = delivery.canBeRedelivered
    }

    /// Handles a row's button.
    static func resend(_ call: PageCall, with redeliver: (DeliveryID) async throws -> Delivery) async throws {
        guard let id = call.form.text("delivery").flatMap({ DeliveryID($0) }) else { throw Problem.notFound() }
        do {
            _ = try await redeliver(id)
        } catch let error as DomainError where error.matches(.illegalTransition) {
            // The delivery is already being sent, as after a double click.
        }
    }
}

extension Delivery.Status {
    var badge: (text: String, tone: String) {
        switch self {
        case .waiting: ("Waiting", "wait")
        case .sending: ("Sending", "wait")
        case .delivered: ("Sent", "good")
        case .failed: ("Failed", "bad")
        case .dead: ("Given up", "bad")
        }
    }
}
