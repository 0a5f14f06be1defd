import NIOCore
import Raft
import TestAssertions
import Testing

@testable import GalaNode
@testable import KVStore

/// Message batching.
@Suite struct SharedFrameTests {
    @Test func messagesFromConsecutiveActionsShareAFrame() async throws {
        let peer = try await DeafPeer(
            Hello(versions: 1...1, cluster: ClusterID(0xC1), node: NodeID(2), incarnation: 7, traffic: .consensus)
        )
        let counters = NodeCounters()
        let thread = LoopThread()
        let transport = Transport(
            on: thread.eventLoop,
            cluster: ClusterID(0xC1),
            node: NodeID(1),
            peers: [NodeID(2): peer.address],
            security: .plaintextForTests,
            options: TransportOptions(),
            entropy: SystemEntropy(),
            counters: counters,
            logger: quiet
        )
        let events = TransportEvents { _ in
        } lost: { _ in
        } received: { _ in
        } failed: { _, _ in
        } levels: {
            .first
        }
        _ = try await transport.start(NodeAddress(host: "127.0.0.1", port: 0), incarnation: 1, events: events)
        let message = StoreMessage.heartbeats(HeartbeatBundle(from: NodeID(1), to: NodeID(2)))
        thread.enqueue { transport.send([message]) }
        try await eventually("the peer is called") { counters.flushes.value == 1 }
        let eventLoop = thread.eventLoop
        eventLoop.execute {
            transport.send([message])
            eventLoop.execute { transport.send([message]) }
        }
        try await eventually("both have left") { counters.messagesSent.value == 3 }
        expectEqual(counters.flushes.value, 2)
        await transport.stop()
        await thread.ended()
        try await peer.stop()
    }
}
