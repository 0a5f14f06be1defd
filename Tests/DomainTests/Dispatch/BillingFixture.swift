import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore

/// Lets a test act between an operation's first read and its transaction, where it mints its ids.
struct InterruptibleIDs: IdentifierSource {
    private let base = CountingIDs()
    private let pending = NIOLockedValueBox<(@Sendable () async throws -> Void)?>(nil)

    func beforeNextHomedID(_ action: @escaping @Sendable () async throws -> Void) {
        pending.withLockedValue { $0 = action }
    }

    func mint(_ count: Int) async throws -> [UInt64] { try await base.mint(count) }

    func mint(at homes: [Home]) async throws -> [UInt64] {
        if let action = pending.withLockedValue({ $0.take() }) { try await action() }
        return try await base.mint(at: homes)
    }

    func mintNow(at homes: [Home]) -> [UInt64]? { base.mintNow(at: homes) }
}

/// All domain services with the sandbox as their gateway, one organization and its requester Rita.
struct BillingFixture: DomainFixture {
    let maker: OrderMaker
    let rita: UserID
    let sandbox = SandboxWorld()
    let behaviors = CardFixture.BehaviorQueue()
    let ids = InterruptibleIDs()
    let workers: JobWorkers

    /// Runs a script, and then verifies the store and reconciles it with the gateway.
    static func run(start: UInt64 = 1_780_000_000_000, _ script: (BillingFixture) async throws -> Void) async throws {
        let world = try await BillingFixture(start: start)
        try await script(world)
        try await world.verify()
        for currency in try await LedgerBooks(world.services).balances().balances.map(\.money.currency) {
            let clearing = try await world.balance(.gatewayClearing, currency)
            expectEqual(-clearing, world.sandbox.balance(currency, at: world.now))
        }
    }

    init(start: UInt64) async throws {
        let model = ModelBackend(startMilliseconds: start)
        let services = Services(database: Database(model), ids: ids)
        let registry = ServiceRegistry(testing: services, gateway: behaviors.client(of: sandbox, model), limits: .usual)
        workers = JobWorkers(services, JobHandlers(registry.jobHandlers), .init(sleep: { _ in }))
        maker = try await OrderMaker(registry, model, manager: registry.signUp("mia"))
        rita = try await registry.signUp("rita")
    }

    var registry: ServiceRegistry { maker.registry }
    var model: ModelBackend { maker.model }
    var manager: UserID { maker.manager }
    var associate: UserID { maker.associate }

    var services: Services { maker.registry.services }
    var now: Int64 { Int64(maker.model.estimatedNow.milliseconds) }

    static func card(_ card: SandboxCard) -> OrderPaymentSource { .card(.token(card.rawValue, returnURL: nil)) }

    /// Returns an unpaid order of 15.00 USD plus 1.50 tax, with a commission of 2.25.
    func unpaid(promo: String? = nil) async throws -> Order {
        try await maker.finished(maker.service(), for: rita, promo: promo)
    }

    func topUp(_ amount: Int64, _ currency: Currency = TestDomain.usd, of user: UserID? = nil) async throws {
        let key = maker.key(user ?? rita)
        let result = try await maker.registry[TopUps.self].take(
            Money(amount, currency),
            by: .token("tok_ok", returnURL: nil),
            once: key
        ) { _ in
            RecordedResponse(status: 201, content: [])
        }
        try requireComparison(result.status, ==, 201)
    }

    @discardableResult
    func promo(
        _ code: String,
        _ reduction: PromoTerms.Reduction,
        max: Int64,
        budget: Int64,
        in currency: Currency = TestDomain.usd
    ) async throws -> DispatchPromo {
        let draft = DispatchPromoDraft(
            code: code,
            organization: .personal(maker.manager),
            currency: currency,
            reduction,
            maxDiscount: max,
            budget: budget
        )
        return try await maker.result {
            try await maker.registry[DispatchPromoCodes.self].create(
                draft,
                by: Actor(user: UserID(1), roles: .admin),
                once: nil,
                answer: $0
            )
        }
    }

    // MARK: At the gateway

    func intent(of order: Order) async throws -> String {
        let payment = try await maker.registry[Payments.self].stored(order.billing.payment?.id, of: order.requester)
        return try require(payment?.intent)
    }

    /// Charges a card payment back, delivers the callback, and returns the dispute's id.
    func chargeBack(_ order: Order, _ amount: Int64? = nil) async throws -> String {
        let intent = try await intent(of: order)
        let id = try require(sandbox.dispute(intent, amount: amount, at: now))
        try await maker.registry[Disputes.self].heard(ofDispute: id)
        return id
    }

    func decide(_ dispute: String, isWon: Bool) async throws {
        if isWon { sandbox.win(dispute: dispute, at: now) } else { sandbox.lose(dispute: dispute, at: now) }
        try await maker.registry[Disputes.self].heard(ofDispute: dispute)
    }

    // MARK: Balances

    func earnings() async throws -> Int64 {
        try await services.database.snapshot().associateBalance(of: maker.associate, in: TestDomain.usd)
    }

    func wallet() async throws -> Int64 {
        try await services.database.snapshot().balance(of: .wallet(rita), TestDomain.usd)
    }

    func balance(_ account: LedgerAccount.Platform, _ currency: Currency = TestDomain.usd) async throws -> Int64 {
        let all = try await LedgerBooks(services).balances().balances
        return all.first { $0.account == account && $0.money.currency == currency }?.money.amount ?? 0
    }

    /// The balances of the associate, tax, commission and promo.
    func books() async throws -> [Int64] {
        [try await earnings(), try await balance(.tax), try await balance(.commission), try await balance(.promo)]
    }

    func invoices() async throws -> [Invoice] {
        let actor = OrderMaker.actor(maker.manager)
        let page = PageRequest(limit: 1_000)
        let found = try await maker.registry[Invoices.self].list(
            of: .personal(maker.manager),
            year: nil,
            for: actor,
            page
        )
        return found.items.map(\.invoice).reversed()
    }
}
