import KVService
import KVStore
import Simulation

/// Ends a lease with more keys than one transaction deletes. The next holder of its lock must find none of them.
///
/// It has a namespace of its own, because ``NamespaceAudit`` expects all keys of a lease to end together.
struct LargeLeaseClient {
    private static let lock = Array("large".utf8)

    private let connection: SimulatedConnection

    init(_ cluster: SimulatedCluster<NamespaceWorkload.Node>) {
        connection = SimulatedConnection(cluster: cluster, keepsHistory: false, name: "large")
    }

    func run() async throws {
        _ = try await connection.persist { try await connection.create() }
        let successor = try await connection.persist { try await connection.grantLease(ttlSeconds: 3_600) }
        let wasFilled = try await hold()
        try await takeOver(with: successor)
        if wasFilled { connection.cluster.count("large leases ended") }
    }

    /// Returns false if the lease has ended before it had all its keys.
    private func hold() async throws -> Bool {
        let lease = try await connection.persist { try await connection.grantLease(ttlSeconds: 4) }
        do {
            _ = try await connection.persist { try await connection.lock(Self.lock, lease: lease, wait: .zero) }
            for batch in 0..<3 {
                var request = TransactionRequest()
                request.writes = (0..<170).map {
                    .init(key: Array("\(batch)/\($0)".utf8), .put([]), lifetime: .lease(lease))
                }
                _ = try await connection.persist { try await connection.execute(request) }
            }
        } catch let error as ServiceError where error.code == .leaseNotFound || error.code == .conflict {
            return false
        }
        // It is not repeated, so the service must finish a revocation that a fault interrupts.
        if connection.percent(30) { try? await connection.revokeLease(lease) }
        return true
    }

    private func takeOver(with successor: LeaseID) async throws {
        let left = try await connection.persist {
            do {
                _ = try await connection.lock(Self.lock, lease: successor, wait: .seconds(10))
                return try await connection.list(ListRequest(keys: KeySelection())).items.count
            } catch let error as ServiceError where error.code == .lockHeld || error.code == .cursorExpired {
                throw Unavailable()
            }
        }
        if left > 0 { connection.cluster.fail("\(left) keys of a large lease have outlived its lock") }
    }
}
