import KVService
import KVStore
import Simulation
import Synchronization  // impure: locks only

/// Checks the times that docs/applications/guarantees.md guarantees on a healthy cluster. No request is repeated.
///
///     a/0/0 …    written without a pause, with leases that are never renewed
///     b/0 …      the same with a lease that is renewed
///     c/         never written
///     d/0/0 …    added without a pause, while the range is deleted
///     e/ttl      has a TTL
///     m/0 …      written now and then, for a watch each
final class ProgressClients: Sendable {
    private static let limit = Duration.seconds(2)
    private static let ttlSeconds: Int64 = 3
    /// The TTL and its margin, on the slowest simulated clock.
    private static let lifetime = Duration.seconds(ttlSeconds) * 17 / 16 * 100 / 95

    private let connection: SimulatedConnection
    private let isOver = Atomic(false)

    private var cluster: SimulatedCluster<NamespaceWorkload.Node> { connection.cluster }
    private var isRunning: Bool { !isOver.load(ordering: .relaxed) }

    init(_ connection: SimulatedConnection) { self.connection = connection }

    func run() async throws {
        async let neighbours: Void = concurrently([
            keepBusyLease, takeFreeLocks, watchIdleKeys, { try await self.watchWrites(to: "m/0") },
            { try await self.watchWrites(to: "m/1") },
        ])
        defer { isOver.store(true, ordering: .relaxed) }
        let writers = [connection.pick([4, 12]), 0, connection.pick([0, 1, 4])]
        try await concurrently(
            [expireKey, deleteBusyRange]
                + writers.indices.map { index in
                    { @Sendable in try await self.abandonLease(index, writers: writers[index]) }
                }
        )
        isOver.store(true, ordering: .relaxed)
        try await neighbours
    }

