import KVService
import ModelStore
import NIOHTTP2
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway

/// The transactions of the Go client's `Mutex`.
@Suite(.timeLimit(.minutes(2))) struct EtcdMutexTests {
    @Test func aSoleContenderLocksAndReleasesWithoutReads() async throws {
        try await Self.run { client, lease, backend in
            let rowsRead = backend.rowsRead
            let commits = backend.commits
            let locked = try await client.next(on: client.lockMutex("job/b", lease))
            expectEqual(backend.rowsRead, rowsRead)
            let stored = try await client.call("KV/Range", .key("job/b")).list(2)[0]
            let found = try require(locked.list(3).last?.list(1).first)
            let fields = [2, 3, 4, 6]
            expectEqual([locked[2], found[4], found.revision], [1, 1, locked.revision])
            expectEqual(found.list(2).map { $0.text(1) }, ["job/b"])
            expectEqual(fields.map { found.list(2)[0][$0] }, [locked.revision, locked.revision, 1, lease])
            expectEqual(fields.map { stored[$0] }, [locked.revision, locked.revision, 1, lease])

            let rowsBeforeRelease = backend.rowsRead
            try await expectEqual(client.call("KV/DeleteRange", .key("job/b"))[2], 1)
            expectEqual([backend.rowsRead, backend.commits], [rowsBeforeRelease, commits + 2])
            try await expectEqual(client.call("KV/DeleteRange", .key("job/b"))[2], 0)
        }
    }

    /// A plain put does not tell the node's cache about the other contender, just like a lock through another node.
    @Test(arguments: ["job/a", "job/c"]) func aContenderThatHasComeSinceHoldsTheLock(other: String) async throws {
        try await Self.run { client, lease, _ in
            try await client.call("KV/Put", .key(other))
            let found = try await client.next(on: client.lockMutex("job/b", lease)).list(3)[1].list(1)[0]
            expectEqual(found.list(2).map { $0.text(1) }, [other])
            expectEqual(found[4], 2)
        }
    }

    @Test func aRetakenLockIsNotTakenAgainAndEndsWithItsLease() async throws {
        try await Self.run { client, lease, _ in
            for succeeded: Int64 in [1, 0] {
                try await expectEqual(client.next(on: client.lockMutex("job/b", lease))[2], succeeded)
            }
            try await client.revoke(lease)
            try await expectEqual(client.call("KV/Range", .key("job/b"))[4], 0)
            try await expectEqual(client.end(of: client.lockMutex("job/b", lease)), .leaseNotFound)
        }
    }

    /// Runs a script after a lease has locked and released the mutex `job/` with the key `job/b`.
    private static func run(_ script: @Sendable (GRPCTestClient, Int64, ModelBackend) async throws -> Void) async throws
    {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    let lease = try await client.grant()
                    _ = try await client.next(on: client.lockMutex("job/b", lease))
                    try await client.call("KV/DeleteRange", .key("job/b"))
                    try await script(client, lease, scene.server.backend)
                }
            }
        }
    }
}

extension GRPCTestClient {
    fileprivate func lockMutex(_ key: String, _ lease: Int64) -> HTTP2StreamID {
        let isAbsent = Answer().with(2, "target", integer: 1).with(3, "key", text: key)
        let put = Answer().with(2, "request_put", message: .key(key).with(3, "lease", integer: lease))
        let oldest = Answer.key("job/", "job0").with(3, "limit", integer: 1).with(5, "sort_order", integer: 1)
            .with(6, "sort_target", integer: 2)
        let range = Answer().with(1, "request_range", message: oldest)
        return start("KV/Txn", .transaction([put, range]).with(1, "compare", message: isAbsent))
    }
}
