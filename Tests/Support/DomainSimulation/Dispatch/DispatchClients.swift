import Domain
import DomainHarness
import PaymentSandbox
import Simulation

/// An associate who answers offers and works, and from a second device moves and changes shifts.
struct DispatchAssociateClient: Sendable {
    let helper: DispatchPlan.Helper
    let world: DispatchWorld

    private var user: UserID { helper.user }
    private var client: CardMoneyClient { world.client }
    private var cluster: SimulatedCluster<PaymentNode> { world.cluster }

    @Sendable func move(_ name: String) async throws {
        try await world.report(world.plan.randomPoint(cluster.draw), of: user)
        if !helper.isAsleep, world.oneIn(5) { try await world.setShift(online: false, of: user) }
    }

    @Sendable func work(_ name: String) async throws {
        let status = try await client.attempt("the status of \(user)") {
            try await $0.registry[Associates.self].status(of: user)
        }
        guard let status else { return }
        if let assignment = client.pick(status.assignments), world.oneIn(assignment.isAccepted ? 20 : 2) {
            try await answer(assignment)
        } else if let offer = status.offer {
            try await answer(offer, name)
        } else if let order = status.order?.order {
            try await advance(order, name)
        } else if !status.isOnline {
            try await world.setShift(online: true, of: user)
        } else if let balance = client.pick(status.balances), world.oneIn(balance.amount < 0 ? 3 : 12) {
            try await settle(balance, name)
        } else {
            try await cluster.sleep(.milliseconds(150))
        }
    }

    private func answer(_ offer: DispatchOffer, _ name: String) async throws {
        if world.oneIn(4) { try await world.decline(offer, name) }
        // Sometimes the answer comes about when the offer expires. An acceptance after a decline must be refused.
        if world.oneIn(25) { try await cluster.sleep(.milliseconds(Int64(4_500 + cluster.draw(800)))) }
        for attempt in 0...cluster.draw(2) {
            let accepted = try await client.send("acceptances", "\(name)-\(attempt)", as: user) { node, key, respond in
                try await node.registry[DispatchOffers.self].accept(offer.id, by: user, once: key) {
                    respond($0.order.id.rawValue)
                }
            }
            guard let accepted else { continue }
            world.expect("accepting offer \(offer.id)") { $0.offer(offer.id)?.order?.rawValue == accepted }
        }
    }

    /// Accepts or declines an offer by hand, or withdraws from one.
    private func answer(_ assignment: AssignmentView) async throws {
        let id = assignment.request
        if assignment.isAccepted || world.oneIn(4) {
            let done: Void? = try await client.attempt("declining request \(id)") {
                try await $0.registry[Assignments.self].decline(id, by: user)
            }
            if done != nil { cluster.count("offers by hand declined") }
            return
        }
        world.willAccept(id, as: user)
        let accepted = try await client.attempt("accepting request \(id)") { node in
            // The manager may have taken it back.
            try await DispatchWorld.refusing("not-found") {
                try await node.registry[Assignments.self].accept(id, by: user)
            }
        }
        guard let order = accepted?.order else { return }
        world.expect("accepting request \(id)") { [user] in $0.order(order)?.associate == user }
    }

    private func advance(_ order: Order, _ name: String) async throws {
        let step: OrderStep
        switch (order.status, cluster.draw(16)) {
        case (_, 0): step = client.pick([.arrive(code: nil), .start(code: "none"), .stop, .noShow]) ?? .stop
        case (_, 1): step = .cancel
        case (.accepted, 2..<8):
            if let place = order.details.place { try await world.report(place, of: user) }
            step = .arrive(code: nil)
        case (.accepted, _): step = .arrive(code: order.code)
        case (.arrived, 2..<5):
            if !world.oneIn(4), let place = order.details.place { try await world.report(place, of: user) }
            step = .noShow
        case (.arrived, _): step = .start(code: order.code)
        case (.started, _): step = .stop
        case (_, let draw):
            guard draw < 4 || order.billing.payment?.status == .awaitingCash else { return }
            try await world.confirmCash(order, by: user, name)
            if world.oneIn(2) { try await world.rate(order, by: user, name) }
            return
        }
        try await world.take(step, on: order, by: user, name)
    }

