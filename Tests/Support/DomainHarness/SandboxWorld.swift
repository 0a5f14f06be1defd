package import Domain
import NIOConcurrencyHelpers
package import PaymentSandbox

/// The payment gateway of a whole cluster: the rules of `gala sandbox`, without HTTP.
///
/// The methods that take `now` (milliseconds since 1970) act as a payer, a bank or staff in the gateway's dashboard.
/// Without it, they act at the time of the gateway's latest request.
package final class SandboxWorld: Sendable {
    private struct Settings {
        var mode = GatewayMode.test
        var limits: AmountLimits?
        var callInterval = Duration.zero
    }

    private let book: NIOLockedValueBox<SandboxBook>
    private let settings = NIOLockedValueBox(Settings())
    private let charged: NIOLockedValueBox<Set<String>> = NIOLockedValueBox([])
    private let priorities = NIOLockedValueBox<[GatewayPriority]>([])

    package init(name: String = "x") { book = NIOLockedValueBox(SandboxBook(name: name)) }

    package func with<Value>(_ body: (inout SandboxBook) -> Value) -> Value { book.withLockedValue(body) }

    /// Marks a payment's card token as used.
    func use(_ payment: String) { charged.withLockedValue { _ = $0.insert(payment) } }

    func isUsed(_ payment: PaymentID) -> Bool { charged.withLockedValue { $0.contains(payment.description) } }

    @discardableResult
    package func perform(_ command: SandboxCommand, at now: Int64 = 0) -> SandboxResponse {
        with { $0.perform(command, at: now) }
    }

    // MARK: Account

    /// The mode that the gateway reports. Test cards work in both.
    package var mode: GatewayMode {
        get { settings.withLockedValue { $0.mode } }
        set { settings.withLockedValue { $0.mode = newValue } }
    }

    /// The limits of every currency. If nil, only KWD has one: a step of 10.
    package var limits: AmountLimits? {
        get { settings.withLockedValue { $0.limits } }
        set { settings.withLockedValue { $0.limits = newValue } }
    }

    /// The time between a node's calls, as its client reports it. Calls are not delayed.
    package var callInterval: Duration {
        get { settings.withLockedValue { $0.callInterval } }
        set { settings.withLockedValue { $0.callInterval = newValue } }
    }

    /// The priority of each call so far.
    package var calls: [GatewayPriority] { priorities.withLockedValue { $0 } }

    func recordCall() { priorities.withLockedValue { $0.append(.current) } }

    /// Makes every request fail as `keyRefused`. Payers and banks go on, and callbacks are still sent.
    package func expireKey() { perform(.setKey(isExpired: true)) }

    package func renewKey() { perform(.setKey(isExpired: false)) }

    /// Settles later transactions in `currency` in `target`, at `rate` minor units for each minor unit.
    package func convert(_ currency: Currency, to target: Currency, rate: Double) {
        perform(.convert(currency: currency.code, to: target.code, rate: Int64((rate * 1_000_000).rounded())))
    }

    /// Discards the callbacks that have not been delivered.
    package func loseCallbacks(at now: Int64 = 0) {
        with { book in
            _ = book.dueEvents(at: now)
            for event in book.events { _ = book.perform(.delivered(event: event.id), at: now) }
        }
    }

    // MARK: Queries

    /// Oldest first.
    package func sessions(at now: Int64 = 0) -> [SandboxSession] { with { $0.allSessions(at: now) } }

    /// The intents that took money, oldest first.
    package func charges(at now: Int64 = 0) -> [SandboxIntent] {
        with { $0.allIntents(at: now) }.filter { $0.status == .succeeded }
    }

    package func balance(_ currency: Currency, at now: Int64 = 0) -> Int64 {
        with { $0.balance(at: now) }.first { $0.currency == currency.code }?.amount ?? 0
    }

    // MARK: Hosted page

    /// Submits a card, and returns whether that completed the session.
    ///
    /// - Parameter session: The session's id or URL.
    @discardableResult
    package func pay(session: String, with card: SandboxCard = .ok, method: String? = nil, at now: Int64 = 0) -> Bool {
        let command = SandboxCommand.submitCard(session: Self.id(session), card: card, method: method)
        guard case .session(let found) = perform(command, at: now) else { return false }
        return found.status == .complete
    }

    /// Submits a card that is declined. The session stays open.
    package func decline(session: String, at now: Int64 = 0) { pay(session: session, with: .declined, at: now) }

    /// Expires a session now, as the gateway does by itself at the end of the session's lifetime.
    package func abandon(session: String, at now: Int64 = 0) { perform(.expireSession(Self.id(session)), at: now) }

    private static func id(_ session: String) -> String { String(session.split(separator: "/").last ?? "") }

    // MARK: Dashboard and banks

    /// Refunds `amount`, or the remainder, without Gala. Returns the refund's id, or nil if it is refused.
    @discardableResult
    package func refundInDashboard(_ intent: String, amount: Int64? = nil, at now: Int64 = 0) -> String? {
        guard case .refund(let refund) = perform(.refund(intent: intent, amount: amount, metadata: [:]), at: now)
        else { return nil }
        return refund.id
    }

    /// Withdraws `amount`, or all that is not refunded. Returns the dispute's id, or nil if it is refused.
    @discardableResult
    package func dispute(_ intent: String, amount: Int64? = nil, at now: Int64 = 0) -> String? {
        guard case .dispute(let dispute) = perform(.openDispute(intent: intent, amount: amount), at: now) else {
            return nil
        }
        return dispute.id
    }

    package func win(dispute: String, at now: Int64 = 0) {
        perform(.closeDispute(dispute, isWon: true, returned: 0), at: now)
    }

    /// - Parameter returned: The part that the bank returns nevertheless, in the payment's currency.
    package func lose(dispute: String, returning returned: Int64 = 0, at now: Int64 = 0) {
        perform(.closeDispute(dispute, isWon: false, returned: returned), at: now)
    }

    /// Pays `amount`, or the whole balance, to the platform's bank. Returns the payout's id, or nil if it is refused.
    @discardableResult
    package func payOut(_ currency: Currency, amount: Int64? = nil, at now: Int64 = 0) -> String? {
        guard case .payout(let payout) = perform(.payOut(currency: currency.code, amount: amount), at: now) else {
            return nil
        }
        return payout.id
    }

    /// Charges a card for another system on the same account, and returns the intent's id.
    ///
    /// Another Gala sets `payment` and `ledger`; one of an earlier release sets only `payment`.
    @discardableResult
    package func chargeForeign(
        _ money: Money,
        payment: PaymentID? = nil,
        ledger: String? = nil,
        at now: Int64 = 0
    ) -> String {
        let metadata = ["payment": payment?.description, "ledger": ledger].compactMapValues { $0 }
        let command = SandboxCommand.create(
            amount: money.amount,
            currency: money.currency.code,
            source: SandboxCard.ok.rawValue,
            metadata: metadata
        )
        guard case .intent(let intent) = perform(command, at: now) else { preconditionFailure("\(money) is invalid") }
        perform(.confirm(intent: intent.id, returnURL: nil), at: now)
        return intent.id
    }
}
