import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// Keeps the services at the feature level of the last release until a workload finalizes the upgrade. The simulator's
/// own upgrades go from the first level directly to the newest.
final class LateUpgrade: Sendable {
    private static let releasedLevel: FeatureLevel = 7

    private let limit: NIOLockedValueBox<FeatureLevel>

    init(isPending: Bool) { limit = NIOLockedValueBox(isPending ? Self.releasedLevel : .newest) }

    var isPending: Bool { limit.withLockedValue { $0 < .newest } }

    func finalize() { limit.withLockedValue { $0 = .newest } }

    func backend(of node: SimulatedNode) -> any TransactionBackend { Backend(node: node, limit: limit) }

    private struct Backend: LoopTransactionBackend {
        let node: SimulatedNode
        let limit: NIOLockedValueBox<FeatureLevel>

        var level: FeatureLevel { min(node.level, limit.withLockedValue { $0 }) }
        var now: MonotonicTime { node.now }
        var estimatedNow: Timestamp { node.estimatedNow }

        func transacting<Value: Sendable>(
            orElse last: TransactionError,
            _ body: @escaping @Sendable (StoreLoop, @escaping (Result<Value, TransactionError>) -> Void) -> Void
        ) async throws(TransactionError) -> Value {
            try await node.transacting(orElse: last, body)
        }

        func commit(
            _ draft: TransactionDraft,
            _ attempt: TransactionAttempt,
            patience: Duration
        ) async throws(TransactionError) -> Timestamp {
            try await node.commit(draft, attempt, patience: patience)
        }

        func tell(_ body: @escaping @Sendable (StoreLoop) -> Void) { node.tell(body) }

        func leads(_ key: [UInt8]) -> Bool { node.leads(key) }

        func partitionRange(of key: [UInt8]) -> KeyRange? { node.partitionRange(of: key) }

        func attempt(age: TransactionAge?) -> TransactionAttempt { node.attempt(age: age) }
    }
}
