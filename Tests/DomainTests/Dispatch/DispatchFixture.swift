import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDispatch

/// All domain services on a model store. Mia manages the organization, which is her personal one, and Rita requests.
/// Positions expire after 120 seconds.
struct DispatchFixture: DomainFixture {
    let model: ModelBackend
    let registry: ServiceRegistry
    let mia: UserID
    let rita: UserID
    let workers: JobWorkers

    /// Runs a script, and then verifies the store.
    static func run(_ script: (DispatchFixture) async throws -> Void) async throws {
        let world = try await DispatchFixture()
        try await script(world)
        try await world.verify()
    }

    init() async throws {
        model = ModelBackend()
        let services = Services(database: Database(model), ids: CountingIDs())
        registry = ServiceRegistry(testing: services)
        workers = JobWorkers(services, JobHandlers(registry.jobHandlers), .init(sleep: { _ in }))
        mia = try await registry.signUp("mia")
        rita = try await registry.signUp("rita")
    }

    var services: Services { registry.services }
    var dispatchServices: DispatchServices { registry[DispatchServices.self] }
    var associates: Associates { registry[Associates.self] }
    var requests: DispatchRequests { registry[DispatchRequests.self] }
    var offers: DispatchOffers { registry[DispatchOffers.self] }
    var organization: OrganizationID { .personal(mia) }
    var now: Instant { registry.services.now }

    /// Runs an operation without an idempotency key, and returns the value that it would respond with.
    func result<Value>(
        _ operation: ((Value) -> RecordedResponse) async throws -> IdempotentResult
    ) async throws -> Value {
        var value: Value?
        _ = try await operation { found in
            value = found
            return RecordedResponse(status: 200, content: [])
        }
        return try require(value)
    }

    // MARK: People and places

    func user(_ name: String) async throws -> UserID { try await registry.signUp(name) }

    /// Returns the point that is so far north of the place of requests.
    static func point(_ meters: Int = 0) throws -> GeoPoint {
        try require(GeoPoint(latitude: 47 + Double(meters) / 111_195, longitude: 8))
    }

    func move(_ user: UserID, to meters: Int) throws {
        try registry[Positions.self].report(try Self.point(meters), accuracyMeters: 5, at: now, of: user)
    }

    /// Signs up an associate who is online and reachable.
    func associate(
        _ name: String,
        at meters: Int = 100,
        skills: [String] = [],
        zones: [String]? = nil
    ) async throws -> UserID {
        let user = try await user(name)
        _ = try await associates.engage(user, in: organization, skills: skills, zones: zones, by: mia)
        try move(user, to: meters)
        _ = try await associates.setShift(online: true, of: user)
        return user
    }

    // MARK: From the service to the order

    /// Creates a service for 10.00 USD and 0.50 a minute in the zone "City", which has a radius of 20 km.
    func service(_ change: (inout DispatchService.Details) -> Void = { _ in }) async throws -> DispatchServiceID {
        var terms = ServiceTerms(currency: try require(Currency("USD")))
        terms.baseFee = 1_000
        terms.minuteFee = 50
        terms.cancelFee = 500
        let zone = ServiceZone(name: "City", center: try Self.point(), radiusMeters: 20_000)
        var details = DispatchService.Details(name: "Cheer", zones: [zone], terms: terms)
        change(&details)
        let made: DispatchService = try await result {
            try await dispatchServices.create(details, in: organization, by: mia, once: nil, answer: $0)
        }
        return made.id
    }

    func request(
        _ service: DispatchServiceID,
        by user: UserID? = nil,
        _ change: (inout RequestDetails) -> Void = { _ in }
    ) async throws -> DispatchRequestID {
        var details = RequestDetails(place: try Self.point())
        change(&details)
        let made: DispatchRequestView = try await result {
            try await requests.create(details, service: service, by: user ?? rita, once: nil, answer: $0)
        }
        return made.request.id
    }

    func read(_ id: DispatchRequestID) async throws -> DispatchRequest {
        try await requests.request(id, for: mia).request
    }

    /// Returns the associate who has the request's open offer.
    func asked(_ id: DispatchRequestID) async throws -> UserID? { try await read(id).openOffer?.associate }

    func offer(to user: UserID) async throws -> DispatchOfferID {
        let status = try await associates.status(of: user)
        return try require(status.offer).id
    }

    /// Accepts an offer, by default the associate's open one.
    @discardableResult
    func accept(_ user: UserID, _ id: DispatchOfferID? = nil) async throws -> Order {
        let offer = if let id { id } else { try await offer(to: user) }
        let view: OrderView = try await result { try await offers.accept(offer, by: user, once: nil, answer: $0) }
        return view.order
    }

    @discardableResult
    func decline(_ user: UserID, _ id: DispatchOfferID? = nil) async throws -> DispatchOffer {
        let offer = if let id { id } else { try await offer(to: user) }
        return try await result { try await offers.decline(offer, by: user, once: nil, answer: $0) }
    }

    @discardableResult
    func cancel(_ id: DispatchRequestID, by user: UserID? = nil) async throws -> DispatchRequestView {
        try await result { try await requests.cancel(id, by: user ?? rita, once: nil, answer: $0) }
    }

    @discardableResult
    func take(_ step: OrderStep, on order: OrderID, by user: UserID) async throws -> Order {
        let actor = Actor(user: user, roles: .donor)
        let view: OrderView = try await result {
            try await registry[Orders.self].take(step, on: order, by: actor, once: nil, answer: $0)
        }
        return view.order
    }
}
