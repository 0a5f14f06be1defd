import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

/// All services with the sandbox gateway, whose fees the events bear: 1 % of a charge, and 1,500 for a dispute.
final class FeePlatform: BooksPlatform {
    let model = ModelBackend()
    let world = SandboxWorld()
    let behaviors = CardPlatform.BehaviorQueue()
    let node: PaymentNode

    var services: Services { node.registry.services }
    var payments: Payments { node.payments }
    var refunds: Refunds { node.refunds }
    var disputes: Disputes { node.disputes }
    var workers: JobWorkers { node.workers }

    init(_ wrap: (SandboxClient) -> any PaymentGateway = { $0 }) {
        let gateway = SandboxClient(
            world,
            now: { [model] in Int64(model.estimatedNow.milliseconds) },
            behavior: { [behaviors] in behaviors.take() }
        )
        node = PaymentNode(model, CountingIDs(), gateway: wrap(gateway), limits: .usual) { _ in }
        setBearer("recipient")
    }

    func setBearer(_ name: String) { node.registry[ClusterSettings.self].set(.feesBorneBy, to: name) }

    func key(_ user: UserID = TestPlatform.donor) async throws -> RequestKey {
        TestPlatform.key("\(try await services.ids.mint(1)[0])", user)
    }

    static func answer(_ id: some Identifier) -> RecordedResponse {
        RecordedResponse(status: 201, content: Array("\(id.rawValue)".utf8))
    }

    func event(of owner: UserID = TestPlatform.organizer) async throws -> EventID {
        let draft = Events.Draft(owner: owner, currency: TestPlatform.usd, details: .init(name: "Dinner"))
        return EventID(try await node.events.make(draft, once: nil) { Self.answer($0.id) }.ids[0])
    }

    func bring(_ event: EventID, to status: Event.Status) async throws {
        _ = try await node.events.bring(event, to: status, by: TestPlatform.organizer, once: nil) { _ in
            Self.answer(event)
        }
        try await runJobs()
    }

    /// Donates without running any job.
    ///
    /// - Parameter card: Nil for the wallet.
    @discardableResult
    func give(_ parts: [(EventID, Int64)], from card: String? = "tok_ok") async throws -> DonationID {
        let gift = Gift(
            donor: TestPlatform.donor,
            allocations: parts.map { .init(event: $0, amount: $1) },
            currency: TestPlatform.usd
        )
        let result =
            if let card {
                try await node.donations.give(gift, from: card, once: key()) { Self.answer($0.id) }
            } else {
                try await node.donations.give(gift, once: key()) { Self.answer($0.id) }
            }
        return DonationID(try require(result.ids.first))
    }

    func topUp(_ amount: Int64) async throws {
        _ = try await node.topUps.take(Money(amount, TestPlatform.usd), from: "tok_ok", once: key()) {
            Self.answer($0.id)
        }
    }

    @discardableResult
    func refund(_ id: DonationID, _ part: Gift.Allocation? = nil) async throws -> IdempotentResult {
        let user = TestPlatform.organizer
        let parts = part.map { [$0] }
        return try await refunds.refund(id, parts, reason: nil, by: user, isPrivileged: false, once: key(user)) {
            Self.answer($0.id)
        }
    }

    func pass(_ seconds: Int) async throws {
        model.advance(by: .seconds(seconds))
        try await runJobs()
    }

    func fees(of event: EventID) async throws -> Int64 { try await balance(of: event).gifts.fees }

    func payable(of event: EventID) async throws -> Int64 { try await payouts.outlook(of: event).payableGifts }

    func raised(by event: EventID) async throws -> Int64 {
        try await node.registry[Causes.self].totals(of: event).raised.amount
    }

    /// Reconciles, runs the jobs, and returns the differences and the violated invariants.
    func breaches() async throws -> [String] {
        let differences = try await node.registry[Reconciliation.self].run().differences.map(\.detail)
        try await runJobs()
        return try await differences + Verification(services.database).run().breaches.map(\.detail)
    }
}
