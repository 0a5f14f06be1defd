import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// A gateway account that is paused, loses permissions, runs out of funds and stores server errors, while a gift recurs.
///
/// The operator adds funds only when an incident asks for them, so a refund that waits unreported never arrives.
struct AccountTrouble: Sendable {
    let sandbox: SandboxWorld
    let client: CardMoneyClient
    let donor: UserID
    let cause: EventID

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    @Sendable func act(_ name: String) async throws {
        if cluster.draw(2) == 0 { restoreAccess() }
        switch cluster.draw(12) {
        case 0, 1: set(.paused(true), counting: "paused accounts")
        case 2, 3:
            let other = client.pick([GatewayPermission.checkout, .intents, .customers, .methods]) ?? .methods
            set(.denied([GatewayPermission.refunds, other].map(\.rawValue)), counting: "restricted keys")
        case 4...6: set(.lacksFunds(true), counting: "empty balances")
        case 7, 8: sandbox.perform(.expireRefunds)
        case 9: set(.refundsFailing(true), counting: "stored server errors")
        case 10: sandbox.perform(.expireErrors)
        default: try await addFundsIfAsked()
        }
    }

    /// Starts the one recurring gift. Later calls replay the request.
    @Sendable func subscribe(_ name: String) async throws {
        let gift = Gift(donor: donor, allocations: [.init(event: cause, amount: 7)], currency: PaymentNode.currency)
        let draft = RecurringGiftDraft(gift, GiftInterval(seconds: 2), from: .init(source: SandboxCard.ok.rawValue))
        try await client.send("requests for a recurring gift", "recurring", as: donor) { node, key, respond in
            try await node.registry[RecurringGifts.self].make(draft, once: key) { respond($0.id.rawValue) }
        }
    }

    func finish() async throws {
        restoreAccess()
        sandbox.perform(.expireErrors)
        try await addFundsIfAsked()
        try await client.attempt("ending the recurring gift") { node in
            let gifts = node.registry[RecurringGifts.self]
            for gift in try await gifts.list(of: donor, PageRequest()).items {
                try await gifts.end(gift.record.id, by: donor)
            }
            return true
        }
    }

    private func set(_ change: SandboxConditions.Change, counting name: String) {
        sandbox.perform(.set(change))
        cluster.count(name)
    }

    private func restoreAccess() {
        for change in [SandboxConditions.Change.paused(false), .denied([]), .refundsFailing(false)] {
            sandbox.perform(.set(change))
        }
    }

    private func addFundsIfAsked() async throws {
        guard sandbox.with({ $0.conditions.lacksFunds }) else { return }
        let open = try await client.attempt("the incidents") { await $0.payments.incidents.open().map(\.name) }
        guard open?.contains(Incident.Kind.refundFunds.name) == true else { return }
        sandbox.perform(.topUp(currency: PaymentNode.currency.code, amount: Int64(1 + cluster.draw(500))))
        cluster.count("funds added")
    }
}
