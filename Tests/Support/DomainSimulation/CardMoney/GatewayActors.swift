import Domain
import DomainHarness
import PaymentSandbox
import Simulation

/// All that happens at the gateway without Gala: its dashboard, payers' banks, and other systems on the same account.
struct GatewayActors: Sendable {
    static let foreignLedger = "another-ledger"
    private static let settlementCurrency = "EUR"

    let sandbox: SandboxWorld
    let convertsCurrency: Bool
    let client: CardMoneyClient

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    @Sendable func act(_ name: String) async throws {
        if convertsCurrency, cluster.draw(3) == 0 {
            // Rates above 1, so that a converted amount determines the original.
            let rate = Int64(1_050_000 + cluster.draw(250_000))
            sandbox.perform(.convert(currency: PaymentNode.currency.code, to: Self.settlementCurrency, rate: rate))
        }
        if sandbox.with({ $0.isKeyExpired }), cluster.draw(2) == 0 { sandbox.renewKey() }
        // Recent charges are preferred, so that these actions overlap with Gala's.
        let charges = sandbox.charges()
        guard let charge = client.pick(cluster.draw(2) == 0 ? charges : charges.suffix(3)) else { return }
        let part = cluster.draw(2) == 0 ? nil : Int64(1 + cluster.draw(Int(charge.amount)))
        switch cluster.draw(24) {
        case 0..<4: if sandbox.refundInDashboard(charge.id, amount: part) != nil { cluster.count("dashboard refunds") }
        case 4..<9: dispute(charge, part)
        case 9..<12:
            // A bank that acts while a refund is pending.
            let pending = charges.filter { intent in
                sandbox.with { $0.refunds(of: intent.id, at: 0) }.contains { $0.status == .pending }
            }
            dispute(client.pick(pending) ?? charge, nil)
        case 12..<16: if let dispute = client.pick(sandbox.openDisputes) { decide(dispute) }
        case 16:
            guard let refund = client.pick(sandbox.with { $0.refunds(of: charge.id, at: 0) }) else { return }
            sandbox.perform(.failRefund(refund.id))
            cluster.count("failed refunds")
        case 17, 18: moveBalance()
        case 19:
            // Another Gala, whose payment ids collide with ours, or a system that knows nothing of Gala.
            let payment = cluster.draw(2) == 0 ? charge.metadata["payment"].flatMap { PaymentID($0) } : nil
            let money = Money(charge.amount, PaymentNode.currency)
            sandbox.chargeForeign(money, payment: payment, ledger: payment == nil ? nil : Self.foreignLedger)
            cluster.count("foreign charges")
        case 20:
            sandbox.expireKey()
            cluster.count("expired keys")
        default:
            sandbox.loseCallbacks()
            cluster.count("times that callbacks were lost")
        }
    }

    /// Without `part`, the bank disputes either the unrefunded rest or the whole charge.
    private func dispute(_ charge: SandboxIntent, _ part: Int64?) {
        guard sandbox.dispute(charge.id, amount: part ?? (cluster.draw(2) == 0 ? nil : charge.amount)) != nil else {
            return
        }
        cluster.count(part == nil ? "disputes" : "partial disputes")
    }

    private func decide(_ dispute: SandboxDispute) {
        switch cluster.draw(3) {
        case 0: sandbox.win(dispute: dispute.id)
        case 1: sandbox.lose(dispute: dispute.id)
        default:
            sandbox.lose(dispute: dispute.id, returning: Int64(cluster.draw(Int(dispute.amount))))
            cluster.count("partial returns")
        }
    }

    private func moveBalance() {
        guard let balance = client.pick(sandbox.with { $0.balance(at: 0) }) else { return }
        guard balance.amount > 0 else {
            sandbox.perform(.chargeFee(currency: balance.currency, amount: Int64(1 + cluster.draw(30))))
            return
        }
        guard case .payout(let payout) = sandbox.perform(.payOut(currency: balance.currency, amount: nil)) else {
            return
        }
        cluster.count("payouts by the gateway")
        if cluster.draw(4) == 0 { sandbox.perform(.failPayout(payout.id)) }
    }

    /// Delivers callbacks to any node, in any order, and some of them twice.
    func deliverCallbacks() async throws {
        for event in sandbox.with({ Array($0.events.prefix(20)) }) where cluster.draw(3) != 0 {
            let isTaken = try? await cluster.call(cluster.anyNode, timeout: .seconds(8)) { node in
                // Nodes then rely on callbacks: they poll late, and return pages wait.
                if sandbox.callInterval > .zero { await node.payments.recordValidCallback() }
                return (try? await node.take(event)) != nil
            }
            guard isTaken == true, cluster.draw(5) != 0 else { continue }
            cluster.count("callbacks")
            sandbox.perform(.delivered(event: event.id))
        }
    }

    /// Ends whatever would stay open for longer than the simulation runs.
    func finish() {
        sandbox.renewKey()
        for session in sandbox.sessions() where session.status == .open { sandbox.abandon(session: session.id) }
        for dispute in sandbox.openDisputes { decide(dispute) }
    }
}

extension SandboxWorld {
    var openDisputes: [SandboxDispute] {
        charges().flatMap { charge in with { $0.disputes(of: charge.id, at: 0) } }.filter {
            $0.status == .needsResponse
        }
    }
}
