import KVService
import KVStore
import ModelStore
import NIOCore
import NIOHTTP2
import ServiceLifecycle
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway

/// The etcd gateway's gRPC transport and streams. The trials in `Tests/EndToEnd/Etcd` use etcd's own clients.
@Suite(.timeLimit(.minutes(2))) struct EtcdGRPCTests {
    private static let progress = Answer().with(3, "progress_request", message: Answer())

    // MARK: Transport

    @Test func concurrentPutsBetweenPingsAndResetsAreAppliedOnce() async throws {
        try await Self.run { client in
            var calls: [HTTP2StreamID] = []
            for _ in 0..<250 {
                calls.append(client.start("KV/Put", .key("a", "1")))
                client.write(.rstStream(.cancel), on: client.open("KV/Put"))
                try await client.ping()
            }
            var revisions: Set<Int64> = []
            for call in calls { revisions.insert(try await client.next(on: call).revision) }
            let found = try await client.call("KV/Range", .key("a"))
            expectEqual(revisions.count, 250)
            expectEqual(found.list(2)[0][4], 250)
            expectEqual(found.revision, revisions.max())
        }
    }

    @Test func aGoAwayForExceedingALimitNamesTheAcceptedStreams() async throws {
        try await Self.run { client in
            try await client.call("KV/Put", .key("a"))
            let last = client.open("KV/Put")
            for _ in 0..<2 { client.send(bytes: [], on: last) }
            try await expectEqual(client.goAway(), last)
        }
    }

    @Test func badRequestsFailAtOnceAndChangeNothing() async throws {
        try await Self.run { client in
            let put = Array(buffer: GRPC.message(.key("a")))
            let cases: [(bytes: [UInt8], isLast: Bool, error: String)] = [
                ([0, 0x7F, 0, 0, 0], false, "etcdserver: request is too large"),
                ([1, 0, 0, 0, 0], false, "compression"),
                (put + put, false, "exactly one"), (put.dropLast(), true, "exactly one"),
                ([0, 0, 0, 0, 1, 0x0A], true, "not valid"),
            ]
            for (bytes, isLast, error) in cases {
                let id = client.open("KV/Put")
                client.send(bytes: bytes, on: id, isLast: isLast)
                try await expectEqual(client.end(of: id)?.message.contains(error), true, "\(error)")
            }
            let large = Answer.key("a", String(repeating: "v", count: ServiceLimits.largeValueBytes + 1))
            try await expectEqual(client.end(of: client.start("KV/Put", large)), .tooLarge)
            try await expectEqual(client.end(of: client.open("Maintenance/Hash"))?.code, .unimplemented)
            try await expectEqual(client.end(of: client.open("Watch/Watch", timeout: "1m"))?.code, .deadlineExceeded)
            try await expectEqual(client.call("KV/Range", .key("a"))[4], 0)
        }
    }

    @Test func aShutdownEndsStreamsAndFinishesAcceptedCalls() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, group in
                try await GRPCTestClient.with(port: port) { client in
                    let watch = client.start("Watch/Watch", .watch(.key("a")))
                    let put = client.open("KV/Put")
                    try await client.ping()
                    await group.triggerGracefulShutdown()
                    try await expectEqual(client.goAway(), put)
                    try await expectEqual(client.end(of: watch), .stopped)
                    client.send(.key("a"), on: put, isLast: true)
                    try await expectNil(client.end(of: put))
                }
            }
        }
    }

    // MARK: Keys

    @Test func getsAndPutsWithoutATaskCheckScopePrefixSpaceAndRevocation() async throws {
        try await NamespaceScene.runWithEtcd { scene, etcd in
            let backend = scene.server.backend
            let key = try await scene.key("read", "write", prefix: "a/", of: "etcd")
            let reader = try await scene.key("read", of: "etcd")
            let writer = try await scene.key("write", of: "etcd")
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    func end(_ method: String, _ name: String, as key: TestAPIKey) async throws -> EtcdError? {
                        client.token = key.secret
                        return try await client.end(of: client.start(method, .key(name)))
                    }
                    // A key's first call needs a task.
                    for key in [key, reader, writer] { _ = try await end("KV/Range", "a/1", as: key) }
                    try await scene.server.readRevocations()
                    let direct = backend.directCommits
                    try await expectNil(end("KV/Put", "a/1", as: key))
                    expectEqual(backend.directCommits, direct + 1)
                    let refused = [
                        ("KV/Put", "b", key), ("KV/Range", "b", key), ("KV/DeleteRange", "b", key),
                        ("KV/Put", "a/1", reader), ("KV/DeleteRange", "a/1", reader), ("KV/Range", "a/1", writer),
                    ]
                    for (method, name, key) in refused {
                        try await expectEqual(end(method, name, as: key), .permissionDenied, "\(method) \(name)")
                    }
                    backend.pressure = NodePressure(tightRanges: [KeyRange([0x00], [0xFF])])
                    try await expectEqual(end("KV/Put", "a/1", as: key), .noSpace)
                    backend.pressure = NodePressure()
                    try await scene.revoke(key)
                    for method in ["KV/Put", "KV/Range"] {
                        try await expectEqual(end(method, "a/1", as: key), .invalidToken)
                    }
                    expectEqual(backend.directCommits, direct + 1)
                }
            }
        }
    }

    @Test func aLargeResponseIsStreamedFromOneRevision() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port, windowBytes: 1_000) { client in
                    let value = String(repeating: "v", count: ServiceLimits.largeValueBytes)
                    let keys = (10..<24).map { "k\($0)" }
                    // Together they exceed what a namespace may have in flight.
                    for put in keys.map({ client.start("KV/Put", .key($0, value)) }) {
                        _ = try await client.next(on: put)
                    }
                    let range = client.start("KV/Range", .key("k", "l").with(3, "limit", integer: 13))
                    try await client.awaitFirstBytes(on: range)
                    let deletion = try await client.call("KV/DeleteRange", .key("k20", "l"))
                    try await client.call("KV/Compact", Answer().with(1, "revision", integer: deletion.revision))
                    try await expectComparison(etcd.service.open("etcd").load.heldBytes, <, Holding.maxBytes)
                    client.write(.windowUpdate(windowSizeIncrement: 1 << 30), on: range)
                    let found = try await client.next(on: range)
                    expectEqual(found.list(2).map { $0.text(1) }, keys.dropLast())
                    expectEqual(found[3], 1)
                    expectEqual(found[4], 14)
                    expectAll(found.list(2)) { $0.text(5) == value }
                    try await expectNil(client.end(of: range))
                }
            }
        }
    }

    @Test func eachPageCountsWhatIsLeftOfItsRevision() async throws {
        try await Self.run { client in
            var revision: Int64 = 0
            for number in 0..<10 { revision = try await client.call("KV/Put", .key("k\(number)")).revision }
            func page(after number: Int, at revision: Int64) async throws -> ProtobufFields {
                let range = Answer.key("k\(number)\0", "l").with(3, "limit", integer: 2)
                return try await client.call("KV/Range", range.with(4, "revision", integer: revision))
            }
            try await expectEqual(page(after: 0, at: 0)[4], 9)
            try await client.call("KV/DeleteRange", .key("k8"))
            // The next page, one after a page from another node, an earlier one, and the last one.
            for number in [2, 6, 1, 7] {
                let found = try await page(after: number, at: revision)
                expectEqual(found[4], Int64(9 - number))
                expectEqual(found[3] == 1, number < 7)
            }
            try await expectEqual(page(after: 3, at: 0)[4], 5)
        }
    }

    @Test func aConditionalUpdateSucceedsOnlyOnItsRevision() async throws {
        try await Self.run { client in
            func update(from revision: Int64) async throws -> ProtobufFields {
                let request = Answer.transaction([Answer().with(2, "request_put", message: .key("a", "1"))])
                    .with(1, "compare", message: .comparison("a", modified: revision))
                    .with(3, "failure", message: Answer().with(1, "request_range", message: .key("a")))
                return try await client.call("KV/Txn", request)
            }
            let created = try await update(from: 0).revision
            let modified = try await update(from: created).revision
            for stale in [0, created, -1, .max] {
                let failed = try await update(from: stale)
                let record = try require(failed.list(3).first?.list(1).first?.list(2).first)
                expectEqual(failed[2], 0)
                expectEqual(failed.revision, modified)
                expectEqual([record[2], record[3], record[4]], [created, modified, 2])
            }
        }
    }

    // MARK: Streams

    @Test func watchesShareAStreamAndEndSeparately() async throws {
        try await Self.run { client in
            let first = try await client.call("KV/Put", .key("a")).revision
            let floor = try await client.call("KV/Put", .key("a")).revision
            let compaction = Answer().with(1, "revision", integer: floor)
            try await client.call("KV/Compact", compaction)
            try await expectEqual(client.end(of: client.start("KV/Compact", compaction)), .compacted)
            let stream = client.open("Watch/Watch")
            let chosen = Answer.key("b").with(7, "watch_id", integer: 1)
            for request in [.key("a"), .key("b", "a"), chosen, chosen, .key("a").with(3, "start", integer: first)] {
                client.send(.watch(request), on: stream)
            }
            client.send(Answer().with(2, "cancel_request", message: Answer()), on: stream, isLast: true)
            // The id, and whether it is created, cancelled and compacted.
            let expected: [[Int64]] = [
                [0, 1, 0, 0], [-1, 1, 1, 0], [1, 1, 0, 0], [-1, 1, 1, 0], [2, 1, 0, 0], [2, 0, 1, floor], [0, 0, 1, 0],
            ]
            for fields in expected {
                let response = try await client.next(on: stream)
                expectEqual((2...5).map { response[$0] }, fields)
                expectEqual(response.list(1).count, 1)
            }
            for key in ["a", "b"] { try await client.call("KV/Put", .key(key)) }
            try await expectEqual(client.next(on: stream)[2], 1)
        }
    }

    @Test func eachNewRevisionHasAMessageOfItsOwn() async throws {
        try await Self.run { client in
            let stream = client.open("Watch/Watch")
            client.send(.watch(.key("a")), on: stream)
            _ = try await client.next(on: stream)
            let puts = (0..<100).map { client.start("KV/Put", .key("a", "\($0)")) }
            for put in puts { _ = try await client.next(on: put) }
            for _ in puts {
                let events = try await client.next(on: stream).list(11)
                try requireComparison(events.count, ==, 1)
            }
        }
    }

    @Test func progressFollowsTheEventsOfAllWatches() async throws {
        try await Self.run { client in
            var revisions: [Int64] = []
            for number in 0..<20 { revisions.append(try await client.call("KV/Put", .key("a", "\(number)")).revision) }
            let stream = client.open("Watch/Watch")
            let replay = Answer.key("a").with(3, "start", integer: revisions[0]).with(6, "prev_kv", flag: true)
            for request in [.watch(.key("idle")), .watch(replay), Self.progress] { client.send(request, on: stream) }
            var responses = [try await client.next(on: stream)]
            while responses.last?[2] != -1 { responses.append(try await client.next(on: stream)) }
            let events = responses.flatMap { $0.list(11) }
            expectEqual(events.map { $0.list(2)[0][3] }, revisions)
            expectEqual(responses.last?.revision, revisions.last)
            expectEqual(events.flatMap { $0.list(3) }.map { $0[3] }, revisions.dropLast())
            expectComparison(responses.count, <, 10)
        }
    }

    @Test func noProgressIsReportedAcrossARecovery() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    let stream = client.open("Watch/Watch")
                    client.send(.watch(.key("a")), on: stream)
                    _ = try await client.next(on: stream)
                    scene.server.backend.recoveredAt = try await etcd.service.database.snapshot().timestamp
                    client.send(Self.progress, on: stream)
                    try await expectEqual(client.end(of: stream)?.code, .unavailable)
                }
            }
        }
    }

    @Test func aLargeRevisionIsSplitOnlyOnRequest() async throws {
        try await Self.run { client in
            for key in ["a", "b"] { try await client.call("KV/Put", .key(key, String(repeating: "v", count: 600_000))) }
            let revision = try await client.call("KV/DeleteRange", .key("a", "c")).revision
            let request = Answer.key("a", "c").with(3, "start", integer: revision).with(6, "prev_kv", flag: true)
            for (isAllowed, flags) in [(false, [0]), (true, [1, 0])] {
                let stream = client.start("Watch/Watch", .watch(request.with(8, "fragment", flag: isAllowed)))
                _ = try await client.next(on: stream)
                for flag in flags {
                    let response = try await client.next(on: stream)
                    expectEqual(response[7], Int64(flag))
                    expectEqual(response.list(11).count, 2 / flags.count)
                }
            }
        }
    }

    @Test func renewalsAreAnsweredInOrderBeyondTheWindow() async throws {
        try await Self.run { client in
            let lease = try await client.call("Lease/LeaseGrant", Answer().with(1, "TTL", integer: 600))[2]
            let stream = client.open("Lease/LeaseKeepAlive")
            let ids = (0..<4_500).map { $0 % 3 == 0 ? lease + 1 : lease }
            let bytes = ids.flatMap { Array(buffer: GRPC.message(Answer().with(1, "ID", integer: $0))) }
            expectComparison(bytes.count, >, GRPCLimits.initialWindowBytes)
            client.send(bytes: bytes, on: stream, isLast: true)
            for id in ids {
                let response = try await client.next(on: stream)
                expectEqual(response[2], id)
                expectEqual(response[3], (id == lease ? 600 : 0))
            }
            try await expectNil(client.end(of: stream))
        }
    }

    @Test func aStreamNeedsAKeyAndEndsWithItOrWithAReset() async throws {
        try await NamespaceScene.runWithEtcd { scene, etcd in
            let key = try await scene.key("read", "write", prefix: "a/", of: "etcd")
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    try await expectEqual(client.end(of: client.open("Watch/Watch")), .noUser)
                    client.token = try await client.call("Auth/Authenticate", .key("name", key.secret)).text(2)
                    try await expectEqual(client.end(of: client.start("KV/Compact", Answer())), .permissionDenied)
                    let reset = client.open("Watch/Watch")
                    let kept = client.open("Watch/Watch")
                    for stream in [reset, kept] {
                        for name in ["b", "a/1"] { client.send(.watch(.key(name)), on: stream) }
                        expect(try await client.next(on: stream).text(6).hasSuffix("etcdserver: permission denied"))
                        try await expectEqual(client.next(on: stream)[2], 0)
                    }
                    client.write(.rstStream(.cancel), on: reset)
                    while try await etcd.service.open("etcd").load.waiters != 1 {
                        try await client.call("KV/Put", .key("a/2"))
                    }
                    try await scene.revoke(key)
                    client.send(Self.progress, on: kept)
                    try await expectEqual(client.end(of: kept), .invalidToken)
                }
            }
        }
    }

    private static func run(_ script: @Sendable (GRPCTestClient) async throws -> Void) async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            try await scene.serve(etcd) { port, _ in try await GRPCTestClient.with(port: port, script)
            }
        }
    }
}
