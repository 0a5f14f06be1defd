import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainPayments

/// All services on a model store that can be backed up and restored. The gateway and the mail server live on.
final class RestorablePlatform: BooksPlatform {
    struct Backup {
        let entries: [EntryPage.Entry]
        let timestamp: Timestamp
    }

    static let day = 86_400

    let model: ModelBackend
    let world: SandboxWorld
    let outside: SimulatedOutbound
    let behaviors = CardPlatform.BehaviorQueue()
    let node: PaymentNode

    var services: Services { node.registry.services }
    var payments: Payments { node.payments }
    var refunds: Refunds { node.refunds }
    var disputes: Disputes { node.disputes }
    var workers: JobWorkers { node.workers }
    var reconciliation: Reconciliation { node.registry[Reconciliation.self] }
    var gifts: RecurringGifts { node.registry[RecurringGifts.self] }
    var now: Int64 { Int64(model.estimatedNow.milliseconds) }

    private init(
        _ model: ModelBackend,
        _ world: SandboxWorld,
        _ outside: SimulatedOutbound,
        _ ids: any IdentifierSource
    ) {
        self.model = model
        self.world = world
        self.outside = outside
        let gateway = SandboxClient(
            world,
            now: { Int64(model.estimatedNow.milliseconds) },
            behavior: { [behaviors] in behaviors.take() }
        )
        node = PaymentNode(model, ids, gateway: gateway, outside: outside, limits: .usual) { _ in }
    }

    /// Returns a platform with an organizer and a donor, whose ledger has its id and, if `hasMode`, its mode.
    static func make(hasMode: Bool = true) async throws -> RestorablePlatform {
        let platform = RestorablePlatform(ModelBackend(), SandboxWorld(), SimulatedOutbound(seed: 1), CountingIDs())
        for user in [TestPlatform.organizer, TestPlatform.donor] { try await platform.createUser(user) }
        if hasMode { try await platform.payments.ledger.requireMatchingMode() }
        _ = try await platform.payments.ledger.id()
        return platform
    }

    // MARK: Disasters

    func backUp() async throws -> Backup {
        Backup(entries: model.contents, timestamp: try await services.database.snapshot().timestamp)
    }

    /// Starts from a disk image, so nothing tells the cluster that it has a gap.
    func boot(_ image: Backup, after seconds: Int = 60) -> RestorablePlatform {
        let platform = successor(after: seconds)
        for row in image.entries { platform.model.restore(row.key, row.entry) }
        return platform
    }

    /// Restores a backup into a new cluster, whose effects are held.
    func restore(_ backup: Backup, after seconds: Int = 60) async throws -> RestorablePlatform {
        let platform = successor(after: seconds)
        let restore = ClusterRestore(platform.services, cluster: "harness")
        _ = try await restore.join(expectsRestore: true)
        let source = RestoreState.Source(cluster: "lost", timestamp: backup.timestamp, keys: 0)
        _ = try await restore.begin(source, level: model.level.rawValue)
        // The model cannot commit versions in the past.
        for row in backup.entries { platform.model.restore(row.key, row.entry) }
        platform.model.advance(by: ClusterRestore.idMargin + .seconds(1))
        try require(try await restore.finish().isOpen)
        return platform
    }

    private func successor(after seconds: Int) -> RestorablePlatform {
        world.loseCallbacks(at: now)
        let model = ModelBackend(startMilliseconds: UInt64(now) + UInt64(seconds) * 1_000)
        return RestorablePlatform(model, world, outside, services.ids)
    }

    func releaseEffects() async throws {
        let effects = Effects(services, cluster: "harness")
        _ = try await effects.set(.run, nil, ifVersion: effects.setting().version, by: nil)
        try await pass(3)
    }

    // MARK: Requests

    func createUser(_ user: UserID) async throws { try await MoneyNode.createUser(user, in: services.database) }

    func guest(_ address: String) async throws -> UserID {
        try await services.database.transact { try await $0.guestUser(for: address, outside).id }.value
    }

    func key(_ user: UserID) async throws -> RequestKey {
        TestPlatform.key("\(try await services.ids.mint(1)[0])", user)
    }

