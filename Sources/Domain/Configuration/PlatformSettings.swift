import DomainCore

// The settings that `ConfigurationCapability` provides. Other capabilities declare their own. A node also takes each of
// them as an option, with the same default and rule, except `effects`.

extension Setting where Value == String {
    /// Nodes read the switch through ``Effects``, which also knows whether the data is a copy.
    package static let effects = Setting(
        "effects",
        default: "run",
        choices: ["run", "hold"],
        summary: """
            Whether jobs send email, messages and webhook requests, and call the payment gateway. While held, these \
            jobs are queued, and so are imports and reports.
            """
    )
    package static let logLevel = Setting(
        "log.level",
        default: "info",
        choices: ["trace", "debug", "info", "notice", "warning", "error", "critical"],
        summary: "The least severe level that nodes log."
    )
    package static let eventsListing = Setting(
        "events.listing",
        default: "approved",
        choices: ["all", "approved"],
        summary: "Which organizers' events appear on the start page and in its search, and whose services are offered."
    )
}

extension Setting where Value == Int {
    package static let userRequestsPerSecond = Setting(
        "http.userRequestsPerSecond",
        default: 200,
        in: 1...1_000_000,
        summary: "Requests per second that each node accepts from one user."
    )
    package static let signUpsPerMinute = Setting(
        "http.signUpsPerMinute",
        default: 600,
        in: 1...1_000_000,
        summary: "Sign-ups per minute that each node accepts from one client address."
    )
    /// The default admits a hall of donors who share one address and one node.
    package static let guestsPerMinute = Setting(
        "http.guestsPerMinute",
        default: 2_000,
        in: 1...1_000_000,
        summary: "Guests' forms, tokens and sign-in links per minute that each node accepts from one client address."
    )
    package static let tokenSeconds = Setting(
        "security.tokenSeconds",
        default: 900,
        in: 60...Int.secondsPerDay,
        summary: "The lifetime of new access tokens, in seconds."
    )
    package static let declinesPerUser = Setting(
        "security.declinesPerUser",
        default: 10,
        in: 1...1_000_000,
        summary: "Declined cards per user in ten minutes. In test mode there is no limit unless one is set."
    )
    package static let declinesPerAddress = Setting(
        "security.declinesPerAddress",
        default: 50,
        in: 1...1_000_000,
        summary: "Declined cards per client address in ten minutes. In test mode there is no limit unless one is set."
    )
    package static let unconfirmedPerDay = Setting(
        "notifications.unconfirmedPerDay",
        default: 10,
        in: 0...1_000_000,
        summary: """
            Messages per day to an unconfirmed address or phone number. Messages about payments are exempt. Beyond the \
            limit, an email that counts against an account's quota is delayed.
            """
    )
    package static let firstRetrySeconds = Setting(
        "notifications.firstRetrySeconds",
        default: 5,
        in: 1...3_600,
        summary: "Seconds before the first retry of a failed delivery. The delay then doubles, up to about six hours."
    )
    package static let textsPerUser = Setting(
        "twilio.perUserPerDay",
        default: 200,
        in: 0...1_000_000,
        summary: "Text messages per day to one user through Twilio, apart from confirmation codes."
    )
    package static let unconfirmedTexts = Setting(
        "twilio.unconfirmedPerDay",
        default: 500,
        in: 0...1_000_000,
        summary: "Text messages per day through Twilio to all unconfirmed numbers together, including codes."
    )
    package static let gatewayAnswerSeconds = Setting(
        "gateway.answerSeconds",
        default: 3,
        in: 1...20,
        summary: "Seconds that a request waits for the payment gateway before it reports a payment as processing."
    )
    package static let gatewayCallsPerSecond = Setting(
        "gateway.callsPerSecond",
        default: 0,
        in: 0...10_000,
        summary: """
            Calls per second to the payment gateway from all nodes together. 0 means 60 for Stripe, 20 for its test \
            mode, and no limit for other gateways.
            """
    )
    package static let ticketHoldSeconds = Setting(
        "tickets.holdSeconds",
        default: 600,
        in: 1...Int.secondsPerDay,
        summary: "Seconds for which new reservations hold unpaid places."
    )
    package static let ticketPaymentSeconds = Setting(
        "tickets.paymentSeconds",
        default: 900,
        in: 1...Int.secondsPerDay,
        summary: "Seconds by which a hold is extended while its card payment is pending."
    )
    package static let ticketOfferSeconds = Setting(
        "tickets.offerSeconds",
        default: .secondsPerDay,
        in: 1...2_592_000,
        summary: "The longest time, in seconds, for which places offered to the waiting list are held."
    )
}
