/// A Checkout Session: a hosted page that charges or saves a card.
public struct SandboxSession: Hashable, Sendable {
    /// `cs_…`
    public let id: String
    public let parameters: Parameters
    /// The creation time in milliseconds since 1970.
    public let created: Int64
    public internal(set) var status: Status = .open
    /// The payment intent's ID. There is none until the payer submits a card, or in setup mode.
    public internal(set) var intent: String?
    public internal(set) var customer: String?
    /// The payment method that a session in setup mode has saved.
    public internal(set) var savedMethod: String?
    /// Why the last card was declined.
    public internal(set) var failure: String?

    public struct Parameters: Codable, Hashable, Sendable {
        /// Nil in setup mode.
        public var amount: Int64?
        public var currency: String
        public var successURL: String
        /// In milliseconds since 1970.
        public var expiresAt: Int64
        public var cancelURL: String?
        /// The name of the line item.
        public var item: String?
        public var metadata: [String: String] = [:]
        /// The metadata of the payment intent or setup intent.
        public var intentMetadata: [String: String] = [:]
        public var description: String?
        public var submitType: String?
        public var locale: String?
        /// The payment method types. Nil for cards only.
        public var methods: [String]?
        public var statementSuffix: String?
        public var customer: String?
        public var customerEmail: String?
        /// Whether a customer is created if none is given. Without a customer, no card is saved.
        public var createsCustomer = false
        /// Whether a payment also saves the card.
        public var keepsCard = false

        public init(amount: Int64?, currency: String, successURL: String, expiresAt: Int64) {
            self.amount = amount
            self.currency = currency
            self.successURL = successURL
            self.expiresAt = expiresAt
        }
    }

    /// The raw values are Stripe's.
    public enum Status: String, Hashable, Sendable {
        case open
        case complete
        case expired
    }
}

extension SandboxBook {
    /// Advances to `timestamp` and returns the session, if it exists.
    public mutating func session(_ id: String, at timestamp: Int64) -> SandboxSession? {
        advance(to: timestamp)
        return sessions[id]
    }

    /// Advances to `timestamp` and returns all sessions, oldest first.
    public mutating func allSessions(at timestamp: Int64) -> [SandboxSession] {
        advance(to: timestamp)
        return Self.inCreationOrder(sessions)
    }

    /// Advances to `timestamp` and returns all payment intents, oldest first.
    public mutating func allIntents(at timestamp: Int64) -> [SandboxIntent] {
        advance(to: timestamp)
        return Self.inCreationOrder(intents)
    }

    /// IDs of one kind differ only in a counter.
    static func inCreationOrder<Value>(_ objects: [String: Value]) -> [Value] {
        objects.sorted { ($0.key.utf8.count, $0.key) < ($1.key.utf8.count, $1.key) }.map(\.value)
    }

    mutating func createSession(_ parameters: SandboxSession.Parameters) -> SandboxResponse {
        if let amount = parameters.amount, !(1...Self.maxAmount).contains(amount) {
            return .refused("parameter_invalid_integer", "The amount is out of range.")
        }
        if let customer = parameters.customer, !customers.contains(customer) {
            return .refused("resource_missing", "There is no customer \(customer).")
        }
        let session = SandboxSession(
            id: newID("cs"),
            parameters: parameters,
            created: now,
            customer: parameters.customer
        )
        sessions[session.id] = session
        schedule(.expireSession(session.id), at: parameters.expiresAt)
        return .session(session)
    }

    /// A declined card leaves the session open. Every other card succeeds at once, because Stripe's page waits for the
    /// bank and handles authentication itself.
    mutating func submit(_ card: SandboxCard, as method: String?, to id: String) -> SandboxResponse {
        guard var session = sessions[id] else { return .missing }
        guard session.status == .open else { return Self.notOpen(session) }
        let parameters = session.parameters
        let isDeclined = card == .declined || card == .lateDeclined || card == .wrongMode
        if !isDeclined, session.customer == nil, parameters.createsCustomer { session.customer = newCustomer() }
        if let amount = parameters.amount {
            var intent = session.intent.flatMap { intents[$0] } ?? newIntent(of: session, amount, card)
            intent.card = card
            intent.methodType = method
            intent.customer = session.customer
            session.intent = (isDeclined ? decline(intent) : pay(intent)).id
        } else if !isDeclined {
            let method = newID("pm")
            session.savedMethod = method
            if let customer = session.customer { savedCards[method] = (card, customer) }
        }
        session.failure = isDeclined ? "Your card was declined." : nil
        if !isDeclined { session.status = .complete }
        sessions[id] = session
        if !isDeclined { emit("checkout.session.completed", .session(session)) }
        return .session(session)
    }

    private mutating func newIntent(of session: SandboxSession, _ amount: Int64, _ card: SandboxCard) -> SandboxIntent {
        let id = newID("pi")
        return SandboxIntent(
            id: id,
            amount: amount,
            currency: session.parameters.currency,
            card: card,
            metadata: session.parameters.intentMetadata,
            created: now,
            method: "pm" + id.dropFirst(2),
            keepsCard: session.parameters.keepsCard,
            description: session.parameters.description,
            session: session.id
        )
    }

    mutating func expireSession(_ id: String) -> SandboxResponse {
        guard var session = sessions[id] else { return .missing }
        guard session.status == .open else { return Self.notOpen(session) }
        session.status = .expired
        sessions[id] = session
        if var intent = session.intent.flatMap({ intents[$0] }) {
            intent.status = .canceled
            intents[intent.id] = intent
            emit("payment_intent.canceled", .intent(intent))
        }
        emit("checkout.session.expired", .session(session))
        return .session(session)
    }

    /// Stripe gives this error no code.
    private static func notOpen(_ session: SandboxSession) -> SandboxResponse {
        .refused("", "The Checkout Session has the status \(session.status.rawValue), which does not allow this.")
    }
}
