import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness
@testable import Simulation

/// Three real store loops in virtual time. Calls enter at a node that does not lead the namespaces' partition, so all
/// that they read crosses the network.
///
/// Safety: confined to the test's thread; see `SimulatedExecutor`.
final class MeteredCluster: @unchecked Sendable {
    private let cluster: LoopCluster
    private let executor: SimulatedExecutor
    private var caller: UInt64 = 1
    private var outcome: Result<Void, any Error>?
    private(set) var trips = 0
    private(set) var responseBytes = 0
    var onTrip: () -> Void = {}
    var tripDelay: Duration?

    /// Of all replicas.
    var rowsRead: Int { cluster.nodes.values.reduce(0) { $0 + ($1.failing?.rows.count ?? 0) } }

    var loop: StoreLoop { cluster.loop(caller) }

    init(_ configure: (inout StoreLoopOptions) -> Void = { _ in }) throws {
        let cluster = LoopCluster(3)
        self.cluster = cluster
        executor = SimulatedExecutor(Chance(seed: 1)) { cluster.at(cluster.nanoseconds, $0) }
        var placement = PlacementOptions()
        placement.partitions = 2
        placement.calmTicks = 100_000
        var options = StoreLoopOptions()
        options.reservedDiskBytes = 0
        options.criticalDiskBytes = 0
        options.resumeDiskBytes = 0
        options.placement = placement
        options.store.raft.announcesCommits = true
        configure(&options)
        try cluster.startAll(options)
        cluster.create(StoreLoop.metaPartition)
        let isReady = cluster.run(milliseconds: 20_000) { leader != nil && loop.clusterTime > .zero }
        try require(isReady)
        cluster.run(milliseconds: 2_000)
        caller = leader == NodeID(1) ? 2 : 1
        cluster.loses = { [unowned self] message in
            if case .forwarded(let forwarded) = message, case .response(let bytes) = forwarded.content {
                responseBytes += bytes.count
            }
            return false
        }
    }

    private var leader: NodeID? {
        loop.routing.partition(of: [KeySpace.namespaces]).flatMap { loop.store.leader(of: $0) }
    }

    /// Lets later calls enter at the leader, which does the namespaces' background work.
    func enterAtLeader() throws { caller = try require(leader).rawValue }

    /// Runs the cluster until `body` returns, and then stops it.
    func run(_ body: @escaping @Sendable () async throws -> Void) throws {
        defer { cluster.end() }
        Task(executorPreference: executor) { [self] in
            do { outcome = .success(try await body()) } catch { outcome = .failure(error) }
        }
        cluster.run(milliseconds: 120_000) { outcome != nil }
        try require(outcome).get()
    }

    func sleep(_ duration: Duration) async {
        await withCheckedContinuation { continuation in
            cluster.at(cluster.nanoseconds + UInt64(duration.nanoseconds)) { continuation.resume() }
        }
    }
}

extension MeteredCluster: LoopTransactionBackend {
    var now: MonotonicTime { MonotonicTime(nanoseconds: cluster.nanoseconds) }
    var level: FeatureLevel { loop.level }
    var estimatedNow: Timestamp { loop.clusterTime }

    func transacting<Value: Sendable>(
        orElse last: TransactionError,
        _ body: @escaping @Sendable (StoreLoop, @escaping (Result<Value, TransactionError>) -> Void) -> Void
    ) async throws(TransactionError) -> Value {
        trips += 1
        onTrip()
        if let tripDelay { await sleep(tripDelay) }
        let result: Result<Value, TransactionError> = await withCheckedContinuation { continuation in
            body(loop) { continuation.resume(returning: $0) }
        }
        return try result.get()
    }

    func tell(_ body: @escaping @Sendable (StoreLoop) -> Void) { cluster.at(cluster.nanoseconds) { body(self.loop) } }
    func attempt(age: TransactionAge?) -> TransactionAttempt { loop.transactionAttempt(age: age) }
    func leads(_ key: [UInt8]) -> Bool { loop.view.leads(key) }
    func partitionRange(of key: [UInt8]) -> KeyRange? { loop.view.partitionRange(of: key) }
}
