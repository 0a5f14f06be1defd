import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

extension PaymentFixture {
    /// Returns a fixture without mail, whose events bear the gateway's fees: 1 % of a charge, and 1,500 for a dispute.
    static func withFees() -> PaymentFixture {
        let fixture = PaymentFixture(hasMail: false)
        fixture.setBearer("recipient")
        return fixture
    }

    func setBearer(_ name: String) { node.registry[ClusterSettings.self].set(.feesBorneBy, to: name) }

    func bring(_ event: EventID, to status: Event.Status) async throws {
        _ = try await node.events.bring(event, to: status, by: TestDomain.organizer, once: nil) { _ in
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
            donor: TestDomain.donor,
            allocations: parts.map { .init(event: $0, amount: $1) },
            currency: TestDomain.usd
        )
        let result =
            if let card {
                try await node.donations.give(gift, from: card, once: key()) { Self.answer($0.id) }
            } else {
                try await node.donations.give(gift, once: key()) { Self.answer($0.id) }
            }
        return DonationID(try require(result.ids.first))
    }

    @discardableResult
    func refund(_ id: DonationID, _ part: Gift.Allocation? = nil) async throws -> IdempotentResult {
        let user = TestDomain.organizer
        let parts = part.map { [$0] }
        return try await refunds.refund(id, parts, reason: nil, by: user, isPrivileged: false, once: key(user)) {
            Self.answer($0.id)
        }
    }

    func fees(of event: EventID) async throws -> Int64 { try await balance(of: event).gifts.fees }

    func payable(of event: EventID) async throws -> Int64 { try await payouts.outlook(of: event).payableGifts }

    /// Reconciles, runs the jobs, and returns the differences and the violated invariants.
    func breaches() async throws -> [String] {
        let differences = try await node.registry[Reconciliation.self].run().differences.map(\.detail)
        try await runJobs()
        return try await differences + Verification(services.database).run().breaches.map(\.detail)
    }
}
