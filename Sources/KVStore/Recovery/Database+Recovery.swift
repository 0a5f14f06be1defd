import Raft

/// A backend that knows whether its node has taken part in a recovery.
package protocol RecoveryWitness: Sendable {
    /// See ``Database/recoveredAt``.
    var recoveredAt: Timestamp { get }
}

extension Database {
    /// The time to which the last recovery that this node took part in has stepped; zero if there was none. Everything
    /// written before the recovery is older, and everything written after it is newer. Reading it is cheap.
    package var recoveredAt: Timestamp { recoveryWitness?.recoveredAt ?? .zero }

    /// For callers that ask with every request, and keep the result of this lookup.
    package var recoveryWitness: (any RecoveryWitness)? { backend as? any RecoveryWitness }

    /// See ``StoreLoop/orderRecovery(lost:code:timeoutTicks:reply:)``. It needs no partition to have a leader.
    package func recover(
        lost: [UInt64],
        code: String?
    ) async throws(TransactionError) -> Result<RecoveryReport, OrderFailure> {
        guard let node = backend as? any LoopTransactionBackend else {
            return .failure(.refused("This store has no replicas."))
        }
        return try await node.transacting(orElse: .unknown) { loop, reply in
            let timeout = loop.ticks(of: .seconds(5))
            loop.orderRecovery(lost: lost.map { NodeID($0) }, code: code, timeoutTicks: timeout) {
                reply(.success($0))
            }
        }
    }
}
