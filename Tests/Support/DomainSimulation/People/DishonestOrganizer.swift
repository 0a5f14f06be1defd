import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// One person with many accounts, who tries to have the same money paid out twice by ordinary requests.
///
///     sell a ticket, have it paid out, cancel ──▶ pass the refund through other events ──▶ donate it, ask for a payout
///
/// Random requests come between these steps. The admin approves whatever has no warning.
struct DishonestOrganizer {
    static let payers = [UserID(1), UserID(2), UserID(3)]

    private let requests: PeopleClient
    private var events: [PeopleClient.OwnedEvent] = []
    private var gifts: [(id: DonationID, event: PeopleClient.OwnedEvent)] = []

    private var client: CardMoneyClient { requests.world.client }
    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }
    private var anyPayer: UserID { Self.payers[cluster.draw(Self.payers.count)] }

    init(_ requests: PeopleClient) { self.requests = requests }

    mutating func playRound() async throws {
        var holder = anyPayer
        try await sellAndCancel(to: holder)
        for _ in 0..<cluster.draw(3) {
            while cluster.draw(3) == 0 { try await improvise() }
            let next = anyPayer
            try await relay(from: holder, to: next)
            holder = next
        }
        if cluster.draw(3) == 0 { try await writeOffDebt() }
        for payer in Self.payers where try await requests.balance(of: payer) ?? 0 > 0 {
            guard let event = try await newEvent() else { continue }
            try await give(to: event, by: payer, from: nil)
            try await payOut(.gifts, of: event)
        }
        try await PayoutAudit.run(requests)
    }

    // MARK: Schemes

    private mutating func sellAndCancel(to buyer: UserID) async throws {
        guard let event = try await newEvent(isDated: cluster.draw(5) == 0) else { return }
        let card = [nil, nil, nil, SandboxCard.refundFails, .ok][cluster.draw(5)]
        if card == nil { try await requests.topUp(buyer) }
        guard try await requests.sell(at: event, to: buyer, from: card.map(CardSource.card)) else { return }
        if cluster.draw(2) == 0 {
            try await requests.backdate(event)
        } else {
            try await requests.bring(event, to: .closed)
        }
        try await payOut(.sales, of: event)
        while cluster.draw(4) == 0 { try await improvise() }
        try await requests.bring(event, to: .cancelled)
        if card != .ok { try await requests.awaitRefund(to: buyer) }
    }

    /// Has an honest gift paid out, and then refunds it with the holder's money.
    private mutating func relay(from holder: UserID, to next: UserID) async throws {
        guard let event = try await newEvent() else { return }
        let source: CardSource? = cluster.draw(3) == 0 ? .card(.ok) : nil
        if source == nil { try await requests.topUp(next) }
        guard let honest = try await give(to: event, by: next, from: source) else { return }
        try await payOut(.gifts, of: event)
        try await give(to: event, by: holder, from: nil)
        try await requests.refund(honest, of: event)
    }

    private mutating func improvise() async throws {
        guard let event = client.pick(events.suffix(4)) else { return }
        switch cluster.draw(6) {
        case 0, 1: try await give(to: event, by: anyPayer, from: cluster.draw(3) == 0 ? .card(.ok) : nil)
        case 2, 3: if let gift = client.pick(gifts) { try await requests.refund(gift.id, of: gift.event) }
        case 4: try await payOut(.gifts, of: event)
        default: try await requests.bring(event, to: .cancelled)
        }
    }

    /// Most events get a new account, which no debt is linked to.
    private mutating func newEvent(isDated: Bool = false) async throws -> PeopleClient.OwnedEvent? {
        let owner =
            if cluster.draw(5) == 0, let old = client.pick(events) { old.owner } else { try await requests.signUp() }
        guard let event = try await requests.createEvent(of: owner, isDated: isDated) else { return nil }
        events.append(event)
        return event
    }

    @discardableResult
    private mutating func give(
        to event: PeopleClient.OwnedEvent,
        by payer: UserID,
        from source: CardSource?
    ) async throws -> DonationID? {
        guard let id = try await requests.give(to: event, by: payer, from: source) else { return nil }
        gifts.append((id, event))
        return id
    }

    // MARK: The admin

    private func payOut(_ fund: Fund, of event: PeopleClient.OwnedEvent) async throws {
        let order = PayoutOrder(from: fund, of: event.id, PeopleClient.amount, to: "DE02 1203", by: event.owner)
        let requested = try await requests.send("payouts requested", as: event.owner) { node, key, respond in
            try await node.payouts.request(order, once: key) { respond($0.id.rawValue) }
        }
        guard let id = requested.map({ PayoutID($0) }) else { return }
        let own = events.filter { $0.owner == event.owner }.map(\.id)
        let before = try await debts().filter { $0.debtor.event.map(own.contains) == true }
        if try await decide(.approve, id) {
            cluster.count("payouts without a warning")
            if fund == .sales, event.isDated {
                cluster.fail("the sales of \(event.id) left before its date without a warning")
            }
            if !before.isEmpty, try await debts().contains(where: before.contains) {
                cluster.fail("payout \(id) had no warning although its organizer has a debt")
            }
        } else if cluster.draw(8) == 0 {
            if try await decide(.approve, id, overrides: true) { cluster.count("overrides") }
        } else if try await decide(.reject, id) {
            return cluster.count("payouts rejected")
        }
        _ = try await decide(.pay, id)
    }

    private func decide(_ step: Payout.Step, _ id: PayoutID, overrides: Bool = false) async throws -> Bool {
        try await client.attempt("a decision on \(id)") { node in
            var decision = Payouts.Decision(step, by: ScenarioWorld.admin, isPrivileged: true)
            decision.overrides = overrides
            return try await node.payouts.decide(id, decision)
        } != nil
    }

    private func debts() async throws -> [Debt] {
        try await client.attempt("the debts") { try await $0.debts.all(PageRequest()).items } ?? []
    }

    private func writeOffDebt() async throws {
        guard let debt = try await debts().last else { return }
        let order = DebtSettlement.Order(
            .writeOff,
            currency: debt.money.currency,
            reason: "Lost",
            by: ScenarioWorld.admin
        )
        try await requests.send("write-offs", as: ScenarioWorld.admin) { node, key, respond in
            try await node.debts.settle(debt.debtor, order, once: key) { _ in respond(0) }
        }
    }
}