    private func concurrently(_ clients: [@Sendable () async throws -> Void]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for client in clients { group.addTask { try await client() } }
            try await group.waitForAll()
        }
    }

    private func check(_ event: String, dueAt due: Duration) {
        let delay = connection.elapsed - due
        if delay > Self.limit { cluster.fail("\(event) \(delay) after it was due") }
    }

    @discardableResult
    private func put(_ key: String, _ lifetime: KeyLifetime = .permanent) async throws -> Timestamp {
        try await connection.open(wait: .seconds(3)) { view, _ in
            try await view.keys.put([1], at: Array(key.utf8), lifetime: lifetime)
        }
    }

    private func list(_ prefix: String) async throws -> ListedPage {
        try await connection.list(ListRequest(keys: KeySelection(prefix: Array(prefix.utf8))))
    }

    /// Lists a prefix at the last moment at which its keys may be deleted.
    private func checkDeleted(_ prefix: String, dueAt due: Duration) async throws {
        try await connection.sleep(max(.zero, due + Self.limit - connection.elapsed))
        guard let left = try await list(prefix).items.first else { return }
        cluster.fail("the key \(text(left.key)) remains \(Self.limit) after it was due")
    }

    /// Writers do not starve the deletion of their range.
    private func deleteBusyRange() async throws {
        let first = try await put("d/first")
        @Sendable func write(_ writer: Int) async throws {
            for number in 0..<40 where isRunning { try await put("d/\(writer)/\(number)") }
        }
        async let written: Void = concurrently((0..<4).map { index in { @Sendable in try await write(index) } })
        let sentAt = connection.elapsed
        _ = try await connection.open(wait: .seconds(5)) { view, _ in
            try await view.keys.delete(KeySelection(prefix: Array("d/".utf8))).timestamp
        }
        check("a busy range was deleted", dueAt: sentAt + Self.limit)
        if try await !list("d/first").items.isEmpty { cluster.fail("a deleted range keeps the write \(first)") }
        try await written
    }

    // MARK: Leases

    /// A holder whose renewals have died keeps writing, while a successor waits for its lock.
    private func abandonLease(_ index: Int, writers: Int) async throws {
        try await connection.pause(upTo: 1_000)
        let prefix = "a/\(index)/"
        let lock = Array("f/\(index)".utf8)
        let lease = try await connection.grantLease(ttlSeconds: Self.ttlSeconds)
        let due = connection.elapsed + Self.lifetime
        _ = try await connection.lock(lock, lease: lease, wait: .zero)
        try await put(prefix, .lease(lease))
        async let written: Void = write(prefix, with: lease, writers: writers)
        async let deleted: Void = checkDeleted(prefix, dueAt: due)
        _ = try await connection.lock(lock, lease: connection.grantLease(ttlSeconds: 600), wait: .seconds(30))
        check("the lock of an ended lease was granted", dueAt: due + Self.limit)
        _ = try await (written, deleted)
        cluster.count(writers > 0 ? "busy leases ended" : "quiet leases ended")
    }

    private func write(_ prefix: String, with lease: LeaseID, writers: Int) async throws {
        @Sendable func write(_ key: String) async throws {
            try await connection.pause(upTo: 300)
            do {
                while isRunning { try await put(key, .lease(lease)) }
            } catch let error as ServiceError where error.code == .leaseNotFound {
                cluster.count("ended leases refused")
            }
        }
        try await concurrently((0..<writers).map { index in { @Sendable in try await write("\(prefix)\(index)") } })
    }

    /// Its own writers starve neither a lease's renewals nor its revocation.
    private func keepBusyLease() async throws {
        let lease = try await connection.grantLease(ttlSeconds: Self.ttlSeconds)
        async let written: Void = write("b/", with: lease, writers: 4)
        for _ in 0..<3 {
            try await connection.sleep(.milliseconds(500))
            try await connection.renewLease(lease)
        }
        _ = try await connection.open(wait: .seconds(3)) { view, _ in try await view.revokeLease(lease) }
        if try await !list("b/").items.isEmpty { cluster.fail("the keys of a revoked lease remain") }
        try await written
    }

    private func expireKey() async throws {
        try await put("e/ttl", .seconds(3))
        let withMargin = Duration.seconds(3) * 10 / 9 + .seconds(1)
        try await checkDeleted("e/ttl", dueAt: connection.elapsed + withMargin * 100 / 95)
    }

    // MARK: Locks and watches

    /// Takes a free lock, and sometimes passes it on to a waiter.
    private func takeFreeLocks() async throws {
        let name = Array("f/free".utf8)
        let first = try await connection.grantLease(ttlSeconds: 600)
        let second = try await connection.grantLease(ttlSeconds: 600)
        while isRunning {
            let sentAt = connection.elapsed
            var token = try await connection.lock(name, lease: first, wait: .seconds(30))
            check("a free lock was granted", dueAt: sentAt)
            cluster.count("free locks")
            if connection.percent(50) {
                async let next = connection.lock(name, lease: second, wait: .seconds(30))
                try await connection.pause(upTo: 1_000)
                try await connection.unlock(name, token: token)
                let releasedAt = connection.elapsed
                token = try await next
                check("a released lock was granted", dueAt: releasedAt)
            }
            try await connection.unlock(name, token: token)
        }
    }

    private func watch(_ prefix: String, after cursor: WatchCursor, wait: Duration) async throws -> WatchPage {
        try await connection.open(wait: wait) { view, _ in
            var watch = try await view.watch(KeySelection(prefix: Array(prefix.utf8)), after: cursor)
            return try await watch.next(wait: wait)
        }
    }

    private func watchWrites(to key: String) async throws {
        var cursor = try await list(key).watchCursor
        while isRunning {
            let start = cursor
            async let waiting = watch(key, after: start, wait: .seconds(10))
            try await connection.pause(upTo: 1_000)
            let version = try await put(key)
            let writtenAt = connection.elapsed
            let page = try await waiting
            check("a watch delivered a write", dueAt: writtenAt)
            if page.commits.map(\.timestamp) != [version] { cluster.fail("a watch misses the write \(version)") }
            cluster.count("events")
            cursor = page.next
        }
    }

    /// A cursor passes the writes to other keys.
    private func watchIdleKeys() async throws {
        var cursor = try await list("c/").watchCursor
        while isRunning {
            let version = try await put("e/other")
            cursor = try await watch("c/", after: cursor, wait: Self.limit).next
            if cursor.timestamp < version { cluster.fail("an idle watch has not passed \(version) in \(Self.limit)") }
        }
    }
}
