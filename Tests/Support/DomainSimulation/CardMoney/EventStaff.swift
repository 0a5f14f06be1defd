import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// The events' organizer and the platform's administrator.
struct EventStaff: Sendable {
    static let organizer = UserID(99)
    static let admin = UserID(98)

    let sales: [CardMoneySale]
    let payers: [UserID]
    let client: CardMoneyClient
    /// Each approved payout as the commit of its approval stored it. It is read before the payout is ended.
    let approvals = NIOLockedValueBox<[PayoutID: Stored<Payout>]>([:])

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    // MARK: Organizer

    @Sendable func organize(_ name: String) async throws {
        guard let event = client.pick(sales)?.event else { return }
        let balance = try await client.attempt("the balance of \(event)") { node in
            try await node.refunds.balance(of: event, for: Self.organizer, isPrivileged: false)
        }
        guard let balance else { return }
        // An event ends only once it has sales, so that its end has consequences.
        let hasSales = balance.sales.available > 0 || balance.sales.paidOut > 0
        switch cluster.draw(12) {
        case 0 where hasSales: try await bring(event, to: .cancelled, name)
        case 1 where hasSales, 2 where hasSales:
            try await bring(event, to: .closed, name)
            try await requestPayout(from: .sales, of: event, available: balance.sales.available, name)
            if cluster.draw(2) == 0 { try await payAndCancel(event, name) }
        case 3..<7: try await requestPayout(from: .gifts, of: event, available: balance.gifts.available, name)
        default: try await refundGift(name)
        }
    }

    /// Pays out all gifts that are payable, before reconciliation can learn of their fees.
    @Sendable func payOutAtOnce(_ name: String) async throws {
        if let event = client.pick(sales)?.event { try await payOutGifts(of: event, name) {} }
    }

    /// Pays out an event's payable gifts, and runs `meanwhile` between each approval and its payment.
    func payOutGifts(of event: EventID, _ name: String, meanwhile: () async throws -> Void) async throws {
        let outlook = try await client.attempt("the outlook of \(event)") { try await $0.payouts.outlook(of: event) }
        guard let outlook else { return }
        try await requestPayout(from: .gifts, of: event, available: outlook.payableGifts, name)
        for payout in try await openPayouts() where payout.event == event && payout.purse == .gifts {
            try await decide(.approve, payout, overrides: true)
            try await meanwhile()
            try await decide(.pay, payout, overrides: true)
        }
    }

    /// Cancels an event whose sales have left, which independent steps would rarely do. For half of the payouts, the
    /// transfer is recorded only later.
    private func payAndCancel(_ event: EventID, _ name: String) async throws {
        for payout in try await openPayouts() where payout.event == event && payout.purse == .sales {
            try await decide(.approve, payout, overrides: true)
            if cluster.draw(2) == 0 { try await decide(.pay, payout, overrides: true) }
        }
        try await bring(event, to: .cancelled, name + "-later")
    }

    private func bring(_ event: EventID, to status: Event.Status, _ name: String) async throws {
        let kind = status == .closed ? "events closed" : "events cancelled"
        try await client.send(kind, "\(name)-status", as: Self.organizer) { node, key, respond in
            try await node.events.bring(event, to: status, by: Self.organizer, once: key) { _ in respond(0) }
        }
    }

    private func requestPayout(from fund: Fund, of event: EventID, available: Int64, _ name: String) async throws {
        guard available > 0 else { return }
        let amount = cluster.draw(3) == 0 ? Int64(1 + cluster.draw(Int(available))) : available
        let order = PayoutOrder(from: fund, of: event, amount, to: "DE89370400440532013000", by: Self.organizer)
        try await client.send("payouts requested", name, as: Self.organizer) { node, key, respond in
            try await node.payouts.request(order, once: key) { respond($0.id.rawValue) }
        }
    }

