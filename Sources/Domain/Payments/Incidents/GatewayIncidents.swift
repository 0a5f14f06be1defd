package import DomainCore

/// The incidents that concern the payment gateway. An incident stays open for its lifetime after it was last raised, by
/// default a day. If a job raises an incident, the incident's lifetime is longer than the pause between the job's
/// attempts.
extension Incident.Kind {
    package static let gatewayKey = Self(
        "gateway-key",
        .failure,
        title: "The payment gateway refuses the key",
        remedy: "Put a valid apiKey of an activated account into the file of gateway.secrets, and restart the"
            + " node."
    )

    package static let gatewayPermissions = Self(
        "gateway-permissions",
        .failure,
        title: "The payment gateway's key lacks a permission",
        remedy: "Edit the key in the gateway's dashboard, then run galactl doctor."
    )

    package static let gatewayAccount = Self(
        "gateway-account",
        .failure,
        title: "The payment gateway refuses payments",
        remedy: "Open the gateway's dashboard, and see whether the account is paused or not yet activated."
    )

    package static let gatewayMode = Self(
        "gateway-mode",
        .failure,
        title: "Test and live payments were mixed",
        remedy: "Clients need the publishable key of the same mode, and test cards need a test key.",
        lifetime: .minutes(15)
    )

    package static let amountMismatch = Self(
        "amount-mismatch",
        .failure,
        title: "A payment arrived with the wrong amount",
        remedy: "Look the payment up in the gateway's dashboard.",
        lifetime: .minutes(15)
    )

    package static let gatewayMethods = Self(
        "gateway-methods",
        .warning,
        title: "A checkout could offer only cards",
        remedy: "Activate the payment method in the gateway's dashboard, or remove it from gateway.methods."
    )

    package static let gatewaySignature = Self(
        "gateway-signature",
        .warning,
        title: "The payment gateway's callbacks are refused",
        remedy: "Put the webhook endpoint's signing secret into callbackSecrets in the file of "
            + "gateway.secrets, and restart the nodes. If it is there, check their clocks."
    )

    package static let renewalRefused = Self(
        "renewal-refused",
        .failure,
        title: "The payment gateway refuses to charge a saved card",
        remedy: "Look at the request in the gateway's dashboard. Recurring gifts are tried again each day.",
        lifetime: .hours(25)
    )

    package static let renewalSkipped = Self(
        "renewal-skipped",
        .warning,
        title: "Recurring gifts that were due before a restore were skipped",
        remedy: "The gateway cannot list a card's charges. See in its dashboard whether the old cluster charged them.",
        lifetime: .days(7)
    )

    package static let refundFunds = Self(
        "refund-funds",
        .failure,
        title: "Refunds are waiting for funds",
        remedy: "Add funds to the balance in the gateway's dashboard. The refunds then continue on their own.",
        lifetime: .hours(2)
    )

    package static let refundDelayed = Self(
        "refund-delayed",
        .failure,
        title: "A refund is delayed",
        remedy: "Do not refund it by hand: it is tried again at least once an hour. The gateway can repeat a "
            + "stored error for a day. If it lasts longer, ask the gateway's support.",
        lifetime: .hours(2)
    )

    static let refundOwed = Self(
        "refund-owed",
        .warning,
        title: "A refund is still owed to its payer",
        remedy:
            "Open Refunds owed in the console. Write to the payer, pay them by bank transfer, and record it there.",
        lifetime: .days(7)
    )

    static let payoutUncovered = Self(
        "payout-uncovered",
        .warning,
        title: "An approved payout is no longer covered",
        remedy: "Open it under Payouts in the console. If its money has been sent, record it as paid, which leaves a "
            + "debt. If not, record that it was not transferred.",
        lifetime: .days(7)
    )

    package static let dispute = Self(
        "dispute",
        .warning,
        title: "A payment is disputed",
        remedy: "Submit evidence in the gateway's dashboard, or accept the dispute there."
    )

    package static let gatewayFees = Self(
        "gateway-fees",
        .warning,
        title: "The payment gateway reports charges without a fee",
        remedy:
            "If its dashboard lists the fees separately, ask its support for inline fees. Until then no cause bears "
            + "them: take them from its Fees report, for the books and before you approve a payout.",
        lifetime: .days(7)
    )

    static let payoutFailed = Self(
        "payout-failed",
        .warning,
        title: "A payout of the payment gateway did not reach the bank",
        remedy: "The money is back at the gateway. Correct the bank account in its dashboard, so that payouts resume.",
        lifetime: .days(7)
    )

    static let gatewayShared = Self(
        "gateway-shared",
        .warning,
        title: "Another Gala site uses the same gateway account",
        remedy: "Both sites book all of the account's payouts, so do not add their books together. Give the other "
            + "site an account of its own.",
        lifetime: .days(35)
    )

    package static let gatewayAdjustment = Self(
        "gateway-adjustment",
        .warning,
        title: "The gateway's balance has changed without a payment",
        remedy: "Look the transaction up in the gateway's dashboard, and tell whoever keeps the books."
    )
}
