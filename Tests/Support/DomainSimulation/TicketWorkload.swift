import Domain
package import DomainHarness
import IDGen
import KVStore
import NIOConcurrencyHelpers
import Raft
package import Simulation

/// Many buyers compete for few places on a simulated cluster, while nodes crash, stall and are partitioned.
///
/// - Opening: funds every wallet, and creates a small event and a dinner without a limit, each with two ticket types.
/// - Faults: users reserve, pay by wallet or card, let holds expire, return tickets and join the waitlist. Doors scan.
///   Staff add unpaid orders and collect their money. ``TicketChanges`` adds disputes, refunds and moves of the event.
///   A verifier checks current and historical snapshots.
/// - Closing: sells a last place, and cancels the events in half of the runs. Then no hold outlives its deadline, each
///   wallet matches its tickets, the gateway matches the ledger, and ``TicketMoneyAudit`` and all invariants hold.
package final class TicketWorkload: ServiceWorkload {
    /// Within the limit on unsettled top-ups; see ``MoneyNode/limits``.
    private static let funds: Int64 = 300
    static let price: Int64 = 7
    private static let settings = TicketSettings(holdSeconds: 3, paymentSeconds: 2, offerSeconds: 4)
    /// How long places and money may stay held after the last fault. The job of a crashed node is due again after a
    /// minute.
    private static let bound = Duration.seconds(400)
    static let organizer = MoneyCampaign.organizer

    private let journal = TicketJournal()
    private let cards: TicketCards
    private let minted = MintedIDs()
    private let users: [UserID]
    private let lastUser = UserID(50)
    private let capacity: Int64
    private let leaseLength: Duration
    private let isCancelled: Bool

    package let settlingTime = Duration.seconds(900)

    package init(seed: UInt64) {
        var generator = SeededGenerator(seed: seed &* 37 &+ 5)
        func draw(_ count: UInt64) -> Int { Int(generator.next() % count) }
        cards = TicketCards(seed: seed)
        users = (1...3 + draw(5)).map { UserID(UInt64($0)) }
        capacity = Int64(4 + draw(20))
        leaseLength = [.seconds(1), .seconds(3), .seconds(60)][draw(3)]
        isCancelled = draw(2) == 0
    }

    package func start(on node: SimulatedNode) -> PaymentNode {
        let dependencies = SnowflakeSource.Dependencies(now: { node.now }, sleep: { try await node.sleep($0) })
        let source = SnowflakeSource(Database(node), leaseLength: leaseLength, dependencies)
        node.begin { await source.keepLease() }
        let platform = PaymentNode(
            node,
            RecordingIDs(source: source, minted: minted),
            gateway: cards.client(of: node),
            tickets: Self.settings,
            sleep: { try await node.sleep($0) }
        )
        node.begin { await platform.workers.run() }
        return platform
    }

    package func work(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        let client = TicketClient(cluster: cluster, journal: journal)
        guard try await fund(client),
            let sale = try await open("Run for the well", capacity: capacity, placesPerUser: 5, client),
            let dinner = try await open("Dinner", capacity: nil, placesPerUser: 100, client)
        else { return }
        cluster.opened()
        cards.startFaults()
        let staff = TicketStaff(client: client, sale: sale, minOrders: 0)
        // The small event soon sells out, so most orders are for the dinner.
        let dinnerStaff = TicketStaff(client: client, sale: dinner, minOrders: 3)
        let changes = TicketChanges(client: client, dinner: dinner, cards: cards)
        let (orders, dinnerOrders) = try await withThrowingTaskGroup(of: Void.self) { group in
            for user in users {
                let buyer = TicketBuyer(user: user, client: client, sale: sale)
                group.addTask { try await buyer.run() }
            }
            for gate in ["North", "South"] {
                let door = TicketDoor(gate: gate, client: client)
                group.addTask { try await door.run() }
            }
            group.addTask { try await changes.run() }
            group.addTask { try await self.cards.callBack(cluster) }
            group.addTask { try await self.verifyRepeatedly(cluster) }
            let ofDinner = NIOLockedValueBox<[TicketStaff.Order]>([])
            group.addTask {
                let added = try await dinnerStaff.run()
                ofDinner.withLockedValue { $0 = added }
            }
            let orders = try await staff.run()
            try await group.waitForAll()
            return (orders, ofDinner.withLockedValue { $0 })
        }
        cards.stopFaults()
        try await close(client, sale, dinner) {
            changes.decideDisputes()
            try await staff.authenticate(orders + dinnerOrders, cards)
        }
        try await staff.audit(orders)
        try await dinnerStaff.audit(dinnerOrders)
    }

    // MARK: Opening

    /// Funds the wallets.
    private func fund(_ client: TicketClient) async throws -> Bool {
        for user in users + [lastUser] {
            var funded = try await topUp(user, key: "opening", client)
            // A jump of the calendar can make a payment too old to charge. That is final, so the user pays anew.
            if case .refused(let error) = funded, error.detail.hasSuffix("reached in time.") {
                funded = try await topUp(user, key: "second opening", client)
            }
            // Without funds, the run would sell nothing and prove nothing.
            guard case .answered = funded else {
                client.cluster.fail("user \(user) gets no money: \(funded.map { "\($0)" } ?? "no response")")
                return false
            }
        }
        return true
    }

    private func open(
        _ name: String,
        capacity: Int64?,
        placesPerUser: Int64,
        _ client: TicketClient
    ) async throws -> TicketSale? {
        let event = try await id(client, name) { node, key in
            var details = EventDetails(name: name)
            details.capacity = capacity
            let draft = Events.Draft(owner: Self.organizer, currency: PaymentNode.currency, details: details)
            return try await node.events.make(draft, once: key) { event in
                RecordedResponse(status: 201, content: Array(event.id.description.utf8))
            }.conclusion
        }
        guard let event = event.map({ EventID($0) }) else { return nil }
        var types: [TicketTypeID] = []
        for price in [Self.price, 0] {
            let type = try await id(client, "ticket type \(price) of \(name)") { node, key in
                func details(_ event: Event) -> TicketTypeDetails {
                    var details = TicketTypeDetails(name: "Runner", price: price)
                    details.refundableUntil = .latest
                    details.placesPerUser = placesPerUser
                    return details
                }
                return try await node.tickets.types.make(of: event, by: Self.organizer, once: key, details) { type in
                    RecordedResponse(status: 201, content: Array(type.id.description.utf8))
                }.conclusion
            }
            guard let type else { return nil }
            types.append(TicketTypeID(type))
        }
        return TicketSale(event: event, types: types)
    }

    /// Creates a resource idempotently, and returns its id.
    private func id(
        _ client: TicketClient,
        _ name: String,
        _ make: @escaping @Sendable (PaymentNode, RequestKey) async throws -> RequestResult
    ) async throws -> UInt64? {
        let key = RequestKey(caller: Self.organizer, route: "POST /things", key: name, fingerprint: [])
        let made = try await client.sendUntilKnown(name) { node in try await make(node, key) }
        guard case .answered(let answer) = made else { return nil }
        return UInt64(String(decoding: answer.content, as: UTF8.self))
    }

    // MARK: Verification

    /// Runs the checks of `galactl verify` on current and historical snapshots.
    private func verifyRepeatedly(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        var timestamps: [Timestamp] = []
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(100 + cluster.draw(900))))
            let earlier = cluster.draw(3) == 0 && !timestamps.isEmpty ? timestamps[cluster.draw(timestamps.count)] : nil
            let callOutcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(4)) { node in
                await CallOutcome { try await Verification(node.database).run(at: earlier) }
            }
            if let text = callOutcome?.unexpected { cluster.fail("a verification failed unexpectedly: \(text)") }
            guard let report = callOutcome?.found else { continue }
            timestamps.append(report.at)
            cluster.count("verifications")
            judge(report, cluster)
        }
    }

    private func judge(_ report: VerificationReport, _ cluster: SimulatedCluster<PaymentNode>) {
        guard let breach = report.breaches.first else { return }
        cluster.fail("at \(report.at), of \(report.breachCount) breaches: \(breach.rule): \(breach.detail)")
    }

    // MARK: Closing

    private func close(
        _ client: TicketClient,
        _ sale: TicketSale,
        _ dinner: TicketSale,
        banks: () async throws -> Void
    ) async throws {
        let cluster = client.cluster
        for user in users + [lastUser] { try await waitForMoney(of: user, client) }
        try await TicketBuyer(user: lastUser, client: client, sale: sale).buyAfterFaults()
        if isCancelled {
            for event in [sale.event, dinner.event] {
                let key = RequestKey(caller: Self.organizer, route: "POST /cancel", key: "\(event)", fingerprint: [])
                _ = try await client.sendUntilKnown("event \(event) is cancelled") { node in
                    try await node.events.bring(event, to: .cancelled, by: Self.organizer, once: key) { _ in
                        RecordedResponse(status: 200, content: [])
                    }.conclusion
                }
            }
            cluster.count("events cancelled")
            try await TicketBuyer(user: lastUser, client: client, sale: sale).expectNoSale()
        }
        try await waitUntilSettled(client, sale, banks)
        for user in users + [lastUser] { try await audit(user, client) }
        if let report = try await client.call("the last verification", { try await Verification($0.database).run() }) {
            judge(report, cluster)
            cluster.count("tickets", by: report.counts.tickets)
        }
        if let wrong = minted.wrong { cluster.fail(wrong) }
    }

    /// Waits for a user's opening top-up. If it was still processing when the faults began, it may have timed out at the
    /// gateway. It is then repeated once, and must succeed.
    private func waitForMoney(of user: UserID, _ client: TicketClient) async throws {
        let began = client.cluster.elapsed
        var isRepeated = false
        while true {
            let state = try await client.call("the wallet of \(user)") { node in
                // In this order, so that a top-up that succeeds in between does not look declined.
                let isProcessing = try await node.wallets.balances(of: user).contains { $0.incoming > 0 }
                let entries = try await MoneyNode.everything { try await node.wallets.entries(of: user, $0) }
                return (isProcessing: isProcessing, hasArrived: entries.contains { $0.entry.kind == .topUp })
            }
            guard let state, !state.hasArrived else { return }
            if !state.isProcessing, !isRepeated {
                isRepeated = true
                _ = try await topUp(user, key: "closing", client)
                continue
            }
            guard client.cluster.elapsed - began <= Self.bound else {
                return client.cluster.fail("the money of \(user) does not arrive")
            }
            try await client.cluster.sleep(.seconds(1))
        }
    }

    private func topUp(_ user: UserID, key name: String, _ client: TicketClient) async throws -> RequestResult? {
        let key = RequestKey(caller: user, route: "POST /top-ups", key: name, fingerprint: [])
        return try await client.sendUntilKnown("the \(name) top-up of \(user)") { node in
            try await node.topUps.take(Money(Self.funds, PaymentNode.currency), from: "tok_ok", once: key) { _ in
                RecordedResponse(status: 201, content: [])
            }.conclusion
        }
    }

    /// Waits until no place is held or kept for the waitlist, a cancelled event has no paid reservation, and the
    /// money is right.
    private func waitUntilSettled(
        _ client: TicketClient,
        _ sale: TicketSale,
        _ banks: () async throws -> Void
    ) async throws {
        let cluster = client.cluster
        let began = cluster.elapsed
        let users = users + [lastUser, TicketChanges.patron]
        let isCancelled = isCancelled
        while true {
            try await banks()
            try await cards.deliver(cluster)
            let open = try await client.call("what is held") { node in
                let places = try await node.tickets.types.availability(of: sale.event).capacity
                var paid = 0
                for user in users where isCancelled {
                    let own = try await MoneyNode.everything { try await node.tickets.reservations.list(of: user, $0) }
                    paid += own.count { $0.status == .paid }
                }
                let report = try await Verification(node.database).run()
                var money = report.counts.holds == 0 ? try await self.cards.audit(node) : "money is held"
                if money.isEmpty {
                    let audit = TicketMoneyAudit(sandbox: self.cards.sandbox, node: node)
                    money = try await audit.violation(among: users) ?? ""
                }
                return "\(places.held) held, \(places.returned) returned, \(paid) paid"
                    + (money.isEmpty ? "" : ", \(money)")
            }
            guard let open, open != "0 held, 0 returned, 0 paid" else { return }
            guard cluster.elapsed - began <= Self.bound else {
                return cluster.fail("the sale does not settle: \(open)")
            }
            try await cluster.sleep(.seconds(2))
        }
    }

    /// A wallet must equal its funds, less ticket payments, plus refunds.
    private func audit(_ user: UserID, _ client: TicketClient) async throws {
        let wrong = try await client.call("the audit of \(user)") { node in
            let own = try await MoneyNode.everything { try await node.tickets.reservations.list(of: user, $0) }
            let spent = own.map(\.reservation).filter { [.paid, .refunded].contains($0.status) && $0.payment == nil }
                .reduce(0) { $0 + $1.total.amount }
            let entries = try await MoneyNode.everything { try await node.wallets.entries(of: user, $0) }
            // A card payment that is both refunded and disputed is reclaimed once, until one of the two is reversed.
            var back: Int64 = 0
            for entry in entries.map(\.entry) where entry.kind == .refund || entry.label == .reclaimed {
                back += entry.money.amount
            }
            let left = try await node.wallets.balances(of: user).reduce(0) { $0 + $1.available.amount }
            let isRight = left == Self.funds - spent + back
            return isRight ? "" : "user \(user) has \(left) left, has paid \(spent) for tickets and got \(back) back"
        }
        if let wrong, !wrong.isEmpty { client.cluster.fail(wrong) }
    }
}
