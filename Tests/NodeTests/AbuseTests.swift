import Glibc
import Raft
import TestAssertions
import Testing

@testable import GalaNode
@testable import KVStore

/// Abuse of the peer port.
@Suite(.serialized, .timeLimit(.minutes(2)))
struct AbuseTests {
    private static let levels = NodeLevels(program: .newest, log: .newest, cluster: .newest)

    /// One node of two, without TLS, so that a raw socket reaches the handshake.
    private func openNode(_ adjust: @escaping (inout TransportOptions) -> Void = { _ in }) async throws -> TestCluster {
        let cluster = try TestCluster(2)
        cluster.adjust = { configuration in
            configuration.security = .plaintextForTests
            configuration.transport.backoff = .milliseconds(10)...(.milliseconds(50))
            adjust(&configuration.transport)
        }
        try await cluster.start(NodeID(1))
        return cluster
    }

    private func hello(
        node: UInt64 = 2,
        cluster: UInt128 = 0xC1,
        versions: ClosedRange<UInt8> = 1...1,
        traffic: TrafficClass = .consensus
    ) -> Hello {
        Hello(
            versions: versions,
            cluster: ClusterID(cluster),
            node: NodeID(node),
            incarnation: 7,
            traffic: traffic,
            levels: Self.levels
        )
    }

    /// The node still serves: a well-behaved peer is greeted.
    private func isAlive(_ node: Node) async throws -> Bool {
        let before = node.metrics.connectionsAccepted
        let connection = try RawConnection(to: node.address)
        connection.send(hello(traffic: .bulk))
        var bytes = [UInt8](repeating: 0, count: 64)
        guard recv(connection.descriptor, &bytes, bytes.count, 0) > 0 else { return false }
        try await eventually("the peer is let in") { node.metrics.connectionsAccepted > before }
        return true
    }

    /// Expects the node to drop the given number of connections with this failure.
    private func expectDrops(
        _ node: Node,
        fails count: Int = 1,
        _ what: String,
        _ matches: (ConnectionFailure) -> Bool
    ) async throws {
        try await eventually(what) { node.recentFailures.filter { matches($0.reason) }.count == count }
    }

