import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct HandshakeTests {
    private func hello(
        _ node: UInt64,
        versions: ClosedRange<UInt8> = 1...1,
        cluster: UInt128 = 77,
        incarnation: UInt64? = nil,
        traffic: TrafficClass = .consensus,
        levels: NodeLevels = .first
    ) -> Hello {
        Hello(
            versions: versions,
            cluster: ClusterID(cluster),
            node: NodeID(node),
            incarnation: incarnation ?? node + 1_000,
            traffic: traffic,
            levels: levels
        )
    }

    /// Node 1's response to a frame after it has connected to node 2.
    private func response(to frame: Frame, versions: ClosedRange<UInt8> = 1...1) -> Handshake.State {
        var handshake = Handshake(hello(1, versions: versions), expecting: NodeID(2))
        let agreement = try? handshake.receive(frame)
        if case .agreed(let agreed) = handshake.state {
            expectEqual(agreement, agreed)
        } else {
            expectNil(agreement)
        }
        return handshake.state
    }

    @Test func bothSidesNegotiateTheHighestCommonVersion() throws {
        let ranges: [(ClosedRange<UInt8>, ClosedRange<UInt8>, UInt8)] = [
            (1...1, 1...1, 1), (1...3, 2...5, 3), (1...9, 4...4, 4), (2...3, 3...4, 3),
        ]
        for (mine, others, version) in ranges {
            var caller = Handshake(hello(1, versions: mine), expecting: NodeID(2))
            var called = Handshake(hello(2, versions: others), expecting: nil)
            let one = try caller.receive(.hello(called.hello))
            let two = try called.receive(.hello(caller.hello))
            expectEqual(one.version, version)
            expectEqual(two.version, version)
            expectEqual(one.peer, called.hello)
            expectEqual(two.peer, caller.hello)
            expectEqual(caller.state, .agreed(one))
        }
    }

    @Test func everyOtherHandshakeFailsWithASpecificReason() {
        expectEqual(response(to: .hello(hello(2, versions: 2...3))), .failed(.noCommonVersion(2...3, own: 1...1)))
        expectEqual(response(to: .hello(hello(2)), versions: 2...3), .failed(.noCommonVersion(1...1, own: 2...3)))
        let other = ClusterID(78)
        expectEqual(response(to: .hello(hello(2, cluster: 78))), .failed(.otherCluster(other, own: ClusterID(77))))
        expectEqual(response(to: .hello(hello(3))), .failed(.otherNode(NodeID(3), expected: NodeID(2))))
        expectEqual(response(to: .hello(hello(1))), .failed(.connectedToItself))
        expectEqual(response(to: .hello(hello(1, incarnation: 5))), .failed(.ownNode(incarnation: 5)))
        expectEqual(response(to: .hello(hello(2, traffic: .bulk))), .failed(.otherTraffic(.bulk, own: .consensus)))
        let refusal = ConnectionError(code: .handshake, text: "no")
        expectEqual(response(to: .error(refusal)), .failed(.refused(refusal)))
        expectEqual(response(to: .goodbye), .failed(.closed))
        expectEqual(response(to: .request(id: 1, payload: [])), .failed(.notAHello))
        expectEqual(response(to: .reply(id: 1, payload: [])), .failed(.notAHello))
    }

    @Test func eitherSideRejectsAProgramThatDoesNotSupportTheClustersLevel() throws {
        let old = hello(1)
        let ready = hello(2, levels: NodeLevels(program: 2, log: 1, cluster: 1))
        let raised = hello(3, levels: NodeLevels(program: 2, log: 2, cluster: 2))
        func meet(_ a: Hello, _ b: Hello) throws {
            var handshake = Handshake(a, expecting: nil)
            _ = try handshake.receive(.hello(b))
        }
        for (a, b) in [(old, ready), (ready, old), (ready, raised), (raised, ready)] { try meet(a, b) }
        expectThrows(HandshakeError.peerOutdated(1, cluster: 2)) { try meet(raised, old) }
        expectThrows(HandshakeError.outdated(cluster: 2, own: 1)) { try meet(old, raised) }
    }

    @Test func aListenerAcceptsAnyNodeOfTheClusterExceptItself() throws {
        for node: UInt64 in [2, 3, .max - 1_000] {
            var handshake = Handshake(hello(1), expecting: nil)
            try expectEqual(handshake.receive(.hello(hello(node))).peer.node, NodeID(node))
        }
        var handshake = Handshake(hello(1), expecting: nil)
        expectThrows(HandshakeError.connectedToItself) { try handshake.receive(.hello(hello(1))) }
    }

    @Test func aConnectionAllowsOneHello() throws {
        var handshake = Handshake(hello(1), expecting: NodeID(2))
        expectEqual(handshake.state, .awaiting)
        _ = try handshake.receive(.hello(hello(2)))
        expectThrows(HandshakeError.over) { try handshake.receive(.hello(hello(2))) }
        expectEqual(handshake.state, .failed(.over))
        expectThrows(HandshakeError.over) { try handshake.receive(.hello(hello(2))) }
    }

    @Test func thePeerReceivesTheReasonForARejection() {
        let error = HandshakeError.noCommonVersion(2...3, own: 1...1).connectionError
        expectEqual(error.code, .handshake)
        expectEqual(error.text, "no version in common: the peer uses 2 to 3, this node 1 to 1")
        expectEqual(HandshakeError.refused(error).description, "the peer refuses: 1: \(error.text)")
    }
}
