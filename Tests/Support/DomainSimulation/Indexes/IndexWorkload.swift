import Domain
import DomainHarness
import KVStore
import Raft
package import Simulation

/// Backfills two indexes during a rolling upgrade, while clients add, change and remove their records.
///
/// No snapshot may have a dangling entry, and none in which an index is readable may lack one.
package final class IndexWorkload: UpgradeWorkload {
    package struct Node: Sendable {
        let process: SimulatedNode
        let database: Database
    }

    /// Two thirds of them exist at the start.
    private static let ids = 450
    private static let words = ["apple", "brick", "cable", "drum", "easel"]

    /// Otherwise all nodes run the backfills at once, as they may if a lease holder pauses.
    private let usesLease: Bool

    package init(seed: UInt64) { usesLease = seed.isMultiple(of: 4) }

    package func start(on node: SimulatedNode) -> Node {
        let database = Database(node)
        node.begin { [usesLease] in
            var backfills = Backfills(database, capabilities: [ParcelCapability.self])
            let services = Services(database: database, ids: CountingIDs())
            var maintenance = Maintenance(services, holder: node.id.rawValue, tasks: [backfills])
            while (try? await node.sleep(.milliseconds(Int64(170 + 130 * node.id.rawValue)))) != nil {
                if usesLease { await maintenance.round() } else { _ = try? await backfills.step() }
            }
        }
        return Node(process: node, database: database)
    }

    package func work(_ cluster: SimulatedCluster<Node>) async throws {
        for first in stride(from: 1, to: 2 * Self.ids / 3, by: 50) { try await create(first..<first + 50, cluster) }
        cluster.opened()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<6 {
                group.addTask { while !Task.isCancelled { try await self.write(cluster) } }
            }
            try await watch(cluster)
            group.cancelAll()
        }
        while await audit(cluster) == nil { try await cluster.sleep(.milliseconds(200)) }
        while await !verify(cluster) { try await cluster.sleep(.milliseconds(200)) }
    }

    /// Audits snapshots until the faults have ended and the indexes are readable.
    private func watch(_ cluster: SimulatedCluster<Node>) async throws {
        while await audit(cluster)?.isReadable != true || cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(500 + cluster.draw(2_000))))
        }
    }

    private func audit(_ cluster: SimulatedCluster<Node>) async -> IndexAudit? {
        let audit = await call(cluster) { try await IndexAudit($0.database.snapshot()) }
        if let violation = audit?.violation { cluster.fail(violation) }
        return audit
    }

    private func verify(_ cluster: SimulatedCluster<Node>) async -> Bool {
        let report = await call(cluster) {
            try await Verification($0.database, capabilities: [ParcelCapability.self]).run()
        }
        if let breach = report?.breaches.first { cluster.fail(breach.detail) }
        return report != nil
    }

    private func create(_ ids: Range<Int>, _ cluster: SimulatedCluster<Node>) async throws {
        let parcels = ids.map { draw(UInt64($0), cluster) }
        let insert: @Sendable (Node) async throws -> Timestamp = { node in
            try await node.database.transact { txn in
                for parcel in parcels where try await txn.get(Parcel.key(parcel.id).bytes) == nil {
                    try await txn.insert(parcel)
                }
            }.timestamp
        }
        while await call(cluster, insert) == nil { try await cluster.sleep(.milliseconds(100)) }
    }

    private func draw(_ id: UInt64, _ cluster: SimulatedCluster<Node>) -> Parcel {
        let label = (0..<cluster.draw(3)).map { _ in Self.words[cluster.draw(Self.words.count)] }
        var parcel = Parcel(
            id,
            shelf: cluster.draw(5) == 0 ? nil : UInt64(cluster.draw(8)),
            label: label.joined(separator: " ")
        )
        parcel.weight = UInt8(cluster.draw(3))
        return parcel
    }

    /// Most changes keep some of a record's entries, and some transactions stay open long enough to span a backfill.
    private func write(_ cluster: SimulatedCluster<Node>) async throws {
        try await cluster.sleep(.milliseconds(Int64(cluster.draw(60))))
        let drawn = draw(UInt64(1 + cluster.draw(Self.ids)), cluster)
        let change = cluster.draw(5)
        let delay = Duration.milliseconds(cluster.draw(25) == 0 ? Int64(cluster.draw(2_000)) : 0)
        let state = await call(cluster) { node in
            _ = try await node.database.transact { txn in
                try await Self.apply(change, from: drawn, in: txn)
                if delay > .zero { try await node.process.sleep(delay) }
            }
            return try await node.database.snapshot().state(of: Backfill("parcel-words", since: Parcel.level))
        }
        guard let state else { return }
        cluster.count("writes while \(state.rawValue)" + (cluster.isFaultPhase ? ", under faults" : ""))
    }

    private static func apply(_ change: Int, from drawn: Parcel, in txn: Transaction) async throws {
        guard let old = try await txn.record(Parcel.self, at: Parcel.key(drawn.id))?.record else {
            return try await txn.save(drawn, replacing: nil)
        }
        var new = old
        switch change {
        case 0: return try await txn.remove(old)
        case 1: new.shelf = drawn.shelf
        case 2: new.weight = drawn.weight
        case 3: new.label = drawn.label
        default: new = drawn
        }
        try await txn.save(new, replacing: old)
    }

    private func call<Value: Sendable>(
        _ cluster: SimulatedCluster<Node>,
        _ body: @escaping @Sendable (Node) async throws -> Value
    ) async -> Value? {
        let began = cluster.elapsed
        let value = try? await cluster.call(cluster.anyNode, timeout: .seconds(6)) { try? await body($0) }
        cluster.ended(value == nil ? .unknown : .answered, since: began)
        return value
    }
}
