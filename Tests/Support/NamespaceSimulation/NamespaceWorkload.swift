import KVService
import KVStore
import Raft
package import Simulation
import Synchronization  // impure: locks only

/// ``NamespaceClients`` on a simulated cluster whose partitions split and merge inside their namespace.
///
/// Beyond their checks, the service's rows must be consistent in every snapshot, no lease or lock may remain at the end,
/// and a cluster without faults must end a lease promptly.
package final class NamespaceWorkload: ApplicationWorkload {
    package struct Node: Sendable {
        let service: NamespaceService
        let host: SimulatedNode

        init(starting host: SimulatedNode, report: @escaping @Sendable (any Error) -> Void) {
            var options = NamespaceService.Options()
            options.report = report
            let service = NamespaceService(Database(host), options: options) { try await host.sleep($0) }
            host.begin { await service.run() }
            self.service = service
            self.host = host
        }
    }

    private struct State {
        var namespace: UInt64 = 0
        var clients: NamespaceClients?
        var revisions: RevisionClients?
        var mutexCuts: [[UInt8]] = []
        var backgroundErrors: [String] = []
    }

    static let name = "app"
    /// A TTL of one second, its margin on a slow clock, and two seconds.
    private static let maxLeaseLife = Duration.milliseconds(3_120)

    package let keepsHistory: Bool
    package let settlingTime = Duration.seconds(180)
    private let hasLargeLease: Bool
    private let state = Mutex(State())

    package init(seed: UInt64) {
        keepsHistory = seed.isMultiple(of: 3)
        hasLargeLease = seed.isMultiple(of: 4)
    }

    package var cuts: [[UInt8]] {
        state.withLock { NamespaceClients.cuts(in: $0.namespace, recent: $0.clients?.latest.rawValue ?? 0) }
            + (state.withLock { $0.revisions }?.cuts ?? []) + state.withLock { $0.mutexCuts }
    }

    package func start(on node: SimulatedNode) -> Node {
        Node(starting: node) { [weak self] error in self?.state.withLock { $0.backgroundErrors.append("\(error)") } }
    }

    package func work(_ cluster: SimulatedCluster<Node>) async throws {
        let connection = SimulatedConnection(cluster: cluster, keepsHistory: keepsHistory)
        defer {
            state.withLock {
                $0.clients = nil
                $0.revisions = nil
            }
        }
        do {
            let namespace = try await connection.persist { try await connection.create() }
            let clients = NamespaceClients(connection)
            state.withLock {
                $0.namespace = namespace.rawValue
                $0.clients = clients
            }
            let revisions = RevisionClients(connection)
            state.withLock { $0.revisions = revisions }
            // In the other runs, its history begins during the faults.
            if connection.percent(75) { try await connection.persist { try await revisions.create() } }
            async let revised: Void = revisions.run()
            cluster.opened()
            async let verified: Void = verifyDuringFaults(connection)
            async let contended: Void = contendForMutex(MutexClients(cluster))
            async let large: Void = hasLargeLease ? LargeLeaseClient(cluster).run() : ()
            for violation in try await clients.run() { cluster.fail(violation) }
            try await verified
            try await large
            try await contended
            for figure in clients.figures { cluster.count(figure.name, by: figure.count) }
            try await revised
            try await close(connection)
        } catch let error as ServiceError {
            cluster.fail("a request was rejected without cause: \(error)")
        }
        for error in state.withLock({ $0.backgroundErrors }) { cluster.fail("background work failed: \(error)") }
    }

    private func contendForMutex(_ clients: MutexClients) async throws {
        let cuts = try await clients.create()
        state.withLock { $0.mutexCuts = cuts }
        try await clients.run()
    }

    private func verifyDuringFaults(_ connection: SimulatedConnection) async throws {
        while connection.isFaultPhase {
            try await connection.pause(upTo: 2_000)
            try? await verify(connection)
            try? await UsageAudit(connection: connection).compareWithScans()
        }
    }

    private func verify(_ connection: SimulatedConnection) async throws {
        let breaches = try await connection.call { node in
            try await NamespaceVerification(node.service.database.snapshot()).breaches
        }
        for breach in breaches { connection.cluster.fail(breach) }
        connection.cluster.count("verifications")
    }

    private func close(_ connection: SimulatedConnection) async throws {
        try await awaitLastLease(connection, within: .seconds(60))
        if connection.cluster.isStable {
            _ = try await connection.persist { try await connection.grantLease(ttlSeconds: 1) }
            try await awaitLastLease(connection, within: Self.maxLeaseLife)
        }
        try await connection.persist { try await verify(connection) }
        try await UsageAudit(connection: connection).deleteEverything()
    }

    private func awaitLastLease(_ connection: SimulatedConnection, within limit: Duration) async throws {
        let deadline = connection.elapsed + limit
        while true {
            let sentAt = connection.elapsed
            let left = try await connection.persist {
                try await connection.open { view, _ in
                    try await view.leases(after: nil, limit: 1).leases.count
                        + view.locks(after: nil, limit: 1).locks.count
                }
            }
            if left == 0 { return }
            guard sentAt < deadline else { return connection.cluster.fail("a lease or lock remains after \(limit)") }
            try await connection.sleep(.milliseconds(250))
        }
    }
}
