import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox

@testable import DomainCore
@testable import DomainDonations
@testable import DomainPayments

/// The money services with the sandbox gateway, and shortcuts for common requests.
struct CardFixture: BooksFixture {
    let model: ModelBackend
    let world: SandboxWorld
    let behaviors = BehaviorQueue()
    let services: Services
    let payments: Payments
    let topUps: TopUps
    let donations: Donations
    let refunds: Refunds
    let disputes: Disputes
    let money: TestDomain
    let workers: JobWorkers

    /// The behaviors of the next gateway requests. Later requests are healthy.
    final class BehaviorQueue: Sendable {
        private let next = NIOLockedValueBox<[SandboxClient.Behavior]>([])

        var remaining: Int { next.withLockedValue { $0.count } }

        func set(_ behaviors: [SandboxClient.Behavior]) { next.withLockedValue { $0 = behaviors } }

        func take() -> SandboxClient.Behavior {
            next.withLockedValue { $0.isEmpty ? .healthy : $0.removeFirst() }
        }

        /// Returns a client of the sandbox that takes its behaviors from this queue, and its time from `model`.
        func client(
            of sandbox: SandboxWorld,
            _ model: ModelBackend,
            callBack: @escaping @Sendable (SandboxEvent) async -> Void = { _ in }
        ) -> SandboxClient {
            SandboxClient(
                sandbox,
                now: { Int64(model.estimatedNow.milliseconds) },
                behavior: { self.take() },
                callBack: callBack
            )
        }
    }

    /// - Parameters:
    ///   - backend: This node's view of the store of `money`; nil to use the model directly.
    ///   - more: Purposes besides top-ups and donations.
    ///   - gateway: Wraps the sandbox's client, or returns nil to leave only the built-in gateway.
    init(
        _ money: TestDomain = TestDomain(),
        world: SandboxWorld = SandboxWorld(),
        backend: (any TransactionBackend)? = nil,
        more: [any PaymentPurpose] = [],
        policy: SecurityPolicy = SecurityPolicy(),
        gateway: (SandboxClient) -> (any PaymentGateway)? = { $0 }
    ) {
        self.money = money
        self.world = world
        let model = money.model
        self.model = model
        let services = Services(database: Database(backend ?? model), ids: money.services.ids)
        self.services = services
        let purposes: [any PaymentPurpose] = [TopUpPurpose(services), DonationPurpose(services)]
        let heard = NIOLockedValueBox<Payments?>(nil)
        let client = behaviors.client(of: world, model) { event in
            guard case .intent(let intent) = event.object else { return }
            let payment = intent.metadata["payment"].flatMap { PaymentID($0) }
            try? await heard.withLockedValue { $0 }?.heard(ofIntent: intent.id, payment: payment)
        }
        var payments = Payments(services, gateway: gateway(client), purposes: purposes + more)
        payments.cardTesting = CardTesting(services, policy: policy, mode: payments.ledger.gatewayMode)
        self.payments = payments
        heard.withLockedValue { [payments] in $0 = payments }
        topUps = TopUps(services, gateway: SandboxGateway(), payments: payments)
        donations = Donations(services, payments: payments)
        disputes = Disputes(services, payments: payments)
        refunds = Refunds(services, payments: payments, organizers: TestDomain.OneOrganizer())
        let payouts = Payouts(services, organizers: TestDomain.OneOrganizer())
        let handlers = JobHandlers(payments.handlers + refunds.handlers + payouts.handlers)
        workers = JobWorkers(services, handlers, .init(sleep: { _ in }))
    }

    func runJobsEachSecond(for seconds: Int) async throws {
        try await runJobs(after: .seconds(seconds), steps: seconds)
    }

    /// Delivers the callbacks that are due, each as often as the gateway sends it.
    func callBack() async throws {
        let now = Int64(model.estimatedNow.milliseconds)
        for event in world.with({ $0.dueEvents(at: now) }) {
            switch event.object {
            case .intent(let intent):
                let payment = intent.metadata["payment"].flatMap { PaymentID($0) }
                try await payments.heard(ofIntent: intent.id, payment: payment)
            case .refund(let refund): try await refunds.heard(ofRefund: refund.id)
            case .dispute(let dispute): try await disputes.heard(ofDispute: dispute.id)
            case .session(let session):
                guard let payment = session.parameters.metadata["payment"].flatMap({ PaymentID($0) }) else { break }
                try await payments.heard(ofSession: session.id, payment: payment)
            case .payout: break
            }
            _ = world.with { $0.perform(.delivered(event: event.id), at: now) }
        }
    }

