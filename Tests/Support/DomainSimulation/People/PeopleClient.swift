import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Simulation

/// Ordinary requests of users. Each returns nil or false if it was refused or its outcome is unknown.
struct PeopleClient: Sendable {
    /// The amount of every gift, top-up and ticket, so that a scheme can leave nothing behind.
    static let amount: Int64 = 100

    struct OwnedEvent: Sendable {
        let id: EventID
        let owner: UserID
        /// Whether it was created with a date that no run reaches.
        let isDated: Bool
    }

    let world: ScenarioWorld
    let sandbox: SandboxWorld
    private let counter = NIOLockedValueBox<UInt64>(1_000)

    init(_ world: ScenarioWorld, _ sandbox: SandboxWorld) {
        self.world = world
        self.sandbox = sandbox
    }

    private func nextNumber() -> UInt64 {
        counter.withLockedValue { number in
            number += 1
            return number
        }
    }

    @discardableResult
    func send(
        _ kind: String,
        as user: UserID,
        _ request:
            @escaping @Sendable (PaymentNode, RequestKey, @escaping CardMoneyClient.Respond) async throws ->
            IdempotentResult
    ) async throws -> UInt64? {
        try await world.client.send(kind, "\(nextNumber())", as: user, request)
    }

    func signUp() async throws -> UserID {
        let user = UserID(nextNumber())
        try await world.client.signUp(user, .donor, secrets: world.outside)
        return user
    }

    // MARK: Events

    func createEvent(of owner: UserID, isDated: Bool = false) async throws -> OwnedEvent? {
        let id = try await send("events", as: owner) { node, key, respond in
            var details = EventDetails(name: "Concert")
            if isDated {
                details.ends = try await node.database.snapshot().timestamp.instant.advanced(by: .seconds(86_400))
            }
            let draft = Events.Draft(owner: owner, currency: PaymentNode.currency, details: details)
            return try await node.events.make(draft, once: key) { respond($0.id.rawValue) }
        }
        return id.map { OwnedEvent(id: EventID($0), owner: owner, isDated: isDated) }
    }

    func bring(_ event: OwnedEvent, to status: Event.Status) async throws {
        try await send("events \(status.name)", as: event.owner) { node, key, respond in
            try await node.events.bring(event.id, to: status, by: event.owner, once: key) { _ in respond(0) }
        }
    }

    /// Edits an event so that it has just ended.
    func backdate(_ event: OwnedEvent) async throws {
        try await world.client.attempt("a change of \(event.id)") { node in
            let version = try await node.events.event(event.id).version
            return try await node.events.change(event.id, seen: version, by: event.owner) { old in
                var details = old.details
                details.ends = version.instant
                return details
            }
        }
    }

    // MARK: Money

    func balance(of user: UserID) async throws -> Int64? {
        try await world.client.attempt("the wallet of \(user)") {
            try await $0.database.snapshot().balance(of: .wallet(user), PaymentNode.currency)
        }
    }

    func topUp(_ user: UserID) async throws {
        try await send("top-ups", as: user) { node, key, respond in
            let money = Money(Self.amount, PaymentNode.currency)
            return try await node.topUps.take(money, by: .card(.ok), once: key) { respond($0.id.rawValue) }
        }
    }

    /// - Parameter source: Nil for the wallet.
    @discardableResult
    func give(
        to event: OwnedEvent,
        by user: UserID,
        from source: CardSource?,
        as guest: GuestMark? = nil
    ) async throws -> DonationID? {
        try await send("gifts", as: user) { node, key, respond in
            let parts = [Gift.Allocation(event: event.id, amount: Self.amount)]
            var gift = Gift(donor: user, allocations: parts, currency: PaymentNode.currency)
            gift.guest = guest
            guard let source else { return try await node.donations.give(gift, once: key) { respond($0.id.rawValue) } }
            return try await node.donations.give(gift, by: source, once: key) { respond($0.id.rawValue) }
        }.map { DonationID($0) }
    }

    @discardableResult
    func refund(_ gift: DonationID, of event: OwnedEvent) async throws -> Bool {
        try await send("refunds", as: event.owner) { node, key, respond in
            try await node.refunds.refund(gift, nil, reason: nil, by: event.owner, isPrivileged: false, once: key) {
                respond($0.id.rawValue)
            }
        } != nil
    }

    /// Sells one ticket of a new type.
    func sell(at event: OwnedEvent, to buyer: UserID, from source: CardSource?) async throws -> Bool {
        let type = try await send("ticket types", as: event.owner) { node, key, respond in
            func details(_ event: Event) -> TicketTypeDetails { TicketTypeDetails(name: "Seat", price: Self.amount) }
            return try await node.tickets.types.make(of: event.id, by: event.owner, once: key, details) {
                respond($0.id.rawValue)
            }
        }
        guard let type else { return false }
        let held = try await send("reservations", as: buyer) { node, key, respond in
            let draft = ReservationDraft(event: event.id, items: [.init(type: TicketTypeID(type), quantity: 1)])
            return try await node.tickets.reservations.reserve(draft, once: key) { respond($0.reservation.id.rawValue) }
        }
        guard let id = held.map({ ReservationID($0) }) else { return false }
        return try await send("tickets", as: buyer) { node, key, respond in
            let reservations = node.tickets.reservations
            guard let source else {
                return try await reservations.pay(id, fromWallet: true, once: key) { _ in respond(0) }
            }
            return try await reservations.pay(id, by: source, once: key) { _ in respond(0) }
        } != nil
    }

    /// Waits up to five seconds for a refund to reach a wallet, and meanwhile delivers the callbacks about refunds.
    @discardableResult
    func awaitRefund(to user: UserID) async throws -> Bool {
        for _ in 0..<10 {
            try await world.cluster.sleep(.milliseconds(500))
            try await world.client.attempt("the callbacks") { node in
                let now = Int64(node.database.estimatedNow.milliseconds)
                for event in sandbox.with({ $0.dueEvents(at: now) }) {
                    if case .refund = event.object { try await node.take(event) }
                    sandbox.perform(.delivered(event: event.id))
                }
            }
            if try await balance(of: user) ?? 0 > 0 { return true }
        }
        return false
    }
}

extension CardSource {
    static func card(_ card: SandboxCard) -> CardSource { .token(card.rawValue, returnURL: nil) }
}
