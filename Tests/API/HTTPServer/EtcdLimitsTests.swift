import NIOHTTP2
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway
@testable import KVService

/// Requests that etcd does not limit.
@Suite(.timeLimit(.minutes(2))) struct EtcdLimitsTests {
    @Test func watchesOnTheirOwnStreamsLeaveRoomForOtherCalls() async throws {
        try await Self.run { client in
            var streams: [HTTP2StreamID] = []
            for number in 0..<GRPCLimits.streams + 20 {
                streams.append(client.start("Watch/Watch", .watch(.key("k\(number)"))))
                _ = try await client.next(on: streams[number])
            }
            try await client.call("KV/Put", .key("k510"))
            try await expectEqual(client.next(on: streams[510]).list(11).count, 1)
        }
    }

    /// If each refusal waited as for an outage, the test would exceed its time limit.
    @Test func excessWatchesAreRefusedAtOnceAndACancellationMakesRoom() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, _ in
            let stream = client.open("Watch/Watch")
            client.send(.watch(.key("a")), on: stream)
            _ = try await client.next(on: stream)
            let view = try await etcd.service.open("etcd")
            var shares: [Share] = []
            while let share = try? view.shares.reserveWaiter() { shares.append(share) }
            for _ in 0..<30 { client.send(.watch(.key("b")), on: stream) }
            client.send(Answer().with(2, "cancel_request", message: Answer()), on: stream)
            client.send(.watch(.key("c")), on: stream)
            for _ in 0..<30 { try await expectEqual(client.next(on: stream).text(6).contains("its share"), true) }
            for isCancelled: Int64 in [1, 0] { try await expectEqual(client.next(on: stream)[4], isCancelled) }
            withExtendedLifetime(shares) {}
        }
    }

    @Test func aHalfClosedStreamEndsWithItsLastWatch() async throws {
        try await Self.run { client in
            let stream = client.open("Watch/Watch")
            client.send(.watch(.key("a")), on: stream)
            client.send(Answer().with(2, "cancel_request", message: Answer()), on: stream, isLast: true)
            for flag in [3, 4] { try await expectEqual(client.next(on: stream)[flag], 1) }
            try await expectNil(client.end(of: stream))
            for request in [.watch(.key("b", "a")), Answer().with(3, "progress_request", message: Answer())] {
                let unused = client.start("Watch/Watch", request)
                try await expectEqual(client.next(on: unused)[2], -1)
                try await expectNil(client.end(of: unused))
            }
        }
    }

    @Test func aThousandKeysArePutAndDeletedAtomically() async throws {
        try await Self.run { client in
            try await expectEqual(client.end(of: client.start("KV/Txn", Self.puts(1_001))), .tooManyOperations)
            try await client.call("KV/Txn", Self.puts(1_000))
            let deletion = try await client.call("KV/DeleteRange", .key("k", "l"))
            let before = Answer.key("k", "l").with(4, "revision", integer: deletion.revision - 1)
            try await expectEqual(client.call("KV/Range", before.with(9, "count_only", flag: true))[4], 1_000)
            expectEqual(deletion[2], 1_000)
        }
    }

    @Test func moreKeysAreDeletedOnlyOutsideATransaction() async throws {
        try await Self.run { client in
            try await client.call("KV/Txn", Self.puts(1_000))
            for key in ["k", "l"] { try await client.call("KV/Put", .key(key, "v")) }
            let atomic = Answer.transaction([Answer().with(3, "request_delete_range", message: .key("k", "l"))])
            try await expectEqual(client.end(of: client.start("KV/Txn", atomic))?.code, .invalidArgument)
            let deletion = try await client.call("KV/DeleteRange", .key("k", "l").with(3, "prev_kv", flag: true))
            expectEqual(deletion[2], 1_001)
            expectEqual(deletion.list(3).count { $0.text(5) == "v" }, 1_001)
            let left = try await client.call("KV/Range", .key("a", "z"))
            expectEqual(left[4], 1)
            expectEqual(left.revision, deletion.revision)
        }
    }

    private static func puts(_ count: Int) -> Answer {
        .transaction((0..<count).map { Answer().with(2, "request_put", message: .key("k\($0)", "v")) })
    }

    private static func run(_ script: @Sendable (GRPCTestClient) async throws -> Void) async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, _ in try await GRPCTestClient.with(port: port, script)
            }
        }
    }
}
