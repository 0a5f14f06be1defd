import KVService
import KVStore
import Simulation

/// Two sessions that contend for one of etcd's mutexes. Like the gateway, a node first tries a commit without reads, and
/// uses a transaction after a wrong guess. The clients check that:
///
/// - a key that is retaken on a guess was absent before, and is then the only contender
/// - a key that is deleted on a guess was present before
/// - every key ends with its lease
struct MutexClients {
    private static let contenders = KeySelection(prefix: Array("m/".utf8))

    private let connection: SimulatedConnection

    init(_ cluster: SimulatedCluster<NamespaceWorkload.Node>) {
        connection = SimulatedConnection(cluster: cluster, keepsHistory: false, name: "mutexes")
    }

    /// Creates the namespace, and returns keys of the store that separate the two sessions' keys and their leases.
    func create() async throws -> [[UInt8]] {
        let id = try await connection.persist { try await connection.create(hasKeyMetadata: true) }
        let root = RevisionClients.root(of: id.rawValue)
        return [root + [1] + Array("m/1".utf8), root + [3]]
    }

    func run() async throws {
        // A guess is only right while one session has the mutex to itself, so the other comes less often.
        async let rare: Void = contend(as: 1, pausingUpTo: connection.pick([500, 2_000, 5_000]))
        try await contend(as: 0, pausingUpTo: 200)
        try await rare
        let deadline = connection.elapsed + NamespaceClients.maxExpiryWait
        while try await connection.persist({ try await countContenders() }) > 0 {
            guard connection.elapsed < deadline else { return fail("a key of the mutex outlives its lease") }
            try await connection.sleep(.milliseconds(500))
        }
    }

    /// A session never renews its lease, so some of its guesses race with the expiry.
    private func contend(as session: Int, pausingUpTo milliseconds: Int) async throws {
        while connection.isFaultPhase {
            let lease = try await connection.persist { try await connection.grantLease(ttlSeconds: 2) }
            let key = Array("m/\(session)/\(lease)".utf8)
            do {
                while connection.isFaultPhase {
                    try await send(as: session) { try await take(key, lease, $0) }
                    try await connection.pause(upTo: 200)
                    if connection.percent(90) { try await send(as: session) { try await release(key, $0) } }
                    try await connection.pause(upTo: milliseconds)
                }
            } catch let error as ServiceError where error.code == .leaseNotFound {
                connection.cluster.count("ended sessions refused")
            }
        }
    }

    /// Sends a request once. It usually goes to the session's own node, which remembers the previous request.
    private func send(as session: Int, _ body: @escaping @Sendable (NamespaceView) async throws -> Void) async throws {
        let nodes = connection.cluster.nodes
        let node = connection.percent(85) ? nodes[session % nodes.count] : nil
        do {
            try await connection.open(on: node) { view, _ in try await body(view) }
        } catch is Unavailable {}
    }

    private func take(_ key: [UInt8], _ lease: LeaseID, _ view: NamespaceView) async throws {
        let guessed: KeyRecord? = try await connection.guess("mutexes") { reply in
            view.beginRetaking(key, among: Self.contenders, lease: lease, trace: "", reply: reply)
        }
        if let guessed {
            let (before, after) = try await records(around: guessed.modified, view)
            if !before.isEmpty || after != [guessed] { fail("the mutex was not free at \(guessed.modified)") }
            return
        }
        let (isCreated, timestamp) = try await view.transact(bytes: 0) { transaction in
            if try await transaction.get(key) == nil { _ = try await transaction.put([], at: key, lease: lease) }
            return transaction.hasWrites
        }
        guard isCreated, try await records(at: timestamp, view).count == 1 else { return }
        view.noteSoleContender(key, among: Self.contenders, at: timestamp)
    }

    private func release(_ key: [UInt8], _ view: NamespaceView) async throws {
        let guessed: Timestamp? = try await connection.guess("deletes") { view.beginDelete(key, trace: "", reply: $0) }
        guard let guessed else {
            _ = try await view.transact(bytes: 0) { transaction in
                if let record = try await transaction.get(key) { try transaction.delete(record) }
            }
            return
        }
        let (before, after) = try await records(around: guessed, view)
        if before.count != after.count + 1 || before.filter({ $0.key != key }) != after {
            fail("the commit \(guessed) has not deleted exactly the key \(text(key))")
        }
    }

    private func records(
        around commit: Timestamp,
        _ view: NamespaceView
    ) async throws -> (before: [KeyRecord], after: [KeyRecord]) {
        (try await records(at: Timestamp(commit.rawValue - 1), view), try await records(at: commit, view))
    }

    private func records(at timestamp: Timestamp, _ view: NamespaceView) async throws -> [KeyRecord] {
        try await view.read(afterTransactionAt: timestamp) { source in
            var records: [KeyRecord] = []
            try await source.scan(Self.contenders, .values) { records += $0 }
            return records
        }
    }

    private func countContenders() async throws -> Int {
        try await connection.open { view, _ in
            try await view.read(at: nil) { source, _ in try await source.count(Self.contenders) }
        }
    }

    private func fail(_ violation: String) { connection.cluster.fail(violation) }
}
