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
        let payout = try await requestApproval(.sales, of: event)
        let isRecordedLate = card == .ok || cluster.draw(2) == 0
        if let payout, !isRecordedLate { _ = try await decide(.pay, payout) }
        while cluster.draw(4) == 0 { try await improvise() }
        let isDisputed = card == .ok && payout != nil ? try await chargeBackLastPayment(of: buyer) : false
        if !isDisputed { try await requests.bring(event, to: .cancelled) }
        if card != .ok { try await requests.awaitRefund(to: buyer) }
        if let payout, isRecordedLate {
            try await recordAsSent(payout, after: isDisputed ? "disputes" : "cancellations")
        }
    }

    /// Returns whether the bank has taken back the payment for a ticket.
    private func chargeBackLastPayment(of buyer: UserID) async throws -> Bool {
        let payments = try await client.attempt("the payments of \(buyer)") {
            try await $0.payments.history(of: buyer, PageRequest(limit: 1)).items.map(\.record)
        }
        guard let payment = payments?.first, payment.purpose.kind == .reservation, let intent = payment.intent,
            let dispute = requests.sandbox.dispute(intent)
        else { return false }
        return try await client.attempt("dispute \(dispute)") { try await $0.disputes.heard(ofDispute: dispute) } != nil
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
        if let id = try await requestApproval(fund, of: event) { _ = try await decide(.pay, id) }
    }

    /// Records a transfer that was sent before its event lost the money. The admin overrides any new risk.
    private func recordAsSent(_ id: PayoutID, after loss: String) async throws {
        let found = try await client.attempt("the transfer of \(id)") { node in
            let known = try await node.payouts.payout(id, for: ScenarioWorld.admin, isPrivileged: true)
            guard known.decider != nil, known.status != .rejected else { return "unapproved" }
            var decision = Payouts.Decision(.pay, by: ScenarioWorld.admin, isPrivileged: true)
            decision.overrides = true
            do { return try await node.payouts.decide(id, decision).status.name } catch let error as DomainError {
                return error.code
            }
        }
        guard let found, found != "unapproved" else { return }
        if found != "paid" { cluster.fail("approved payout \(id) cannot be recorded as sent: \(found)") }
        cluster.count(loss + " after an approval")
    }

    /// Returns the payout, unless its request was refused or the admin has rejected it.
    private func requestApproval(_ fund: Fund, of event: PeopleClient.OwnedEvent) async throws -> PayoutID? {
        let order = PayoutOrder(from: fund, of: event.id, PeopleClient.amount, to: "DE02 1203", by: event.owner)
        let requested = try await requests.send("payouts requested", as: event.owner) { node, key, respond in
            try await node.payouts.request(order, once: key) { respond($0.id.rawValue) }
        }
        guard let id = requested.map({ PayoutID($0) }) else { return nil }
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
            cluster.count("payouts rejected")
            return nil
        }
        return id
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