    private func refundGift(_ name: String) async throws {
        guard let payer = client.pick(payers) else { return }
        // Gifts for commitments go to another organizer's dinner.
        let given = try await client.attempt("the gifts of \(payer)") { node in
            try await node.donations.history(of: payer, PageRequest(limit: 5)).items.map(\.record).filter {
                $0.status == .succeeded && $0.options.party == nil
            }
        }
        guard let donation = client.pick(given ?? []) else { return }
        let part = [Gift.Allocation(event: donation.legs[0].event, amount: Int64(1 + cluster.draw(60)))]
        let parts = cluster.draw(2) == 0 ? nil : part
        try await client.send("refunds", name, as: Self.organizer) { node, key, respond in
            try await node.refunds.refund(
                donation.id,
                parts,
                reason: nil,
                by: Self.organizer,
                isPrivileged: false,
                once: key
            ) {
                respond($0.id.rawValue)
            }
        }
    }

    // MARK: Administrator

    @Sendable func administer(_ name: String) async throws {
        guard cluster.draw(6) == 0 else {
            // Some payouts wait until the end, so that chargebacks and refunds overtake them. Half of
            // those are approved first.
            let due = try await openPayouts().filter {
                $0.purse == .sales || $0.money.amount % 2 == 1 || $0.status == .requested && $0.money.amount % 4 == 2
            }
            if let payout = client.pick(due) { try await advance(payout) }
            return
        }
        let debts = try await client.attempt("the debts") { try await $0.debts.all(PageRequest()).items }
        guard let debt = client.pick(debts ?? []) else { return }
        let kind: DebtSettlement.Kind = cluster.draw(4) == 0 ? .repayment : .writeOff
        let order = DebtSettlement.Order(kind, currency: debt.money.currency, reason: "Settled", by: Self.admin)
        try await client.send(kind == .writeOff ? "write-offs" : "repayments", name, as: Self.admin) {
            node,
            key,
            respond in
            try await node.debts.settle(debt.debtor, order, once: key) { _ in respond(0) }
        }
    }

    /// Pays each open payout if that is allowed, and ends it otherwise.
    func finishPayouts() async throws {
        for payout in try await openPayouts() where try await !advance(payout) {
            try await decide(payout.status == .approved ? .fail : .reject, payout)
        }
    }

    private func openPayouts() async throws -> [Payout] {
        let all = try await client.attempt("the payouts") { node in
            try await MoneyNode.everything { try await node.payouts.all($0) }
        }
        return (all ?? []).filter(\.status.isOpen)
    }

    @discardableResult
    private func advance(_ payout: Payout) async throws -> Bool {
        try await decide(payout.status == .approved ? .pay : .approve, payout)
    }

    @discardableResult
    private func decide(_ step: Payout.Step, _ payout: Payout, overrides: Bool = false) async throws -> Bool {
        var draft = Payouts.Decision(step, by: Self.admin, isPrivileged: true)
        // All events have one organizer, so a single debt makes every payout need an override.
        draft.overrides = cluster.draw(4) != 0 || overrides
        let decision = draft
        let outcome = try await client.attempt("a decision on \(payout.id)") { node in
            let stored = try await node.database.snapshot().record(Payout.self, at: payout.key)
            let isApproved = stored?.record.status == .approved
            if isApproved { approvals.withLockedValue { $0[payout.id] = stored } }
            do {
                _ = try await node.payouts.decide(payout.id, decision)
                return Outcome.taken
            } catch let error as DomainError where step == .pay && isApproved && Self.isAboutCover(error) {
                return .sentButRefused(error.code)
            }
        }
        if case .sentButRefused(let code) = outcome {
            cluster.fail("approved payout \(payout.id) cannot be recorded as sent: \(code)")
        }
        return outcome != nil
    }

    private enum Outcome: Sendable {
        case taken
        case sentButRefused(String)
    }

    private static func isAboutCover(_ error: DomainError) -> Bool {
        ["payout-uncovered", "event-cancelled", "event-not-over"].contains(error.code)
    }

    @Sendable func reconcile(_ name: String) async throws {
        let report = try await client.attempt("a reconciliation", timeout: .seconds(6)) {
            try await $0.reconciliation.run()
        }
        if report != nil { cluster.count("reconciliations") }
    }

    @Sendable func verify(_ name: String) async throws {
        guard let report = try await client.attempt("a verification", { try await Verification($0.database).run() })
        else { return }
        cluster.count("verifications")
        if let breach = report.breaches.first { cluster.fail("\(breach.rule): \(breach.detail)") }
    }
}
