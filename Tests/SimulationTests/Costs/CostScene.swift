import KVStore

@testable import KVService

/// The data and the measurements of ``ServiceCostTests``. Confined to the thread of its cluster.
final class CostScene: @unchecked Sendable {
    enum Dimension: CaseIterable { case keys, valueBytes, versions, deletedKeys, waiters, otherWrites }

    struct Cost {
        /// Read from the engines of all replicas.
        let rows: Int
        /// Sent by the partitions.
        let bytes: Int
        let trips: Int
        /// The peak of the namespaces' reservations.
        let memory: Int

        /// The margins are for background work. They are well below what any dimension adds.
        func exceeds(_ other: Cost) -> Bool {
            rows > other.rows + 15 || bytes > other.bytes + 300 || trips > other.trips + 1 || memory > other.memory
        }

        func least(with other: Cost) -> Cost {
            Cost(
                rows: min(rows, other.rows),
                bytes: min(bytes, other.bytes),
                trips: min(trips, other.trips),
                memory: min(memory, other.memory)
            )
        }
    }

    let cluster: MeteredCluster
    let service: NamespaceService
    private let tenfold: Dimension?
    private(set) var costs: [String: Cost] = [:]
    /// After the deletions, and before the versions and the writes to other keys.
    private(set) var past = Timestamp.zero

    init(_ cluster: MeteredCluster, tenfold: Dimension?) {
        self.cluster = cluster
        self.tenfold = tenfold
        service = NamespaceService(Database(cluster), options: .init()) { await cluster.sleep($0) }
    }

    /// A value that no operation returns.
    var large: [UInt8] { [UInt8](repeating: 1, count: amount(200, of: .valueBytes)) }

    /// The deleted keys before the queue's jobs. As many come after them.
    var finishedJobs: KeySelection { KeySelection(start: key("queue/"), end: key("queue/c")) }

    func key(_ text: String) -> [UInt8] { Array(text.utf8) }

    func prefix(_ text: String) -> KeySelection { KeySelection(prefix: key(text)) }

    private func amount(_ usual: Int, of dimension: Dimension) -> Int { dimension == tenfold ? 10 * usual : usual }

    // MARK: Data

    func fill() async throws {
        _ = try await service.create("shop")
        _ = try await service.create("etcd", hasKeyMetadata: true)
        let shop = try await service.open("shop")
        for view in [shop, try await service.open("etcd")] {
            try await write(.put(large), "large/", count: amount(10, of: .keys), in: view)
            try await write(.put([1]), "queue/job", count: amount(10, of: .keys), in: view)
            for name in ["queue/a", "queue/z"] {
                try await write(.put([1]), name, count: amount(35, of: .deletedKeys), in: view)
                try await write(.delete, name, count: amount(35, of: .deletedKeys), in: view)
            }
        }
        var update = TransactionRequest()
        update.writes = [.init(key: key("versioned"), .put([1])), .init(key: key("counter"), .add(.init(1)))]
        past = try await shop.keys.execute(update).timestamp
        for _ in 0..<amount(20, of: .versions) { _ = try await shop.keys.execute(update) }
        try await write(.put([1]), "other/", count: amount(20, of: .otherWrites), in: shop)
        try await shop.keys.put([1], at: key("large/watched"))
        for _ in 0..<amount(4, of: .waiters) { try await enqueue(shop.grantLease(ttlSeconds: 600).id, in: shop) }
    }

    private func write(
        _ kind: TransactionDraft.Change.Kind,
        _ prefix: String,
        count: Int,
        in view: NamespaceView
    ) async throws {
        var request = TransactionRequest()
        request.writes = (0..<count).map { .init(key: key("\(prefix)\(1_000 + $0)"), kind) }
        _ = try await view.keys.execute(request)
    }

    /// Asks for the lock `busy`, and stays in its queue.
    func enqueue(_ lease: LeaseID, in view: NamespaceView) async throws {
        do {
            _ = try await view.lock(key("busy"), lease: lease, value: [], wait: .zero, staysQueued: true)
        } catch let error as ServiceError where error.code == .lockHeld {}
    }

    func withIdleWatches(_ body: () async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<amount(4, of: .waiters) {
                group.addTask { [self] in
                    var watch = try await service.open("shop").watch(prefix("idle/\(number)"), after: nil)
                    while !Task.isCancelled { _ = try await watch.next(wait: .seconds(60)) }
                }
            }
            try await body()
            group.cancelAll()
        }
    }

    // MARK: Measuring

    /// Records the least cost that an operation has had so far.
    @discardableResult
    func measure<Value>(_ name: String, _ operation: () async throws -> Value) async throws -> Value {
        await settle()
        let rows = cluster.rowsRead
        let bytes = cluster.responseBytes
        let trips = cluster.trips
        var memory = 0
        cluster.onTrip = { memory = max(memory, self.reservedBytes) }
        defer { cluster.onTrip = {} }
        let value = try await operation()
        await settle()
        let cost = Cost(
            rows: cluster.rowsRead - rows,
            bytes: cluster.responseBytes - bytes,
            trips: cluster.trips - trips,
            memory: memory
        )
        costs[name] = costs[name]?.least(with: cost) ?? cost
        return value
    }

    /// Lets followers apply, and watches catch up.
    private func settle() async { await cluster.sleep(.milliseconds(30)) }

    private var reservedBytes: Int {
        service.lastViews.reduce(0) { sum, view in
            let load = view.load
            return sum + load.bytesInFlight + load.heldBytes + service.shared.pools.reads.held(by: view.namespace.id)
        }
    }
}
