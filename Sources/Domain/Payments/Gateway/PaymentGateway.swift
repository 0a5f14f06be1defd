package import DomainCore

/// The response to a request of a ``PaymentGateway``.
package typealias GatewayResponse<Value: Sendable> = Result<Value, GatewayError>

/// The interface to a payment gateway. Each call is one request; the request or its response may be lost.
///
/// A charge is an *intent*, which is created first and takes no money until it is confirmed. The gateway charges an
/// intent once, however often it is confirmed. A declined card is not an error: the response is the intent, with
/// ``PaymentIntent/decline`` set.
///
/// Each call that changes an intent takes an `attempt` number that is never reused, because the gateway replays its
/// response to an earlier attempt, including errors.
package protocol PaymentGateway: Sendable {
    /// The mode that the configured key names. No request is made.
    var mode: GatewayMode { get }

    /// The time between this node's calls, or zero if there is no limit. Calls wait by ``GatewayPriority``.
    var callInterval: Duration { get }

    /// The amounts that a card can pay. ``fault(in:)`` reports violations.
    func limits(for currency: Currency) -> AmountLimits

    /// Returns why `money` cannot be charged (`unsupported-currency` or `unsupported-amount`), or nil if it can.
    func fault(in money: Money) -> (code: String, detail: String)?

    /// Checks the key with one read, and returns the account's mode and balance.
    func account(timeout: Duration) async -> GatewayResponse<GatewayAccount>

    /// Tries each permission, and opens and expires a session. Fails if the key is invalid or a response is missing.
    ///
    /// - Parameter ledger: The ledger id to store with the session, so that its callback also tests the signing secret.
    func probe(ledger: String?, timeout: Duration) async -> GatewayResponse<GatewayProbe>

    // MARK: Intents

    func createIntent(_ charge: CardCharge, attempt: UInt64, timeout: Duration) async -> GatewayResponse<PaymentIntent>

    /// Takes the money, or requires the payer to confirm with their bank.
    ///
    /// - Parameter isUnattended: Whether the charge is off-session. If the bank then requires confirmation, the card is
    ///   declined.
    func confirmIntent(
        _ id: String,
        returnURL: String?,
        isUnattended: Bool,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<PaymentIntent>

    /// Ensures that the money is never taken. Refused if it already was.
    func cancelIntent(_ id: String, attempt: UInt64, timeout: Duration) async -> GatewayResponse<PaymentIntent>

    func fetchIntent(_ id: String, timeout: Duration) async -> GatewayResponse<PaymentIntent>

    /// Deletes a saved card. Refused if the gateway does not have it.
    func detachCard(_ card: KeptCard, timeout: Duration) async -> GatewayResponse<KeptCard>

    /// Returns a customer's latest 100 intents, newest first and without their fees. Unlike a search, the list does not
    /// lag behind new intents.
    func intents(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<[PaymentIntent]>

    /// Deletes a customer's email address, so that the gateway neither shows it nor writes to it. The error
    /// ``GatewayError/isMissingObject`` means that the customer was deleted.
    func deleteAddress(ofCustomer id: String, timeout: Duration) async -> GatewayResponse<Void>

    // MARK: Hosted checkout

    /// Returns the email address with which an intent's session was opened or paid, or nil if the intent has no
    /// session.
    func payerAddress(ofIntent id: String, timeout: Duration) async -> GatewayResponse<String?>

    /// Creates a session. Nobody can pay it before its URL is shown, so a session whose response was lost is harmless.
    func createSession(
        _ request: CheckoutRequest,
        attempt: UInt64,
        timeout: Duration
    ) async -> GatewayResponse<CheckoutSession>

    func fetchSession(_ id: String, timeout: Duration) async -> GatewayResponse<CheckoutSession>

    /// Expires an open session. If it is no longer open, the response is the session as it is, which may be paid.
    func expireSession(_ id: String, attempt: UInt64, timeout: Duration) async -> GatewayResponse<CheckoutSession>

    // MARK: Refunds and disputes

    /// Refunds money once per refund, however often it is called.
    ///
    /// - Parameter isRepeated: Whether the refund may have been requested before. If so, it is looked up first:
    ///   see ``CardRefund/step(after:)``.
    func createRefund(_ refund: CardRefund, isRepeated: Bool, timeout: Duration) async -> GatewayResponse<GatewayRefund>

    func fetchRefund(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayRefund>

    /// Returns all refunds of an intent, oldest first, including failed ones and those made in the dashboard.
    func refunds(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayRefund]>

    func fetchDispute(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayDispute>

    /// Returns all disputes of an intent, oldest first.
    func disputes(ofIntent id: String, timeout: Duration) async -> GatewayResponse<[GatewayDispute]>

    // MARK: Balance

    /// Returns the next balance transactions, oldest first. None is skipped, but recent ones are returned again.
    ///
    /// - Parameter cursor: The ``BalancePage/cursor`` of the previous page, or nil to start with the account's first
    ///   transaction.
    func balanceTransactions(after cursor: String?, timeout: Duration) async -> GatewayResponse<BalancePage>

    func fetchPayout(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayPayoutStatus>

    /// Returns the transactions of an automatic payout, which may include its own. The newest page comes first.
    ///
    /// - Parameters:
    ///   - id: Nil for all transactions of the account.
    ///   - cursor: The id of one of them, to continue with older ones.
    func transactions(
        inPayout id: String?,
        after cursor: String?,
        timeout: Duration
    ) async -> GatewayResponse<BalancePage>
}

extension PaymentGateway {
    package var callInterval: Duration { .zero }
}

/// Whether a gateway moves real money.
package enum GatewayMode: String, Hashable, Sendable {
    case test
    case live
}

package struct GatewayAccount: Hashable, Sendable {
    package var mode: GatewayMode
    /// Available plus pending funds, one entry per settlement currency. Amounts can be negative.
    package var balances: [Money]

    package init(mode: GatewayMode, balances: [Money]) {
        self.mode = mode
        self.balances = balances
    }
}

/// The amounts that a card can pay in one currency, in minor units.
package struct AmountLimits: Hashable, Sendable {
    package var minimum: Int64
    package var maximum: Int64
    /// Charges and refunds must be multiples of this power of ten.
    package var step: Int64

    package init(minimum: Int64 = 0, maximum: Int64 = .max, step: Int64 = 1) {
        self.minimum = minimum
        self.maximum = maximum
        self.step = step
    }

    /// Returns the validation error if a card cannot pay `money`.
    package func fault(in money: Money) -> (code: String, detail: String)? {
        func text(_ amount: Int64) -> String { MoneyFormat.english.withCode(Money(amount, money.currency)) }
        let rule: String
        if money.amount < minimum {
            rule = "must be at least \(text(minimum)): cards cannot pay less"
        } else if money.amount > maximum {
            rule = "must be at most \(text(maximum)): cards cannot pay more"
        } else if money.amount % step != 0 {
            rule = "must end in \(String(step).dropFirst()): cards pay multiples of \(text(step))"
        } else {
            return nil
        }
        return ("unsupported-amount", rule)
    }
}
