import DomainCore

/// A service that the operator has chosen, and through which all deliveries of a channel go.
enum DeliveryProvider: Hashable, Sendable {
    case mail, texts, push

    /// Returns the cause of a temporary failure, or nil for any other result.
    func party(of result: CallResult) -> FailureParty? {
        switch result {
        case .done, .refusedForGood: nil
        case .unanswered: .outage
        case .refusedForNow(let reason, _): self == .mail ? MailDeferral(reason).party : Self.party(ofRequest: reason)
        }
    }

    private static func party(ofRequest reason: String) -> FailureParty {
        switch reason.hasPrefix("HTTP ") ? Int(reason.dropFirst(5).prefix(3)) ?? 0 : 0 {
        case 429: .throttle
        case 300..<400, 401...405: .account
        // Twilio's errors about a recipient are permanent, so those that get here are about the sender.
        case 400 where reason.contains("Twilio error"): .account
        case 400, 409..<500: .recipient
        default: .outage
        }
    }

    /// The incident that is raised when the provider keeps refusing the site's account.
    var refusal: Incident.Kind {
        switch self {
        case .mail:
            Incident.Kind(
                "mail-refused",
                .warning,
                title: "The mail server refuses this site's email",
                remedy: "Run galactl mail test ADDRESS, repair the cause, and run galactl mail retry."
            )
        case .texts:
            Incident.Kind(
                "texts-refused",
                .warning,
                title: "The provider refuses this site's text messages",
                remedy: "Check the credentials, the sender and the balance of the account at the provider."
            )
        case .push:
            Incident.Kind(
                "push-refused",
                .warning,
                title: "The provider refuses this site's push messages",
                remedy: "Check push.url and its signing key."
            )
        }
    }
}
