import KVService
import KVStore
import NIOCore
import NIOHTTP2
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway

/// Calls wait instead of failing. The trial `etcd-bursts` sends whole bursts to real nodes.
@Suite(.timeLimit(.minutes(2))) struct EtcdBurstTests {
    private static let largeValue = String(repeating: "v", count: 100_000)

    // MARK: Memory

    @Test func largeResponsesWaitWithoutMemoryWhileSmallOnesAreServed() async throws {
        try await Self.run { client, view in
            try await client.call("KV/Put", .key("large", Self.largeValue))
            try await client.call("KV/Put", .key("small", "1"))
            let held = try await view.shares.waitForResponseCredit(bytes: .max)
            let list = client.start("KV/Range", .key("a", "z"))
            let swap = client.start("KV/Put", .key("large", "2").with(4, "prev_kv", flag: true))
            while view.load.queuedRequests < 2 { try await client.ping() }
            expectComparison(view.load.heldBytes, <, 1_000)
            expectEqual(view.load.bytesInFlight, 0)
            try await expectEqual(client.call("KV/Range", .key("small")).list(2)[0].text(5), "1")
            held.shrink(to: 0)
            try await expectEqual(client.next(on: list).list(2).count, 2)
            try await expectEqual(client.next(on: swap).list(2)[0].text(5), Self.largeValue)
            try await expectEqual(client.call("KV/Range", .key("large")).list(2)[0][4], 2)
        }
    }

    @Test func aLargePutWaitsInItsClientUntilItsDeadlineOrReset() async throws {
        try await Self.run { client, view in
            let held = try await view.shares.waitForBodyCredit(bytes: .max)
            let late = client.open("KV/Put", timeout: "20m")
            client.send(.key("late", Self.largeValue), on: late, isLast: true)
            try await expectEqual(client.end(of: late)?.code, .deadlineExceeded)
            while view.load.queuedRequests > 0 { try await client.ping() }
            let puts = ["reset", "patient"].map { client.start("KV/Put", .key($0, Self.largeValue)) }
            while view.load.queuedRequests < 2 { try await client.ping() }
            client.write(.rstStream(.cancel), on: puts[0])
            while view.load.queuedRequests > 1 { try await client.ping() }
            try await client.call("KV/Put", .key("small"))
            held.shrink(to: 0)
            try await expectNil(client.end(of: puts[1]))
            try await expectEqual(
                client.call("KV/Range", .key("a", "z")).list(2).map { $0.text(1) },
                ["patient", "small"]
            )
        }
    }

    @Test func aLargeJSONBodyWaitsInItsClient() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            let view = try await etcd.service.open("etcd")
            let held = try await view.shares.waitForBodyCredit(bytes: .max)
            let body = #"{"key": "YQ==", "value": "\#(String(repeating: "v", count: 1 << 20))"}"#
            let request = "POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
            let response = try await scene.serve(etcd) { port, _ in
                try await RawConnection.with(port: port, sending: request) { connection in
                    while view.load.queuedRequests == 0 { try await RawConnection.awaitEventLoops() }
                    held.shrink(to: 0)
                    return try await connection.receive(until: "}}")
                }
            }
            expectPrefix(response, "HTTP/1.1 200")
        }
    }

    // MARK: Contention

    @Test func eachContenderForAMutexSeesTheKeysOfItsOwnRevision() async throws {
        try await Self.run { client, _ in
            var replies: [ProtobufFields] = []
            for call in (0..<30).map({ client.start("KV/Txn", Self.contender("lock/\($0)")) }) {
                replies.append(try await client.next(on: call))
            }
            replies.sort { $0.revision < $1.revision }
            let ranges = replies.map { $0.list(3)[1].list(1)[0] }
            expectEqual(ranges.map { $0[4] }, Array(1...30))
            expectAll(ranges) { $0.list(2)[0][2] == replies[0].revision }
            let repeated = try await client.call("KV/Txn", Self.contender("lock/0"))
            expectEqual(repeated[2], 0)
            expectEqual(repeated.list(3).count, 1)
        }
    }

    @Test func onlyARangeInTheReadSetMakesContendersTakeTurns() async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { _, etcd in
            let view = try await etcd.service.open("etcd")
            let mutex = try Self.step(Self.contender("lock/1"))
            expectEqual(DeferredRange(mutex, in: view)?.transaction.contendedKey, Array("lock/1".utf8))
            let semaphore = try Self.step(Self.contender("lock/1", limit: 0))
            expectNil(DeferredRange(semaphore, in: view))
            expectEqual(semaphore.contendedKey, Array("lock/".utf8))
        }
    }

    @Test func anInvalidRangeUndoesTheContendersPut() async throws {
        try await Self.run { client, _ in
            let call = client.start("KV/Txn", Self.contender("lock/1", end: String(repeating: "z", count: 10_000)))
            try await expectEqual(client.end(of: call)?.code, .invalidArgument)
            try await expectEqual(client.call("KV/Range", .key("lock/1"))[4], 0)
        }
    }

    @Test func aCancelledTransactionDoesNotWaitForItsTurn() async throws {
        let turns = KeyTurns()
        let namespace = NamespaceID(1)
        try await turns.take([1], of: namespace) {
            let waiter = Task { try await turns.take([1], of: namespace) {} }
            await Task.yield()
            waiter.cancel()
            _ = await expectThrows(CancellationError.self) { try await waiter.value }
        }
        try await turns.take([1], of: namespace) {}
    }

    @Test func aRefusedRequestIsRepeatedButNotOneWithAnUnknownOutcome() async throws {
        var errors: [TransactionError] = [.conflict(key: [1]), .overloaded, .unknown, .noLeader]
        let _: Void? = try? await retryingDuringContention { throw errors.removeFirst() }
        expectEqual(errors, [.noLeader])
    }

    @Test func aLosingTransactionEndsBeforeItsTimeoutButAfterTakingLocks() throws {
        var limit = AttemptLimit()
        let start = ContinuousClock.now
        for attempt in 0...Database.lockingAfter + 1 {
            try limit.beginAttempt(at: start + .milliseconds(700 * attempt))
        }
        expectThrows(TransactionError.self) { try limit.beginAttempt(at: start + .seconds(3)) }
    }

    /// The transaction of the Go client's `Mutex`.
    private static func contender(_ key: String, end: String = "lock0", limit: Int = 1) -> EtcdGateway.Answer {
        let oldest = Answer.key("lock/", end).with(3, "limit", integer: limit).with(6, "sort_target", integer: 2)
        let range = Answer().with(1, "request_range", message: oldest)
        return Answer.transaction([Answer().with(2, "request_put", message: .key(key)), range])
            .with(1, "compare", messages: [.comparison(key, modified: 0)]).with(3, "failure", messages: [range])
    }

    private static func step(_ transaction: EtcdGateway.Answer) throws -> EtcdGateway.Step {
        try .conditional(Body.protobuf(ByteBuffer(bytes: transaction.encoded)).read { try Conditional(&$0) })
    }

    private static func run(_ script: @Sendable (GRPCTestClient, NamespaceView) async throws -> Void) async throws {
        try await NamespaceScene.runWithEtcd(namespace: "etcd") { scene, etcd in
            let view = try await etcd.service.open("etcd")
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { try await script($0, view) }
            }
        }
    }
}
