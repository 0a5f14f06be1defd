import Domain
package import DomainHarness
import KVStore
import PaymentSandbox
import Raft
package import Simulation

/// Card money that also moves outside Gala, at a simulated cluster under faults.
///
///     opening   two events that take gifts and sell tickets
///     faults    ``CardPayer``: gifts, top-ups and tickets by token, on the hosted page and from wallets; ticket refunds
///               ``EventStaff``: refunds, payouts, write-offs, closed and cancelled events, reconciliation
///               ``GatewayActors``: dashboard refunds, disputes, exchange rates, an expiring key, lost callbacks
///     closing   open sessions expire, disputes and payouts are decided, and reconciliation books the rest
///     audit     ``CardMoneyAudit`` compares the ledger with the gateway's own records
///
/// If the seed is a multiple of four, events bear the fees, and buyers add gifts to their tickets: see ``PartsAudit``.
/// The other seeds add ``AccountTrouble``. On two seeds in five, the gateway's rate is so low that checkouts queue.
package final class CardMoneyWorkload: SplittingWorkload {
    /// How long after the last fault the audit may still fail. A withheld refund is sent again after growing delays.
    private static let bound = Duration.seconds(900)

    private let sandbox: SandboxWorld
    private let minted = MintedIDs()
    private let users: [UserID]
    private let convertsCurrency: Bool
    private let mix: CardMoneyMix
    private let others: MixedScenarios?
    private let gateway: SimulatedGateway
    private let splitHomes: SplitHomes

    package let settlingTime = Duration.seconds(1_500)
    package var cuts: [[UInt8]] { splitHomes.cuts }

    package convenience init(seed: UInt64) { self.init(seed: seed, others: nil) }

    init(seed: UInt64, others: MixedScenarios?) {
        self.others = others
        var generator = SeededGenerator(seed: seed &* 43 &+ 11)
        sandbox = SandboxWorld(name: "m\(seed)x")
        users = (1...2 + generator.next() % 3).map { UserID($0) }
        mix = others == nil && seed % 4 == 0 ? .feesAndParts : .plain
        convertsCurrency = generator.next() % (mix == .plain ? 3 : 2) == 0
        gateway = SimulatedGateway(sandbox, generator)
        splitHomes = SplitHomes(of: users, seed: seed)
        if others == nil, seed % 5 < 2 { sandbox.callInterval = .milliseconds(600) }
    }

    package func start(on node: SimulatedNode) -> PaymentNode {
        let platform = gateway.services(on: node, minted, outside: others?.outside, limits: mix.limits)
        // One node keeps the default, so that payments are settled under another setting than they began with.
        if mix == .feesAndParts, node.id.rawValue != 3 {
            platform.registry[ClusterSettings.self].set(.feesBorneBy, to: "recipient")
        }
        // Reports of a few rows then last long enough to meet faults.
        platform.registry[ClusterSettings.self].set(.reportsStepwise, to: true)
        node.begin { await platform.workers.run() }
        if others != nil {
            node.begin { await platform.configurationPoller.run(as: node.id.rawValue) { try await node.sleep($0) } }
        }
        return platform
    }

    package func work(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        let client = CardMoneyClient(cluster: cluster)
        guard let sales = try await open(client) else { return }
        let world = others.map { ScenarioWorld(client: client, sales: sales, payers: users, outside: $0.outside) }
        var otherActors: [ScenarioActor] = []
        if let others, let world { otherActors = try await others.open(world) }
        cluster.opened()
        // A cluster whose opening was slow gets its clients after the faults.
        let isRunning: @Sendable () -> Bool = { [end = cluster.elapsed + .seconds(5)] in
            cluster.isFaultPhase || cluster.elapsed < end
        }
        let payers = users.map { CardPayer(user: $0, sales: sales, mix: mix, sandbox: sandbox, client: client) }
        let staff = EventStaff(sales: sales, payers: users, client: client)
        let outside = GatewayActors(sandbox: sandbox, convertsCurrency: convertsCurrency, client: client)
        var actors: [ScenarioActor] = [
            (500, staff.organize), (300, staff.administer), (2_500, staff.reconcile), (2_000, staff.verify),
            (400, outside.act), (600, { _ in try await outside.deliverCallbacks() }),
        ]
        for payer in payers { actors += [(300, payer.act), (500, { _ in try await payer.visitHostedPages() })] }
        if mix == .feesAndParts { actors.append((1_500, staff.payOutAtOnce)) }
        var trouble: AccountTrouble?
        if others == nil, mix == .plain {
            trouble = AccountTrouble(sandbox: sandbox, client: client, donor: users[0], cause: sales[0].event)
        }
        if let trouble { actors += [(1_000, trouble.act), (3_000, trouble.subscribe)] }
        actors += otherActors
        if !cuts.isEmpty {
            actors.append(
                (300, { _ in try await self.splitHomes.keepBusy(sales.map(\.event), cluster) { $0.donations } })
            )
        }
        try await client.run(actors, while: isRunning)
        gateway.calm()
        try await close(client, staff, outside, trouble, sales)
        if let others, let world { try await others.close(world) }
        await splitHomes.countGifts(cluster) { $0.donations }
    }

    // MARK: Opening

    private func open(_ client: CardMoneyClient) async throws -> [CardMoneySale]? {
        let price = Int64(60 * mix.scale)
        var sales: [CardMoneySale] = []
        for isRefundable in [true, false] {
            let event = try await client.create("event \(isRefundable)") { node, key, respond in
                let details = EventDetails(name: "Concert")
                let draft = Events.Draft(owner: EventStaff.organizer, currency: PaymentNode.currency, details: details)
                return try await node.events.make(draft, once: key) { respond($0.id.rawValue) }
            }
            guard let event = event.map({ EventID($0) }) else { return nil }
            let type = try await client.create("ticket type \(isRefundable)") { node, key, respond in
                func details(_ event: Event) -> TicketTypeDetails {
                    var details = TicketTypeDetails(name: "Seat", price: price)
                    details.refundableUntil = isRefundable ? .latest : nil
                    details.placesPerUser = 100
                    return details
                }
                return try await node.tickets.types.make(of: event, by: EventStaff.organizer, once: key, details) {
                    respond($0.id.rawValue)
                }
            }
            guard let type else { return nil }
            sales.append(CardMoneySale(event: event, type: TicketTypeID(type)))
        }
        return sales
    }

    // MARK: Closing

    private func close(
        _ client: CardMoneyClient,
        _ staff: EventStaff,
        _ outside: GatewayActors,
        _ trouble: AccountTrouble?,
        _ sales: [CardMoneySale]
    ) async throws {
        let cluster = client.cluster
        var events = sales.map(\.event)
        if others == nil {
            outside.finish()
            try await trouble?.finish()
            let amount = Int64(100 * mix.scale)
            let payout = DisputedPayout(donor: users[0], amount: amount, staff: staff, sandbox: sandbox, client: client)
            if let event = try await payout.run() { events.append(event) }
        }
        let audit = CardMoneyAudit(
            sandbox: sandbox,
            users: users,
            events: events,
            staff: staff,
            mix: mix,
            checksBlame: others == nil
        )
        let began = cluster.elapsed
        var pause = Duration.seconds(2)
        while true {
            outside.finish()
            try await trouble?.finish()
            try await staff.finishPayouts()
            try await outside.deliverCallbacks()
            try await cluster.sleep(pause)
            pause = min(pause * 2, .seconds(120))
            let result = try await client.attempt("the audit", timeout: .seconds(60)) { try await audit.run($0) }
            if let wrong = minted.wrong { return cluster.fail(wrong) }
            switch result {
            case .passed(let figures):
                for (name, count) in figures { cluster.count(name, by: count) }
                return
            case .failed(let reason) where cluster.elapsed - began > Self.bound: return cluster.fail(reason)
            case nil where cluster.elapsed - began > Self.bound: return cluster.fail("the audit does not finish")
            case .failed, nil: break
            }
        }
    }
}

enum CardMoneyMix: Sendable {
    case plain
    case feesAndParts

    /// The factor for amounts. With small ones, the fee of one dispute would keep an event in debt for the whole run.
    var scale: Int { self == .plain ? 1 : 101 }

    var limits: TopUpLimits { self == .plain ? MoneyNode.limits : .usual }
}

/// An event and its one ticket type.
struct CardMoneySale: Sendable {
    let event: EventID
    let type: TicketTypeID
}

/// The two kinds of seeds of `galasim run --workload payments`.
package enum PaymentSimulation {
    package static func workload(seed: UInt64) -> any ServiceWorkload {
        seed % 2 == 0 ? CardMoneyWorkload(seed: seed) : PaymentWorkload(seed: seed)
    }
}