    private func settle(_ balance: Money, _ name: String) async throws {
        guard balance.amount != 0 else { return }
        let money = Money(abs(balance.amount), balance.currency)
        if balance.amount < 0, world.oneIn(2) { try await world.topUp(money.currency, of: user, name) }
        try await client.send(balance.amount < 0 ? "repayments" : "payouts", name, as: user) { node, key, respond in
            let account = node.registry[AssociateMoney.self]
            if balance.amount < 0 {
                return try await account.repay(money, by: user.actor, once: key) { _ in respond(0) }
            }
            let iban = "DE89370400440532013000"
            return try await account.requestPayout(money, bankAccount: iban, by: user.actor, once: key) { _ in
                respond(0)
            }
        }
    }
}

/// A user who asks for help, cancels, pays in every way, and rates.
struct DispatchRequesterClient: Sendable {
    let user: UserID
    let world: DispatchWorld

    private static let cards: [SandboxCard] = [
        .ok, .ok, .ok, .declined, .late, .lateDeclined, .timeout, .refundLate, .refundFails, .disputeWon, .disputeLost,
    ]

    private var client: CardMoneyClient { world.client }
    private var cluster: SimulatedCluster<PaymentNode> { world.cluster }

    @Sendable func ask(_ name: String) async throws {
        let index = cluster.draw(world.services.count)
        var details = RequestDetails(place: world.plan.randomPoint(cluster.draw))
        details.minutes = cluster.draw(10)
        if world.oneIn(4) { details.skills = ["sign"] }
        if world.oneIn(2) { details.promoCode = world.plan.providers[index].promo.code }
        if world.oneIn(8) { details.startsAt = try await world.startOfBooking() }
        guard let id = try await world.request(details, service: world.services[index], by: user, name) else { return }
        try await cluster.sleep(.milliseconds(Int64(cluster.draw(900))))
        if world.oneIn(4) { try await world.cancel(id, by: user, name) }
    }

    @Sendable func attend(_ name: String) async throws {
        let recent = try await client.attempt("the orders of \(user)") {
            try await $0.registry[Orders.self].list(nil, of: user.actor, PageRequest(limit: 8)).items.map(\.order)
        }
        let own = (recent ?? []).filter { $0.requester == user }
        let due = own.filter { $0.status == .unpaid || $0.status == .processing }
        guard let order = client.pick(due.isEmpty || world.oneIn(6) ? Array(own.prefix(2)) : due) else { return }
        switch order.status {
        case .started where world.oneIn(2): try await world.take(.stop, on: order, by: user, name)
        case .closed where world.oneIn(2): try await world.rate(order, by: user, name)
        case .processing where !world.oneIn(3): try await visitCheckout(of: order)
        // Paying an order that is not unpaid must be refused.
        case let status where status == .unpaid || world.oneIn(3): try await pay(order, name)
        default: break
        }
    }

    private func pay(_ order: Order, _ name: String) async throws {
        let source: OrderPaymentSource =
            switch cluster.draw(8) {
            case 0..<3: .wallet
            case 3: .cash
            case 4: .card(.checkout(returnURL: "https://gala.example/back"))
            default: .card(.token((client.pick(Self.cards) ?? .ok).rawValue, returnURL: nil))
            }
        let tip = world.oneIn(2) ? 0 : Int64(cluster.draw(30))
        if source == .wallet, world.oneIn(3) { try await world.topUp(order.bill.currency, of: user, name) }
        let kind = source == .wallet ? "wallet payments" : source == .cash ? "cash announced" : "card payments"
        let done = try await client.send(kind, name, as: user) { node, key, respond in
            // Cards cannot pay every amount of a three-decimal currency.
            try await DispatchWorld.refusing(order.bill.currency.code == "KWD" ? "invalid" : "") {
                try await node.registry[OrderPayments.self]
                    .pay(order.id, with: source, tip: tip, by: user.actor, once: key) { _ in respond(0) }
            }
        }
        if done != nil, source == .wallet { world.expectPaid(order.id, by: .wallet, tip: tip) }
    }

    private func visitCheckout(of order: Order) async throws {
        let url = try await client.attempt("the payment of order \(order.id)") {
            try await $0.registry[OrderPayments.self].cardPayment(of: order)?.nextAction
        }
        guard let url = url ?? nil else { return }
        if world.oneIn(4) {
            world.sandbox.abandon(session: url)
        } else if world.sandbox.pay(session: url, with: client.pick(Self.cards) ?? .ok) {
            cluster.count("checkout payments")
        }
    }
}

/// A manager who stops, reassigns, cancels, corrects, waives and refunds orders, decides about cash, dismisses
/// associates and changes prices.
struct DispatchManagerClient: Sendable {
    let provider: DispatchPlan.Provider
    let service: DispatchServiceID
    let world: DispatchWorld

