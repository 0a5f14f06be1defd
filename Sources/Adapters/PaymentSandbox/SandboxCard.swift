/// A test card. Its token determines the outcome of payments.
public enum SandboxCard: String, CaseIterable, Codable, Hashable, Sendable {
    /// Pays at once.
    case ok = "tok_ok"
    /// Is declined at once.
    case declined = "tok_declined"
    /// Pays two seconds later.
    case late = "tok_late"
    /// Is declined two seconds later.
    case lateDeclined = "tok_late_declined"
    /// Pays, but the confirmation gets no response. The callback comes two seconds later.
    case timeout = "tok_timeout"
    /// Pays two seconds later, and the callback comes twice.
    case twice = "tok_twice"
    /// Pays at once. The callback comes before the response.
    case early = "tok_early"
    /// Pays at once. The callback for `processing` comes after the one for `succeeded`.
    case reordered = "tok_reordered"
    /// Pays after the payer authenticates with their bank.
    case action = "tok_action"
    /// Pays at once. Refunds succeed two seconds later.
    case refundLate = "tok_refund_late"
    /// Pays at once. Refunds succeed, and fail two seconds later.
    case refundFails = "tok_refund_fails"
    /// Pays at once. A dispute opens two seconds later and is won after two more.
    case disputeWon = "tok_dispute_won"
    /// Pays at once. A dispute opens two seconds later and is lost after two more.
    case disputeLost = "tok_dispute_lost"
    /// Pays on-session and is declined off-session. The name is Stripe's.
    case customerFails = "tok_chargeCustomerFail"
    /// Pays on-session. Off-session it is declined with `do_not_try_again`.
    case doNotTryAgain = "tok_do_not_try_again"
    /// Pays on-session. Off-session it is declined with `authentication_required`.
    case authenticationRequired = "tok_authentication_required"
    /// Is refused like a test token that is used with a live key.
    case wrongMode = "tok_wrong_mode"

    /// Looks up a card by one of Stripe's test card numbers. Spaces are ignored.
    public init?(number: String) {
        switch number.filter({ !$0.isWhitespace }) {
        case "4242424242424242", "5555555555554444": self = .ok
        case "4000000000000002": self = .declined
        case "4000000000000341": self = .customerFails
        case "4000000000000259": self = .disputeLost
        case "4000000000007726": self = .refundLate
        case "4000000000005126": self = .refundFails
        case "4000002760003184": self = .authenticationRequired
        default: return nil
        }
    }

    /// Looks up a card by its token, or by a test payment method of Stripe's official clients.
    public init?(source: String) {
        switch source {
        case "pm_card_visa": self = .ok
        case "pm_card_visa_chargeDeclined": self = .declined
        case "pm_card_chargeCustomerFail": self = .customerFails
        default: self.init(rawValue: source)
        }
    }
}
