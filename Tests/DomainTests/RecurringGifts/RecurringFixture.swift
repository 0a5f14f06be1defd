import Domain
import DomainHarness
import KVStore
import ModelStore

@testable import DomainCore
@testable import DomainDonations
@testable import DomainNotifications
@testable import DomainRecurringGifts

/// The money services with recurring gifts, and shortcuts for common requests.
struct RecurringFixture: DomainFixture {
    let cards: CardFixture
    let gifts: RecurringGifts
    let notifications: Notifications
    let workers: JobWorkers

    static let day = 86_400
    /// The requests for earlier charges, which precede a renewal's intent.
    static let lookups: [SandboxClient.Behavior] = [.healthy, .healthy]

    var money: TestDomain { cards.money }
    var model: ModelBackend { cards.model }
    var services: Services { cards.services }

    /// - Parameters:
    ///   - start: The initial cluster time.
    ///   - cluster: The cluster name for the effects setting; nil to ignore the setting.
    init(start: Instant? = nil, cluster: String? = nil) {
        let model = start.map { ModelBackend(startMilliseconds: $0.milliseconds) } ?? ModelBackend()
        self.init(CardFixture(TestDomain(model)), cluster: cluster)
    }

    /// - Parameter sleep: Throws if the node has crashed.
    init(
        _ cards: CardFixture,
        cluster: String? = nil,
        sleep: @escaping @Sendable (Duration) async throws -> Void = { _ in }
    ) {
        self.cards = cards
        let settings = NotificationSettings()
        let reconciliation = Reconciliation(
            cards.services,
            payments: cards.payments,
            refunds: cards.refunds,
            disputes: cards.disputes
        )
        gifts = RecurringGifts(
            cards.services,
            donations: cards.donations,
            reconciliation: reconciliation,
            notifications: settings
        )
        notifications = Notifications(
            cards.services,
            settings,
            organizers: TestDomain.OneOrganizer(),
            secrets: SeededSecrets(),
            outside: AcceptingTransport(),
            bodies: TestBodies()
        )
        let handlers = cards.payments.handlers + cards.refunds.handlers + gifts.handlers + notifications.handlers
        workers = JobWorkers(
            cards.services,
            JobHandlers(handlers),
            .init(sleep: sleep),
            effects: cluster.map { Effects(cards.services, cluster: $0) }
        )
    }

    /// Notifications need a user record.
    func createDonor() async throws {
        try await MoneyNode(model, cards.services.ids).createUser(TestDomain.donor)
    }

    func runJobsEachDay(for days: Int) async throws { try await runJobs(after: .days(days), steps: days) }

    /// - Parameter card: Nil for the wallet.
    @discardableResult
    func make(
        _ allocations: [(EventID, Int64)],
        _ interval: GiftInterval = .monthly,
        from card: String? = nil,
        returnURL: String? = nil,
        key: String = "r"
    ) async throws -> IdempotentResult {
        let gift = Gift(
            donor: TestDomain.donor,
            allocations: allocations.map { Gift.Allocation(event: $0.0, amount: $0.1) },
            currency: TestDomain.usd
        )
        let source = card.map { RecurringGiftDraft.Card(source: $0, returnURL: returnURL) }
        let key = TestDomain.key(key, route: "POST /v1/recurring-gifts")
        return try await gifts.make(RecurringGiftDraft(gift, interval, from: source), once: key) { gift in
            RecordedResponse(
                status: gift.status == .processing ? 202 : 201,
                content: Array("\(gift.id) \(gift.lastDonation)".utf8)
            )
        }
    }

    func gift(_ made: IdempotentResult) async throws -> RecurringGift {
        try await gifts.gift(RecurringGiftID(made.ids[0]), for: TestDomain.donor).record
    }

    @discardableResult
    func change(_ made: IdempotentResult, _ change: RecurringGifts.Change) async throws -> RecurringGift {
        let id = RecurringGiftID(made.ids[0])
        let version = try await gifts.gift(id, for: TestDomain.donor).version
        return try await gifts.change(id, change, seen: version, by: TestDomain.donor).record
    }

    /// The statuses of the donor's donations, oldest first.
    func outcomes() async throws -> [Donation.Status] {
        let history = try await MoneyNode.everything {
            try await cards.donations.history(of: TestDomain.donor, $0)
        }
        return history.reversed().map(\.record.status)
    }

    /// The kinds of the donor's notifications, oldest first, without receipts.
    func notices() async throws -> [String] {
        let all = try await MoneyNode.everything { try await notifications.inbox.list(of: TestDomain.donor, $0) }
        return all.reversed().map(\.kind).filter { $0 != "donation-receipt" }
    }

    func now() -> Instant { model.estimatedNow.instant }
}
