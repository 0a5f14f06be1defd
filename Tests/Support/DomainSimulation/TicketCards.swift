import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Raft
import Simulation

/// The gateway of a simulated ticket sale. During the fault phase it loses requests and responses. Its callbacks reach
/// any node, late and sometimes twice.
final class TicketCards: Sendable {
    let sandbox: SandboxWorld
    private let generator: NIOLockedValueBox<SeededGenerator>
    private let isFaultPhase = NIOLockedValueBox(false)

    init(seed: UInt64) {
        sandbox = SandboxWorld(name: "t\(seed)x")
        generator = NIOLockedValueBox(SeededGenerator(seed: seed &* 41 &+ 7))
    }

    func client(of node: SimulatedNode) -> SandboxClient {
        let database = Database(node)
        return SandboxClient(
            sandbox,
            now: { Int64(database.estimatedNow.milliseconds) },
            behavior: { self.behavior() },
            sleep: { try await node.sleep($0) }
        )
    }

    private func behavior() -> SandboxClient.Behavior {
        guard isFaultPhase.withLockedValue({ $0 }) else { return .healthy }
        return switch generator.withLockedValue({ $0.next() % 12 }) {
        case 0: .requestLost
        case 1: .responseLost
        default: .healthy
        }
    }

    func startFaults() { isFaultPhase.withLockedValue { $0 = true } }

    func stopFaults() { isFaultPhase.withLockedValue { $0 = false } }

    /// Delivers callbacks until the fault phase ends.
    func callBack(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(100 + cluster.draw(900))))
            try await deliver(cluster)
        }
    }

    /// Delivers some callbacks. Failed deliveries stay queued.
    func deliver(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        for event in sandbox.with({ book in Array(book.events.prefix(20)) }) where cluster.draw(3) != 0 {
            let isTaken = try? await cluster.call(cluster.anyNode, timeout: .seconds(8)) { node in
                (try? await node.take(event)) != nil
            }
            guard isTaken == true, cluster.draw(5) != 0 else { continue }
            cluster.count("callbacks")
            _ = sandbox.with { $0.perform(.delivered(event: event.id), at: 0) }
        }
    }

    /// Decides an intent that waits for its payer at their bank.
    func authenticate(_ intent: String, isWilling: Bool, at now: Instant) {
        _ = sandbox.with { $0.perform(.act(intent: intent, isWilling: isWilling), at: Int64(now.milliseconds)) }
    }

    /// Compares the ledger with the gateway.
    ///
    /// - Returns: The difference, or an empty string.
    func audit(_ node: PaymentNode) async throws -> String {
        let now = Int64(node.database.estimatedNow.milliseconds)
        let balance = sandbox.with { $0.balance(at: now) }.reduce(0) { $0 + $1.amount }
        let clearing = try await node.platformBalance(.gatewayClearing)
        guard -clearing == balance else { return "the gateway has \(balance), the ledger has \(-clearing)" }
        return try await node.platformBalance(.suspense) == 0 ? "" : "the suspense account is not empty"
    }
}
