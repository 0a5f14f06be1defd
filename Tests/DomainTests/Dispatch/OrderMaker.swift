import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

/// Takes orders of a manager's personal organization through matching and the work, and pays and refunds them.
///
/// The organization has one associate.
struct OrderMaker: Sendable {
    let registry: ServiceRegistry
    let model: ModelBackend
    let manager: UserID
    let associate: UserID
    private let keys = NIOLockedValueBox(0)

    init(_ registry: ServiceRegistry, _ model: ModelBackend, manager: UserID) async throws {
        self.registry = registry
        self.model = model
        self.manager = manager
        associate = try await registry.signUp("helper\(manager)")
        registry[ClusterSettings.self].set(.dispatchDebtLimit, to: Int(Money.greatestAmount))
        let associates = registry[Associates.self]
        _ = try await associates.engage(associate, in: .personal(manager), skills: [], zones: nil, by: manager)
        _ = try await associates.setShift(online: true, of: associate)
    }

    static func actor(_ user: UserID) -> Actor { Actor(user: user, roles: .donor) }

    func key(_ user: UserID) -> RequestKey {
        let number = keys.withLockedValue { number in
            number += 1
            return number
        }
        return TestDomain.key("o\(manager)-\(number)", user)
    }

    /// Returns the value that an operation responds with, or throws its refusal.
    func result<Value>(
        _ operation: ((Value) -> RecordedResponse) async throws -> IdempotentResult
    ) async throws -> Value {
        var value: Value?
        let result = try await operation { found in
            value = found
            return RecordedResponse(status: 200, content: [])
        }
        if case .refused(let error) = result.conclusion { throw error }
        return try require(value)
    }

    // MARK: The work

    /// By default 10.00 USD and 0.50 a minute, with 10 % tax.
    func service(
        _ name: String = "Cheer",
        in currency: Currency = TestDomain.usd,
        surcharge: Int64 = 0,
        _ change: (inout ServiceTerms) -> Void = { _ in }
    ) async throws -> DispatchServiceID {
        var terms = ServiceTerms(currency: currency)
        terms.baseFee = 1_000
        terms.minuteFee = 50
        terms.cancelFee = 500
        terms.taxBasisPoints = 1_000
        terms.paymentSeconds = 86_400
        change(&terms)
        let zone = ServiceZone(
            name: "City",
            center: try DispatchFixture.point(),
            radiusMeters: 20_000,
            surcharge: surcharge
        )
        let details = DispatchService.Details(name: name, zones: [zone], terms: terms)
        let made: DispatchService = try await result {
            try await registry[DispatchServices.self].create(
                details,
                in: .personal(manager),
                by: manager,
                once: nil,
                answer: $0
            )
        }
        return made.id
    }

    func arrived(
        _ service: DispatchServiceID,
        for requester: UserID,
        promo: String? = nil,
        event: EventID? = nil
    ) async throws -> Order {
        let place = try DispatchFixture.point()
        try registry[Positions.self].report(place, accuracyMeters: 5, at: registry.services.now, of: associate)
        var details = RequestDetails(place: place)
        details.promoCode = promo
        details.event = event
        let _: DispatchRequestView = try await result {
            try await registry[DispatchRequests.self].create(
                details,
                service: service,
                by: requester,
                once: nil,
                answer: $0
            )
        }
        let status = try await registry[Associates.self].status(of: associate)
        let offer = try require(status.offer).id
        let view: OrderView = try await result {
            try await registry[DispatchOffers.self].accept(offer, by: associate, once: nil, answer: $0)
        }
        return try await take(.arrive(code: nil), on: view.order.id, by: associate)
    }

    func finished(
        _ service: DispatchServiceID,
        for requester: UserID,
        minutes: Int = 10,
        promo: String? = nil,
        event: EventID? = nil
    ) async throws -> Order {
        let order = try await arrived(service, for: requester, promo: promo, event: event)
        try await take(.start(code: order.code), on: order.id, by: associate)
        // The model's clock also advances a little with every call.
        model.advance(by: .seconds(minutes * 60 - 30))
        return try await take(.stop, on: order.id, by: associate)
    }

    @discardableResult
    func take(_ step: OrderStep, on id: OrderID, by user: UserID) async throws -> Order {
        let view: OrderView = try await result {
            try await registry[Orders.self].take(step, on: id, by: Self.actor(user), once: nil, answer: $0)
        }
        return view.order
    }

    func read(_ id: OrderID) async throws -> Order {
        try await registry[Orders.self].order(id, for: Self.actor(manager)).order
    }

    // MARK: The money

    @discardableResult
    func pay(_ order: Order, _ source: OrderPaymentSource, tip: Int64 = 0) async throws -> Order {
        let actor = Self.actor(order.requester)
        let key = key(order.requester)
        let view: OrderView = try await result {
            try await registry[OrderPayments.self].pay(
                order.id,
                with: source,
                tip: tip,
                by: actor,
                once: key,
                answer: $0
            )
        }
        return view.order
    }

    @discardableResult
    func confirmCash(
        _ id: OrderID,
        received: Bool = true,
        tip: Int64? = nil,
        by user: UserID? = nil
    ) async throws -> Order {
        let actor = Self.actor(user ?? associate)
        let key = key(user ?? associate)
        let view: OrderView = try await result {
            try await registry[OrderPayments.self].confirmCash(
                id,
                received: received,
                tip: tip,
                by: actor,
                once: key,
                answer: $0
            )
        }
        return view.order
    }

    @discardableResult
    func refund(_ id: OrderID, _ amount: Int64? = nil) async throws -> OrderRefund {
        let actor = Self.actor(manager)
        let key = key(manager)
        return try await result {
            try await registry[OrderRefunds.self].refund(
                id,
                amount: amount,
                reason: "Late",
                by: actor,
                once: key,
                answer: $0
            )
        }
    }
}