    func event() async throws -> EventID {
        let draft = Events.Draft(
            owner: TestPlatform.organizer,
            currency: TestPlatform.usd,
            details: .init(name: "Well")
        )
        return EventID(try await node.events.make(draft, once: nil) { FeePlatform.answer($0.id) }.ids[0])
    }

    func ticketType(of event: EventID, quantity: Int64) async throws -> TicketTypeID {
        var details = TicketTypeDetails(name: "Seat", price: 2_000)
        details.quantity = quantity
        let wanted = details
        func draft(_ event: Event) -> TicketTypeDetails { wanted }
        let made = try await node.tickets.types.make(of: event, by: TestPlatform.organizer, once: nil, draft) {
            FeePlatform.answer($0.id)
        }
        return TicketTypeID(made.ids[0])
    }

    static let page = CardSource.checkout(returnURL: "https://gala.example.org/")
    static let card = CardSource.token("tok_ok", returnURL: nil)

    func gift(_ amount: Int64, to event: EventID, by donor: UserID = TestPlatform.donor) -> Gift {
        Gift(donor: donor, allocations: [.init(event: event, amount: amount)], currency: TestPlatform.usd)
    }

    @discardableResult
    func give(_ gift: Gift, by source: CardSource = RestorablePlatform.card) async throws -> DonationID? {
        let made = try await node.donations.give(gift, by: source, once: key(gift.donor)) { FeePlatform.answer($0.id) }
        return made.ids.first.map { DonationID($0) }
    }

    @discardableResult
    func giveWeekly(_ amount: Int64, to event: EventID) async throws -> RecurringGiftID {
        let draft = RecurringGiftDraft(gift(amount, to: event), .weekly, from: .init(source: "tok_ok"))
        let made = try await gifts.make(draft, once: key(TestPlatform.donor)) { FeePlatform.answer($0.id) }
        return RecurringGiftID(try require(made.ids.first))
    }

    func change(_ id: RecurringGiftID, _ change: RecurringGifts.Change) async throws {
        let version = try await gifts.gift(id, for: TestPlatform.donor).version
        _ = try await gifts.change(id, change, seen: version, by: TestPlatform.donor)
    }

    func topUp(_ amount: Int64) async throws {
        _ = try await node.topUps.take(Money(amount, TestPlatform.usd), by: Self.card, once: key(TestPlatform.donor)) {
            FeePlatform.answer($0.id)
        }
    }

    /// Returns nil if the place is not available.
    func reserve(_ type: TicketTypeID, at event: EventID, by user: UserID) async throws -> ReservationID? {
        let draft = ReservationDraft(event: event, items: [.init(type: type, quantity: 1)])
        let made = try await node.tickets.reservations.reserve(draft, once: key(user)) {
            FeePlatform.answer($0.reservation.id)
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

    func pass(_ seconds: Int) async throws {
        model.advance(by: .seconds(seconds))
        try await workers.drain()
    }

    // MARK: Results

    var charges: [Int64] { world.charges(at: now).map(\.amount) }

    func lastCharge() throws -> String { try require(world.charges(at: now).last).id }

    func raised(by event: EventID) async throws -> Int64 {
        try await node.registry[Causes.self].totals(of: event).raised.amount
    }

    func donations(of user: UserID = TestPlatform.donor) async throws -> [Donation] {
        try await MoneyNode.everything { try await node.donations.history(of: user, $0) }.reversed().map(\.record)
    }

    /// Reconciles, runs the jobs that follow, and expects sound books.
    ///
    /// - Returns: The differences.
    func reconcile(sourceLocation: SourceLocation = #_sourceLocation) async throws -> [ReconciliationReport.Difference]
    {
        _ = try await reconciliation.run()
        try await workers.drain()
        let report = try await reconciliation.run()
        let breaches = try await Verification(services.database).run().breaches.map(\.detail)
        expectEqual(breaches, [], sourceLocation: sourceLocation)
        expectAll(report.balances, sourceLocation: sourceLocation) { $0.difference == 0 }
        return report.differences
    }
}
