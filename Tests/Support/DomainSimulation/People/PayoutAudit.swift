import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// Payouts without a warning never exceed the card money that came in, less the refunds to cards that their events
/// could cover. A chargeback does not lower this limit: it only follows the approval of a payout, and leaves a debt.
enum PayoutAudit {
    static func run(_ requests: PeopleClient) async throws {
        let sums = try await requests.world.client.attempt("the audit of payouts", timeout: .seconds(30)) { node in
            let payouts = try await MoneyNode.everything { try await node.payouts.all($0) }
                .filter { $0.status == .approved || $0.status == .paid }
            let paid = payouts.filter { $0.overrider == nil }.reduce(0) { $0 + $1.money.amount }
            return (paid, try await coveredRefunds(node, payouts), try await income(node, requests.sandbox))
        }
        guard let (paid, refunded, income) = sums else { return }
        let cluster = requests.world.cluster
        cluster.count(paid == income - refunded ? "audits at the limit" : "audits below the limit")
        if paid > income - refunded {
            cluster.fail("\(paid) were paid out without a warning; cards paid \(income) and got \(refunded) back")
        }
    }

    /// The amounts are the gateway's.
    private static func income(_ node: PaymentNode, _ sandbox: SandboxWorld) async throws -> Int64 {
        var ids: Set<String?> = []
        for payer in DishonestOrganizer.payers {
            let payments = try await MoneyNode.everything { try await node.payments.history(of: payer, $0) }
            for payment in payments { ids.insert(payment.record.id.description) }
        }
        return sandbox.charges().filter { ids.contains($0.metadata["payment"]) }.reduce(0) { $0 + $1.amount }
    }

    /// An event sells one ticket. Only its refund can be uncovered, and only if the sales were paid out.
    private static func coveredRefunds(_ node: PaymentNode, _ payouts: [Payout]) async throws -> Int64 {
        let emptied = payouts.filter { $0.purse == .sales }.map { Optional($0.event) }
        var sum: Int64 = 0
        for payer in DishonestOrganizer.payers {
            for try await refund in try await node.database.snapshot().refunds(to: payer)
            where refund.record.target == .card {
                for share in refund.record.shares where share.purse == .gifts || !emptied.contains(share.event) {
                    sum += share.amount
                }
            }
        }
        return sum
    }
}