    @discardableResult
    func give(
        _ allocations: [(EventID, Int64)],
        from source: String = "tok_ok",
        returnURL: String? = nil,
        by user: UserID = TestDomain.donor,
        key: String
    ) async throws -> IdempotentResult {
        let gift = Gift(
            donor: user,
            allocations: allocations.map { Gift.Allocation(event: $0.0, amount: $0.1) },
            currency: TestDomain.usd,
            message: "Good luck"
        )
        let key = TestDomain.key(key, user, route: "POST /v1/donations")
        return try await donations.give(gift, from: source, returnURL: returnURL, once: key) { donation in
            let ids = [donation.id.rawValue] + donation.legs.map(\.transfer.rawValue)
            return RecordedResponse(
                status: donation.status == .succeeded ? 201 : 202,
                content: Array(ids.map(String.init).joined(separator: " ").utf8)
            )
        }
    }

    @discardableResult
    func take(_ amount: Int64, from source: String = "tok_ok", key: String) async throws -> IdempotentResult {
        let key = TestDomain.key(key, route: "POST /v1/wallet/top-ups")
        return try await topUps.take(Money(amount, TestDomain.usd), from: source, once: key) { topUp in
            RecordedResponse(
                status: topUp.status == .succeeded ? 201 : 202,
                content: Array(topUp.id.description.utf8)
            )
        }
    }

    @discardableResult
    func refund(
        _ donation: UInt64,
        _ parts: [(EventID, Int64)]? = nil,
        by user: UserID = TestDomain.organizer,
        key: String
    ) async throws -> IdempotentResult {
        try await refunds.refund(
            DonationID(donation),
            parts?.map { Gift.Allocation(event: $0.0, amount: $0.1) },
            reason: "Rained off",
            by: user,
            isPrivileged: false,
            once: TestDomain.key(key, user, route: "POST refunds")
        ) { refund in
            RecordedResponse(
                status: refund.status == .succeeded ? 201 : 202,
                content: Array(refund.id.description.utf8)
            )
        }
    }

    func status(of donation: UInt64, by user: UserID = TestDomain.donor) async throws -> Donation.Status {
        try await donations.donation(DonationID(donation), for: user, isPrivileged: false).record.status
    }

    func raised(by event: EventID) async throws -> Int64 { try await money.causes.totals(of: event).raised.amount }

    /// Returns invariant violations, and differences between the ledger and the gateway.
    func breaches() async throws -> [String] {
        var breaches = try await money.breaches()
        let snapshot = try await services.database.snapshot()
        var clearing: Int64 = 0
        for home in try await snapshot.homesInUse() {
            clearing += try await snapshot.balance(of: .platform(.gatewayClearing, home), TestDomain.usd)
        }
        let now = Int64(model.estimatedNow.milliseconds)
        let balance = world.with { $0.balance(at: now) }.reduce(0) { $0 + $1.amount }
        let other = try await takenWithoutCards(snapshot)
        if -clearing != balance + other {
            breaches.append("the gateway has \(balance), the accounts say \(-clearing - other)")
        }
        return breaches
    }

    /// The sum of top-ups through the built-in gateway, which the sandbox's balance does not include.
    private func takenWithoutCards(_ snapshot: Snapshot) async throws -> Int64 {
        var sum: Int64 = 0
        var range = DomainKey.everything
        while true {
            let page = try await snapshot.scan(range, limit: 500)
            for item in page.entries {
                guard try KeyReader(item.key).table == .topUps else { continue }
                let topUp = try Stored<TopUp>(item.entry, at: item.key).record
                if topUp.payment == nil, topUp.status == .succeeded { sum += topUp.money.amount }
            }
            guard let next = page.next else { return sum }
            range = KeyRange(next, range.upper)
        }
    }
}
