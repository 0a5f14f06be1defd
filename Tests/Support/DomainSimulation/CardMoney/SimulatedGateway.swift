import Domain
import DomainHarness
import IDGen
import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// The payment gateway that all nodes of a run share. Until ``calm()``, it is sometimes slow, refuses requests, or loses
/// requests and responses.
final class SimulatedGateway: Sendable {
    let sandbox: SandboxWorld
    private let behaviors: NIOLockedValueBox<SeededGenerator?>

    init(_ sandbox: SandboxWorld, _ generator: SeededGenerator) {
        self.sandbox = sandbox
        behaviors = NIOLockedValueBox(generator)
    }

    func calm() { behaviors.withLockedValue { $0 = nil } }

    /// Creates a node's services, connected to this gateway. The caller starts their job workers.
    func services(
        on node: SimulatedNode,
        _ minted: MintedIDs,
        outside: SimulatedOutbound?,
        limits: TopUpLimits = MoneyNode.limits
    ) -> PaymentNode {
        let dependencies = SnowflakeSource.Dependencies(now: { node.now }, sleep: { try await node.sleep($0) })
        let database = Database(node)
        let source = SnowflakeSource(database, leaseLength: .seconds(3), dependencies)
        node.begin { await source.keepLease() }
        let gateway = SandboxClient(
            sandbox,
            now: { Int64(database.estimatedNow.milliseconds) },
            behavior: { self.behavior() },
            sleep: { try await node.sleep($0) }
        )
        let ids = RecordingIDs(source: source, minted: minted)
        return PaymentNode(node, ids, gateway: gateway, outside: outside, limits: limits) { try await node.sleep($0) }
    }

    private func behavior() -> SandboxClient.Behavior {
        behaviors.withLockedValue { generator in
            guard let number = generator?.next() else { return .healthy }
            return switch number % 30 {
            case 0: .requestLost
            case 1: .responseLost
            case 2: .refusing(GatewayError(status: 429, code: "rate_limit", message: "Too many requests."))
            case 3...8: .slow(.milliseconds(Int64(number / 30 % 600)))
            default: .healthy
            }
        }
    }
}
