import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// A user who gives, tops up and buys tickets.
struct CardPayer: Sendable {
    private static let returnURL = "https://gala.example/back"
    private static let cards: [SandboxCard] = [
        .ok, .ok, .ok, .refundLate, .refundLate, .refundFails, .declined, .late, .timeout, .disputeWon, .disputeLost,
    ]

    let user: UserID
    let sales: [CardMoneySale]
    let mix: CardMoneyMix
    let sandbox: SandboxWorld
    let client: CardMoneyClient

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    private func anyCard() -> SandboxCard { client.pick(Self.cards) ?? .ok }

    private func anySource() -> CardSource {
        cluster.draw(2) == 0 ? .checkout(returnURL: Self.returnURL) : .token(anyCard().rawValue, returnURL: nil)
    }

    @Sendable func act(_ name: String) async throws {
        let source = anySource()
        let parts = sales.dropFirst(cluster.draw(2)).prefix(1 + cluster.draw(2)).map { sale in
            Gift.Allocation(event: sale.event, amount: Int64(1 + cluster.draw(110 * mix.scale)))
        }
        let gift = Gift(donor: user, allocations: parts, currency: PaymentNode.currency)
        switch cluster.draw(10) {
        case 0..<3:
            try await client.send("gifts", name, as: user) { node, key, respond in
                try await node.donations.give(gift, by: source, once: key) { respond($0.id.rawValue) }
            }
        case 3:
            let money = Money(Int64(1 + cluster.draw(190 * mix.scale)), PaymentNode.currency)
            try await client.send("top-ups", name, as: user) { node, key, respond in
                try await node.topUps.take(money, by: source, once: key) { respond($0.id.rawValue) }
            }
        case 4:
            try await client.send("gifts from wallets", name, as: user) { node, key, respond in
                try await node.donations.give(gift, once: key) { respond($0.id.rawValue) }
            }
        case 5..<8: try await buy(name, by: cluster.draw(5) == 0 ? nil : source)
        default: try await returnTickets(name)
        }
    }

    /// - Parameter source: Nil for the wallet.
    private func buy(_ name: String, by source: CardSource?) async throws {
        guard let sale = client.pick(sales) else { return }
        let items = [ReservationDraft.Item(type: sale.type, quantity: Int64(1 + cluster.draw(2)))]
        let draft = ReservationDraft(event: sale.event, items: items, holdSeconds: Int64(2 + cluster.draw(5)))
        let reserved = try await client.send("reservations", name, as: user) { node, key, respond in
            try await node.tickets.reservations.reserve(draft, once: key) { respond($0.reservation.id.rawValue) }
        }
        guard let id = reserved.map({ ReservationID($0) }) else { return }
        if mix == .feesAndParts, cluster.draw(4) != 0 {
            let amount = Int64(1 + cluster.draw(90 * mix.scale))
            try await client.attempt("the gift of \(id)") { node in
                try await node.registry[AddedGifts.self].set(amount, inSamePayment: true, for: id, by: user)
            }
        }
        try await client.send("ticket payments", "\(name)-pay", as: user) { node, key, respond in
            let reservations = node.tickets.reservations
            guard let source else {
                return try await reservations.pay(id, fromWallet: true, once: key) { _ in respond(0) }
            }
            return try await reservations.pay(id, by: source, once: key) { _ in respond(0) }
        }
    }

    private func returnTickets(_ name: String) async throws {
        // Free tickets can be returned too, but other scenarios have given those out and rely on them.
        let paid = try await client.attempt("the reservations of \(user)") { node in
            let all = try await node.tickets.reservations.list(of: user, PageRequest()).items
            return all.filter { $0.status == .paid && $0.reservation.total.amount > 0 }.map(\.reservation.id)
        }
        guard let id = client.pick(paid ?? []) else { return }
        let draft = RefundDraft(isForWallet: cluster.draw(2) == 0)
        try await client.send("ticket refunds", "\(name)-refund", as: user) { node, key, respond in
            try await node.tickets.reservations.refund(id, draft, once: key) { _ in respond(0) }
        }
    }

    /// Uses every URL that Gala shows, sometimes after giving its payment up.
    func visitHostedPages() async throws {
        let open = try await client.attempt("the payments of \(user)") { node in
            try await node.payments.history(of: user, PageRequest(limit: 20)).items.map(\.record).filter {
                $0.nextAction != nil || $0.turn != nil
            }
        }
        for payment in open ?? [] {
            guard let url = payment.nextAction else {
                try await waitInQueue(for: payment)
                continue
            }
            switch cluster.draw(10) {
            case 0:
                sandbox.abandon(session: url)
                cluster.count("abandoned sessions")
                continue
            case 1, 2:
                sandbox.decline(session: url)
                cluster.count("cards declined on the hosted page")
                continue
            case 3:
                try await client.attempt("cancelling \(payment.id)") {
                    try await $0.payments.cancel(payment.id, by: user)
                }
            default: break
            }
            if sandbox.pay(session: url, with: anyCard()) { cluster.count("checkout payments") }
            if cluster.draw(2) == 0 { try await read(payment, as: .returnPage) }
        }
    }

    private func waitInQueue(for payment: Payment) async throws {
        if cluster.draw(20) == 0 {
            try await client.attempt("cancelling \(payment.id)") { try await $0.payments.cancel(payment.id, by: user) }
            cluster.count("turns given up")
        } else if try await read(payment, as: .forwardingPage)?.nextAction != nil {
            cluster.count("turns taken")
        }
    }

    @discardableResult
    private func read(_ payment: Payment, as reader: PaymentReader) async throws -> Payment? {
        try await client.attempt("reading \(payment.id)") { node in
            try await PaymentReader.$current.withValue(reader) {
                try await node.payments.payment(payment.id, for: user)
            }
        }
    }
}
