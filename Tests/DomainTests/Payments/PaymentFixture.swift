import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// All services of one node with the sandbox gateway, and shortcuts for gifts, top-ups and tickets.
final class PaymentFixture: BooksFixture {
    static let day = 86_400

    let model: ModelBackend
    let world: SandboxWorld
    let outside: SimulatedOutbound
    let behaviors = CardFixture.BehaviorQueue()
    let node: PaymentNode

    var services: Services { node.registry.services }
    var payments: Payments { node.payments }
    var refunds: Refunds { node.refunds }
    var disputes: Disputes { node.disputes }
    var workers: JobWorkers { node.workers }
    var reconciliation: Reconciliation { node.registry[Reconciliation.self] }
    var gifts: RecurringGifts { node.registry[RecurringGifts.self] }
    var now: Int64 { Int64(model.estimatedNow.milliseconds) }

    /// - Parameter hasMail: Whether the node has real organizations and sends mail to `outside`.
    init(
        _ model: ModelBackend = ModelBackend(),
        _ world: SandboxWorld = SandboxWorld(),
        _ outside: SimulatedOutbound = SimulatedOutbound(seed: 1),
        _ ids: any IdentifierSource = CountingIDs(),
        hasMail: Bool = true
    ) {
        self.model = model
        self.world = world
        self.outside = outside
        let gateway = behaviors.client(of: world, model)
        node = PaymentNode(model, ids, gateway: gateway, outside: hasMail ? outside : nil, limits: .usual) { _ in }
    }

    // MARK: Requests

    static func answer(_ id: some Identifier) -> RecordedResponse {
        RecordedResponse(status: 201, content: Array("\(id.rawValue)".utf8))
    }

    func createUser(_ user: UserID) async throws { try await MoneyNode.createUser(user, in: services.database) }

    func guest(_ address: String) async throws -> UserID {
        try await services.database.transact { try await $0.guestUser(for: address, outside).id }.value
    }

    func key(_ user: UserID = TestDomain.donor) async throws -> RequestKey {
        TestDomain.key("\(try await services.ids.mint(1)[0])", user)
    }

    func event(of owner: UserID = TestDomain.organizer) async throws -> EventID {
        let draft = Events.Draft(owner: owner, currency: TestDomain.usd, details: .init(name: "Well"))
        return EventID(try await node.events.make(draft, once: nil) { Self.answer($0.id) }.ids[0])
    }

    func ticketType(of event: EventID, quantity: Int64) async throws -> TicketTypeID {
        var details = TicketTypeDetails(name: "Seat", price: 2_000)
        details.quantity = quantity
        let wanted = details
        func draft(_ event: Event) -> TicketTypeDetails { wanted }
        let made = try await node.tickets.types.make(of: event, by: TestDomain.organizer, once: nil, draft) {
            Self.answer($0.id)
        }
        return TicketTypeID(made.ids[0])
    }

    static let page = CardSource.checkout(returnURL: "https://gala.example.org/")
    static let card = CardSource.token("tok_ok", returnURL: nil)

    func gift(_ amount: Int64, to event: EventID, by donor: UserID = TestDomain.donor) -> Gift {
        Gift(donor: donor, allocations: [.init(event: event, amount: amount)], currency: TestDomain.usd)
    }

    @discardableResult
    func give(_ gift: Gift, by source: CardSource = PaymentFixture.card) async throws -> DonationID? {
        let made = try await node.donations.give(gift, by: source, once: key(gift.donor)) { Self.answer($0.id) }
        return made.ids.first.map { DonationID($0) }
    }

    @discardableResult
    func giveWeekly(_ amount: Int64, to event: EventID) async throws -> RecurringGiftID {
        let draft = RecurringGiftDraft(gift(amount, to: event), .weekly, from: .init(source: "tok_ok"))
        let made = try await gifts.make(draft, once: key(TestDomain.donor)) { Self.answer($0.id) }
        return RecurringGiftID(try require(made.ids.first))
    }

    func change(_ id: RecurringGiftID, _ change: RecurringGifts.Change) async throws {
        let version = try await gifts.gift(id, for: TestDomain.donor).version
        _ = try await gifts.change(id, change, seen: version, by: TestDomain.donor)
    }

    func topUp(_ amount: Int64) async throws {
        _ = try await node.topUps.take(Money(amount, TestDomain.usd), by: Self.card, once: key(TestDomain.donor)) {
            Self.answer($0.id)
        }
    }

    /// Returns nil if the place is not available.
    func reserve(_ type: TicketTypeID, at event: EventID, by user: UserID) async throws -> ReservationID? {
        let draft = ReservationDraft(event: event, items: [.init(type: type, quantity: 1)])
        let made = try await node.tickets.reservations.reserve(draft, once: key(user)) {
            Self.answer($0.reservation.id)
        }
        return made.ids.first.map { ReservationID($0) }
    }

    /// Returns the codes of the tickets.
    @discardableResult
    func pay(_ id: ReservationID?, by user: UserID, gift: Int64? = nil) async throws -> [String] {
        guard let id else { return [] }
        if let gift { try await node.registry[AddedGifts.self].set(gift, inSamePayment: true, for: id, by: user) }
        return try await node.tickets.reservations.pay(id, by: Self.card, once: key(user)) { shown in
            let words = ["-", "-"] + (shown.tickets ?? []).compactMap(\.code)
            return RecordedResponse(status: 200, content: Array(words.joined(separator: " ").utf8))
        }.codes
    }

    /// Pays on every open page that a payer was shown, and delivers all callbacks. Nobody knows the URL of a session
    /// whose creation's response was lost.
    func payOnPages() async throws {
        for session in world.sessions(at: now) where session.status == .open {
            let id = try require(session.parameters.metadata["payment"].flatMap { PaymentID($0) })
            if try await payments.find(id)?.checkout?.session == session.id { world.pay(session: session.id, at: now) }
        }
        try await callBack()
    }

    func callBack() async throws {
        for event in world.with({ $0.dueEvents(at: now) }) {
            try? await node.take(event)
            world.perform(.delivered(event: event.id), at: now)
        }
    }

    // MARK: Results

    var charges: [Int64] { world.charges(at: now).map(\.amount) }

    func lastCharge() throws -> String { try require(world.charges(at: now).last).id }

    func raised(by event: EventID) async throws -> Int64 {
        try await node.registry[Causes.self].totals(of: event).raised.amount
    }

    func donations(of user: UserID = TestDomain.donor) async throws -> [Donation] {
        try await MoneyNode.everything { try await node.donations.history(of: user, $0) }.reversed().map(\.record)
    }
}
