import KVService
import NIOHTTP2
import ServiceLifecycle
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway

/// The Lock service. A trial lets Rust's client contend with Go's.
@Suite(.timeLimit(.minutes(2))) struct EtcdLockTests {
    @Test func contendersGetTheLockInTheOrderOfTheirKeys() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, _ in
            let second = try await client.grant()
            let first = try await client.grant()
            try await client.call("KV/Put", .key("job/mutex"))
            let firstCall = client.lock(first)
            try await client.awaitWaiters(1, of: etcd)
            let secondCall = client.lock(second)
            try await client.awaitWaiters(2, of: etcd)

            let released = try await client.unlock("job/mutex")
            let held = try await client.next(on: firstCall)
            expectEqual(held.text(2), "job/" + String(first, radix: 16))
            expectComparison(held.revision, >=, released)
            try await expectEqual(client.next(on: client.lock(first)).text(2), held.text(2), "the holder may repeat")
            let revoked = try await client.revoke(first)
            try await expectComparison(client.next(on: secondCall).revision, >=, revoked)
        }
    }

    @Test func aCancelledContenderLeavesWithoutPassingTheLockOn() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, _ in
            let held = try await client.next(on: client.lock(0))
            let cancelled = client.lock(try await client.grant())
            try await client.awaitWaiters(1, of: etcd)
            let last = client.lock(try await client.grant())
            try await client.awaitWaiters(2, of: etcd)
            client.write(.rstStream(.cancel), on: cancelled)
            while try await client.call("KV/Range", .key("job/", "job0"))[4] != 2 {}
            try await client.awaitWaiters(1, of: etcd)
            let released = try await client.unlock(held.text(2))
            try await expectComparison(client.next(on: last).revision, >=, released)
        }
    }

    @Test func aCancelledCallSparesTheKeyOfItsRepetition() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, _ in
            let held = try await client.next(on: client.lock(0))
            let lease = try await client.grant()
            let cancelled = client.lock(lease)
            try await client.awaitWaiters(1, of: etcd)
            let repeated = client.lock(lease)
            try await client.awaitWaiters(2, of: etcd)
            client.write(.rstStream(.cancel), on: cancelled)
            try await client.awaitWaiters(1, of: etcd)
            try await client.unlock(held.text(2))
            let key = try await client.next(on: repeated).text(2)
            try await expectEqual(client.call("KV/Range", .key(key))[4], 1)
        }
    }

    @Test func aContenderWhoseLeaseHasEndedGetsNoLock() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, _ in
            let held = try await client.next(on: client.lock(0))
            let lease = try await client.grant()
            let call = client.lock(lease)
            try await client.awaitWaiters(1, of: etcd)
            try await client.revoke(lease)
            try await client.unlock(held.text(2))
            try await expectEqual(client.end(of: call), .sessionExpired)
            try await expectEqual(client.end(of: client.lock(lease)), .leaseNotFound)
        }
    }

    @Test func aShutdownEndsAWaitingCall() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, group in
            try await client.call("KV/Put", .key("job/mutex"))
            let call = client.lock(0)
            try await client.awaitWaiters(1, of: etcd)
            await group.triggerGracefulShutdown()
            try await expectEqual(client.end(of: call), .stopped)
        }
    }

    @Test func aLockNeedsBothScopesOnAllItsKeys() async throws {
        try await NamespaceScene.runWithEtcd { scene, etcd in
            let refused = [
                try await scene.key("read", of: "etcd"), try await scene.key("write", of: "etcd"),
                try await scene.key("read", "write", prefix: "job/1", of: "etcd"),
            ]
            let allowed = try await scene.key("read", "write", prefix: "job/", of: "etcd")
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    for key in refused {
                        client.token = key.secret
                        try await expectEqual(client.end(of: client.lock(1)), .permissionDenied)
                    }
                    client.token = allowed.secret
                    try await expectNil(client.end(of: client.lock(0)))
                    let foreign = client.start("/v3lockpb.Lock/Unlock", .key("other/1"))
                    try await expectEqual(client.end(of: foreign), .permissionDenied)
                }
            }
        }
    }
}

extension GRPCTestClient {
    /// Runs a script with one connection to a gateway without a login.
    static func runWithEtcd(
        _ script: @Sendable (GRPCTestClient, EtcdAPI, ServiceGroup) async throws -> Void
    ) async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, group in
                try await GRPCTestClient.with(port: port) { try await script($0, etcd, group) }
            }
        }
    }

    func grant() async throws -> Int64 {
        try await call("Lease/LeaseGrant", Answer().with(1, "TTL", integer: 600))[2]
    }

    @discardableResult
    func revoke(_ lease: Int64) async throws -> Int64 {
        try await call("Lease/LeaseRevoke", Answer().with(1, "ID", integer: lease)).revision
    }

    fileprivate func lock(_ lease: Int64) -> HTTP2StreamID {
        start("/v3lockpb.Lock/Lock", Answer().with(1, "name", text: "job").with(2, "lease", integer: lease))
    }

    @discardableResult
    fileprivate func unlock(_ key: String) async throws -> Int64 {
        try await call("/v3lockpb.Lock/Unlock", .key(key)).revision
    }

    func awaitWaiters(_ count: Int, of etcd: EtcdAPI) async throws {
        while try await etcd.service.open("etcd").load.waiters != count { try await call("KV/Range", .key("a")) }
    }
}
