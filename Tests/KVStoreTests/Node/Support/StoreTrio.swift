import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Three stores with instant delivery. Messages are lost only if a test drops them.
final class StoreTrio {
    let nodes: [SimulatedNode]

    /// Starts them, each with a replica of these partitions.
    init(_ options: StoreOptions, _ partitions: [PartitionID] = [partition]) throws {
        nodes = (1...3).map { SimulatedNode(NodeID($0), options: options, seed: 1) }
        for node in nodes {
            try node.start()
            for id in partitions { try node.store?.create(id, initial: threeVoters) }
        }
    }

    /// Ticks and takes turns; messages that `isLost` names do not arrive.
    @discardableResult
    func live(_ ticks: Int, isLost: (StoreMessage) -> Bool = { _ in false }) throws -> [StoreResult] {
        var answers: [StoreResult] = []
        for _ in 0..<ticks {
            for node in nodes {
                guard let store = node.store else { continue }
                store.tick()
                let turn = try store.prepare()
                if turn.needsSync { try store.sync() }
                answers += try store.complete().answers
                for message in turn.messages where !isLost(message) {
                    nodes.first { $0.id == message.to }?.store?.receive(message)
                }
            }
        }
        return answers
    }

    /// The other stores' replies once they have persisted these messages. No time passes.
    func replies(to messages: [StoreMessage], of sender: Store) throws -> [StoreMessage] {
        var replies: [StoreMessage] = []
        for store in nodes.compactMap(\.store) where store !== sender {
            for message in messages where message.to == store.node { store.receive(message) }
            while store.hasWork { replies += try store.takeTurn().messages }
        }
        return replies
    }

    var leader: SimulatedNode? { nodes.first { $0.store?.status(of: partition)?.role == .leader } }

    func applied(_ node: SimulatedNode) -> LogIndex? { node.store?.appliedPosition(of: partition)?.index }
}

extension Store {
    /// One turn, with messages that arrive while it waits for the disk.
    @discardableResult
    func takeTurn(hearing messages: [StoreMessage] = []) throws -> (messages: [StoreMessage], answers: [StoreResult]) {
        let turn = try prepare()
        expect(turn.needsSync || messages.isEmpty)
        if turn.needsSync { try sync() }
        for message in messages where message.to == node { receive(message) }
        return (turn.messages, try complete().answers)
    }
}