    private var user: UserID { provider.manager }
    private var client: CardMoneyClient { world.client }
    private var cluster: SimulatedCluster<PaymentNode> { world.cluster }

    @Sendable func act(_ name: String) async throws {
        if world.oneIn(12) { return try await world.oneIn(2) ? changePrice() : dismissAndEngage() }
        let recent = try await client.attempt("the orders of organization \(provider.organization)") {
            try await $0.registry[Orders.self].list(
                nil,
                in: provider.organization,
                for: user.actor,
                PageRequest(limit: 4)
            )
        }
        guard let order = client.pick(recent?.items ?? [])?.order else { return }
        switch order.status {
        case .closed: try await refund(order, name)
        case .unpaid where order.billing.payment?.status == .disputed:
            try await world.confirmCash(order, by: user, name)
        case .unpaid where order.awaitsMinutes && !world.oneIn(4):
            let correction = BillCorrection(minutes: order.terms.rules.minimumMinutes, reason: name)
            try await world.take(.correct(correction), on: order, by: user, name)
        case .unpaid where order.bill.gross > 0 && world.oneIn(2):
            let correction = BillCorrection(price: Int64(cluster.draw(Int(order.bill.gross))), reason: name)
            try await world.take(.correct(correction), on: order, by: user, name)
        case .started where world.oneIn(2): try await world.take(.stop, on: order, by: user, name)
        case _ where world.oneIn(4):
            let next = world.oneIn(2) ? nil : client.pick(world.plan.helpers)?.user
            try await world.take(.reassign(to: next), on: order, by: user, name)
        case _ where world.oneIn(2): try await world.take(.waive(reason: "Goodwill"), on: order, by: user, name)
        default: if world.oneIn(2) { try await world.cancel(order.request, by: user, name) }
        }
    }

    private func refund(_ order: Order, _ name: String) async throws {
        let amount = world.oneIn(4) ? nil : Int64(1 + cluster.draw(1 + Int(order.bill.total) / 2))
        let made = try await client.send("refunds", name, as: user) { node, key, respond in
            try await DispatchWorld.refusing(order.bill.currency.code == "KWD" ? "invalid" : "") {
                try await node.registry[OrderRefunds.self]
                    .refund(order.id, amount: amount, reason: name, by: user.actor, once: key) {
                        respond($0.refund.id.rawValue)
                    }
            }
        }
        guard let made else { return }
        world.expect("refund \(made)") { records in
            let notes = records.invoices.filter { $0.correction?.refund.rawValue == made }
            return notes.count == 1 && notes[0].bill.total == amount ?? notes[0].bill.total
        }
    }

    private func changePrice() async throws {
        let fee = Int64(cluster.draw(120))
        try await client.attempt("a change of service \(service)") { node in
            let services = node.registry[DispatchServices.self]
            let version = try await services.service(service, in: provider.organization).version
            return try await services.change(service, in: provider.organization, seen: version, by: user) {
                $0.terms.baseFee = fee
            }
        }
    }

    private func dismissAndEngage() async throws {
        guard let helper = client.pick(world.plan.helpers) else { return }
        try await client.attempt("dismissing \(helper.user)") {
            try await $0.registry[Associates.self].dismiss(helper.user, from: provider.organization, by: user)
        }
        try await world.engage(helper, by: provider)
    }
}

/// Payers' banks, and staff in the gateway's dashboard.
struct DispatchBank: Sendable {
    let world: DispatchWorld

    @Sendable func act(_ name: String) async throws {
        let sandbox = world.sandbox
        let cluster = world.cluster
        guard let charge = world.client.pick(sandbox.charges().suffix(4)) else { return }
        let part = world.oneIn(2) || charge.currency == "KWD" ? nil : Int64(1 + cluster.draw(Int(charge.amount)))
        if let open = sandbox.with({ $0.disputes(of: charge.id, at: 0) }).first(where: { $0.status == .needsResponse })
        {
            if world.oneIn(2) { sandbox.win(dispute: open.id) } else { sandbox.lose(dispute: open.id) }
        } else if world.oneIn(3) {
            if sandbox.dispute(charge.id, amount: part) != nil { cluster.count("disputes") }
        } else if world.oneIn(4), sandbox.refundInDashboard(charge.id, amount: part) != nil {
            cluster.count("dashboard refunds")
        }
    }
}
