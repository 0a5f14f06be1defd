/// A command that changes a ``SandboxBook``.
public enum SandboxCommand: Codable, Hashable, Sendable {
    /// Creates a payment intent without charging. With `keepsCard`, a successful payment saves the card for the
    /// customer, as a source for later intents.
    case create(
        amount: Int64,
        currency: String,
        source: String,
        metadata: [String: String],
        customer: String? = nil,
        keepsCard: Bool? = nil,
        description: String? = nil
    )
    /// Charges the card.
    case confirm(intent: String, returnURL: String?, isOffSession: Bool? = nil)
    /// Cancels an intent so that it can never charge.
    case cancel(intent: String)
    /// The payer approves or rejects the payment at their bank.
    case act(intent: String, isWilling: Bool)
    /// Refunds `amount`, or the whole remainder if it is nil.
    case refund(intent: String, amount: Int64?, metadata: [String: String])
    /// Creates a customer, for whom cards can be saved.
    case makeCustomer
    /// Deletes a customer and their saved cards, as staff can in the dashboard.
    case deleteCustomer(String)
    /// Removes a saved card.
    case detach(method: String)
    /// Records that an event's callback was delivered.
    case delivered(event: String)

    /// Opens a Checkout Session.
    case createSession(SandboxSession.Parameters)
    /// The payer submits a card on a session's page. With another `method`, the card only decides the outcome.
    case submitCard(session: String, card: SandboxCard, method: String? = nil)
    /// Expires an open session, so that it can never charge.
    case expireSession(String)

    /// The payer's bank withdraws `amount`, or all that is not refunded if it is nil. Pending refunds fail.
    case openDispute(intent: String, amount: Int64?)
    /// The bank decides. A won dispute returns all of the money and the fee; a lost one returns `returned`.
    /// A dispute that was lost in full can still be won.
    case closeDispute(String, isWon: Bool, returned: Int64)
    /// The card rejects a refund.
    case failRefund(String)
    /// Pays `amount`, or all available funds if it is nil, to the merchant's bank.
    case payOut(currency: String, amount: Int64?)
    /// Pays out every available transaction that is in no automatic payout, as a payout schedule does.
    case payOutAutomatically(currency: String, isReconciled: Bool)
    /// Pays out the whole balance now, with an advance on the pending funds.
    case payOutInstantly(currency: String)
    /// Makes the transactions of an automatic payout available.
    case reconcilePayout(String)
    /// The merchant's bank returns a payout.
    case failPayout(String)
    /// Charges a fee that belongs to no payment.
    case chargeFee(currency: String, amount: Int64)
    /// Changes the balance without a source object.
    case adjust(currency: String, amount: Int64)
    /// Charges a card for another system on the same account.
    case receiveOtherIncome(currency: String, amount: Int64)
    /// Moves funds into the reserve or, if the amount is negative, back.
    case reserve(currency: String, amount: Int64)

    /// Settles later transactions in `currency` in another currency, at `rate` millionths of a unit for each unit.
    case convert(currency: String, to: String, rate: Int64)
    /// Expires or renews the API key.
    case setKey(isExpired: Bool)
    /// Starts or stops discarding new events.
    case setCallbacks(areLost: Bool)
    case set(SandboxConditions.Change)
    /// Fails the refunds that wait for funds, as Stripe does after some weeks.
    case expireRefunds
    /// Forgets the stored server errors, as Stripe does after a day.
    case expireErrors
    /// Adds money from the merchant's bank, which ends a lack of funds.
    case topUp(currency: String, amount: Int64)
    /// Deducts a contribution to Stripe Climate.
    case contribute(currency: String, amount: Int64)

    case createEndpoint(url: String, events: [String])
    case updateEndpoint(String, url: String?, events: [String]?, isEnabled: Bool?)
    case deleteEndpoint(String)
}

/// The response of a ``SandboxBook`` to a command.
public enum SandboxResponse: Hashable, Sendable {
    case intent(SandboxIntent)
    /// An intent whose callback must be delivered before the response.
    case intentAfterCallback(SandboxIntent, event: String)
    /// The card was declined: HTTP 402.
    case declined(SandboxIntent)
    case refund(SandboxRefund)
    case session(SandboxSession)
    case dispute(SandboxDispute)
    case payout(SandboxPayout)
    /// Only a new endpoint reveals its secret.
    case endpoint(SandboxEndpoint, isNew: Bool)
    case deleted(endpoint: String)
    /// The command was not applied: HTTP 500.
    case serverError
    /// The ID of a new customer.
    case customer(String)
    /// A customer was deleted.
    case customerDeleted(String)
    /// A saved card was removed.
    case detached(method: String)
    /// The command is invalid in the current state: HTTP 400.
    case refused(_ code: String, _ message: String)
    /// There is no such object: HTTP 404.
    case missing
    /// The command was applied, but no response is sent.
    case silence
    /// The command was applied and has no result.
    case done
}
