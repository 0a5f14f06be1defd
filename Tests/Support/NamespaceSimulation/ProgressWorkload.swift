import KVService
import KVStore
import Raft
package import Simulation
import Synchronization  // impure: locks only

/// ``ProgressClients`` on a cluster without faults whose nodes are 30 ms apart. Their namespace has up to three partitions.
package final class ProgressWorkload: HealthyWorkload {
    package typealias Node = NamespaceWorkload.Node

    private let backgroundErrors = Mutex<[String]>([])

    package init() {}

    package func start(on node: SimulatedNode) -> Node {
        Node(starting: node) { [weak self] error in self?.backgroundErrors.withLock { $0.append("\(error)") } }
    }

    package func work(_ cluster: SimulatedCluster<Node>) async throws {
        let connection = SimulatedConnection(cluster: cluster, keepsHistory: true)
        do {
            try await prepare(connection)
            async let large: Void = connection.percent(50) ? LargeLeaseClient(cluster).run() : ()
            try await ProgressClients(connection).run()
            try await large
            cluster.delayMessages(byMilliseconds: 0)
            try await deleteNamespace(on: cluster)
            let breaches = try await connection.call { node in
                try await NamespaceVerification(node.service.database.snapshot()).breaches
            }
            for breach in breaches + backgroundErrors.withLock({ $0 }) { cluster.fail(breach) }
        } catch let error where !(error is CancellationError) {
            cluster.fail("a request failed on a healthy cluster: \(error)")
        }
    }

    /// Until a node learns that a namespace is deleted, it must show its keys.
    private func deleteNamespace(on cluster: SimulatedCluster<Node>) async throws {
        let connection = SimulatedConnection(cluster: cluster, keepsHistory: true, name: "deleted")
        _ = try await connection.create()
        _ = try await connection.open { view, _ in try await view.keys.put([], at: [1]) }
        try await connection.pause(upTo: 1_000)
        try await connection.call { try await $0.service.delete(connection.name) }
        for _ in 0..<30 {
            guard let page = try? await connection.list(ListRequest(keys: KeySelection())) else { continue }
            if page.items.isEmpty { cluster.fail("a deleted namespace is listed as empty") }
            try await cluster.sleep(.milliseconds(50))
        }
    }

    private func prepare(_ connection: SimulatedConnection) async throws {
        let cluster = connection.cluster
        let namespace = try await connection.persist { try await connection.create() }
        cluster.opened()
        while cluster.isFaultPhase { try await cluster.sleep(.milliseconds(10)) }
        // A node starts its services with its first request.
        for node in cluster.nodes { try await cluster.call(node, timeout: .seconds(1)) { _ in } }
        let cuts = NamespaceClients.cuts(in: namespace.rawValue, recent: 0)
        for _ in 0..<connection.draw(3) { try await cluster.split(at: connection.pick(cuts)) }
        // The leaders are balanced meanwhile.
        try await cluster.sleep(.seconds(3))
        cluster.delayMessages(byMilliseconds: 30)
    }
}