    @Test func garbageEndsItsConnectionWithTLSAndWithout() async throws {
        for isSecure in [false, true] {
            let cluster = try TestCluster(2)
            if !isSecure { cluster.adjust = { $0.security = .plaintextForTests } }
            let node = try await cluster.start(NodeID(1))
            var random = SeededGenerator(seed: 1)
            for count in [1, 16, 100, 5_000, 100_000] {
                let connection = try RawConnection(to: node.address)
                connection.send((0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) })
                // A short input may be a valid prefix, but the node must not wait forever.
                if count >= 16 { expect(connection.isEnded()) }
            }
            try await eventually("they are refused") { node.metrics.connectionsRefused >= 4 }
            expectEqual(node.metrics.connectionsAccepted, 0)
            try await cluster.start(NodeID(2))
            try await eventually("the node still takes connections") { node.metrics.connectionsAccepted > 0 }
            await cluster.stopAll()
        }
    }

    @Test func aFrameWithAHugeDeclaredLengthIsRejectedImmediately() async throws {
        let cluster = try await openNode()
        let node = try require(cluster.nodes[NodeID(1)])
        let connection = try RawConnection(to: node.address)
        var header: [UInt8] = [0xFF, 0xFF, 0xFF, 0x7F, 1, 1, 0, 0]
        let checksum = header.withUnsafeBytes { Checksum.of($0) }
        header += withUnsafeBytes(of: checksum.littleEndian) { Array($0) } + [0, 0, 0, 0]
        connection.send(header)
        expect(connection.isEnded())
        try await expectDrops(node, "the size is refused") { if case .frame(.oversize) = $0 { true } else { false } }
        expect(try await isAlive(node))
        await cluster.stopAll()
    }

    @Test(arguments: [false, true])
    func aSilentOrSlowClientIsDisconnected(isSecure: Bool) async throws {
        let cluster = try TestCluster(2)
        cluster.adjust = { configuration in
            if !isSecure { configuration.security = .plaintextForTests }
            configuration.transport.greetingTimeout = .milliseconds(300)
        }
        let node = try await cluster.start(NodeID(1))
        let silent = try RawConnection(to: node.address)
        let slow = try RawConnection(to: node.address)
        var encoder = FrameEncoder()
        encoder.append(hello())
        // The prefix of a much longer TLS hello.
        let beginning: [UInt8] = [22, 3, 1, 1, 0, 1, 0, 0, 252, 3, 3] + [UInt8](repeating: 0, count: 40)
        for byte in isSecure ? beginning : encoder.takeBytes() {
            guard slow.send([byte]) else { break }
            try await Task.sleep(for: .milliseconds(20))
        }
        expect(silent.isEnded())
        expect(slow.isEnded())
        try await expectDrops(node, fails: 2, "the time is over") { $0 == .greetingTimedOut }
        if !isSecure { expect(try await isAlive(node)) }
        await cluster.stopAll()
    }

    @Test func anInvalidHelloIsRejectedWithTheReason() async throws {
        let cluster = try await openNode()
        let node = try require(cluster.nodes[NodeID(1)])
        let cases: [(Hello, String)] = [
            (hello(cluster: 0xBAD), "cluster"), (hello(versions: 9...9), "no version in common"),
            (hello(node: 1), "says it is this node"), (hello(node: 77), "peers"),
        ]
        for (hello, reason) in cases {
            let connection = try RawConnection(to: node.address)
            connection.send(hello)
            let frames = try require(try connection.framesUntilEnd())
            guard case .error(let error)? = frames.last else {
                Issue.record("no reason was given, but \(frames)")
                continue
            }
            expectContains(error.text, reason)
        }
        expect(try await isAlive(node))
        await cluster.stopAll()
    }

    @Test func anAdmittedPeerMaySendOnlyMessagesAndOnlyUnderItsOwnId() async throws {
        let cluster = try await openNode()
        let node = try require(cluster.nodes[NodeID(1)])
        let foreign = HeartbeatBundle(from: NodeID(5), to: NodeID(1))
        let cases: [(inout FrameEncoder) throws -> Void] = [
            { try $0.append(StoreMessage.heartbeats(foreign)) },
            { try $0.appendRequest(id: 1, payload: [1]) },
            { $0.append(hello()) },
        ]
        for make in cases {
            let connection = try RawConnection(to: node.address)
            connection.send(hello())
            var encoder = FrameEncoder()
            try make(&encoder)
            connection.send(encoder.takeBytes())
            expect(connection.isEnded())
        }
        try await expectDrops(node, "a message of another is refused") {
            $0 == .misaddressed(from: NodeID(5), to: NodeID(1))
        }
        try await expectDrops(node, fails: 2, "other frames are refused") { $0 == .unexpectedFrame }
        expectEqual(node.metrics.messagesReceived, 0)
        expect(try await isAlive(node))
        await cluster.stopAll()
    }

    @Test func connectionsStayWithinTheLimitAndDoNotLockOutAPeer() async throws {
        let cluster = try await openNode { $0.maxConnections = 8 }
        let node = try require(cluster.nodes[NodeID(1)])
        let crowd = try (0..<100).map { _ in try RawConnection(to: node.address) }
        try await eventually("most are turned away") { node.metrics.connectionsRefused >= 92 }
        expect(try await isAlive(node))
        try await cluster.start(NodeID(2))
        try await eventually("the peer is let in") { cluster.nodes[NodeID(2)]?.metrics.connects ?? 0 > 0 }
        expectEqual(crowd.count, 100)
        await cluster.stopAll()
    }

    @Test func aPeerThatGoesSilentAfterTheHandshakeIsDisconnected() async throws {
        let cluster = try await openNode {
            $0.silenceTimeout = .milliseconds(200)
            $0.greetingTimeout = .milliseconds(500)
        }
        let node = try require(cluster.nodes[NodeID(1)])
        let connection = try RawConnection(to: node.address)
        connection.send(hello())
        expect(connection.isEnded())
        try await expectDrops(node, "the silence is noticed") { $0 == .silent }
        await cluster.stopAll()
    }

    @Test(arguments: [4 << 10, 64 << 10])
    func aPeerThatReadsNothingUsesNoMoreMemoryThanItsQueueAndIsDisconnected(chunkBytes: Int) async throws {
        let deaf = try await DeafPeer(hello(traffic: .bulk))
        var options = TransportOptions()
        options.queueBytes = 1 << 20
        options.stallTimeout = .milliseconds(500)
        options.greetingTimeout = .milliseconds(500)
        let counters = NodeCounters()
        let failures = Monitor<[ConnectionFailure]>([])
        let thread = LoopThread()
        let transport = Transport(
            on: thread.eventLoop,
            cluster: ClusterID(0xC1),
            node: NodeID(1),
            peers: [NodeID(2): deaf.address],
            security: .plaintextForTests,
            options: options,
            entropy: SystemEntropy(),
            counters: counters,
            logger: quiet
        )
        let events = TransportEvents { _ in
        } lost: { _ in
        } received: { _ in
        } failed: { _, failure in
            failures.withLock { $0.append(failure) }
        } levels: {
            Self.levels
        }
        _ = try await transport.start(NodeAddress(host: "127.0.0.1", port: 0), incarnation: 1, events: events)
        let chunk = StoreMessage.snapshot(
            SnapshotMessage(
                partition: PartitionID(1),
                from: NodeID(1),
                to: NodeID(2),
                position: .origin,
                content: .chunk([UInt8](repeating: 7, count: chunkBytes))
            )
        )
        try await eventually("it is given up") {
            thread.enqueue { transport.send(Array(repeating: chunk, count: (192 << 10) / chunkBytes)) }
            let waiting = transport.waitingBytes(NodeID(2), .bulk)
            expectComparison(waiting, <=, options.queueBytes)
            return failures.withLock { $0.contains(.stalled) }
        }
        expectComparison(counters.messagesDropped.value, >, 0)
        expectComparison(deaf.calls, >=, 1)
        await transport.stop()
        await thread.ended()
        expectEqual(transport.waitingBytes(NodeID(2), .bulk), 0)
        try await deaf.stop()
    }
}
