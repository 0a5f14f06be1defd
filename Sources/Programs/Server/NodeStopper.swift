import GalaNode
import KVStore
import Raft

/// Stops a node once, and lets every caller wait for that.
actor NodeStopper {
    private let node: Node
    private var stopping: Task<Void, Never>?

    init(_ node: Node) { self.node = node }

    func stop() async {
        let task = stopping ?? Task { [node] in await node.stop() }
        stopping = task
        await task.value
    }

    /// The node normally stops after all services. If its peers have stopped first, each of those would wait in turn for
    /// a leader that cannot be elected. Their requests fail at once when the node has stopped.
    func stopOnceMajorityIsGone() async {
        while stopping == nil {
            let isGone = await node.look(within: .seconds(1)) { loop in
                2 * loop.peers.count { loop.store.silentNodes.contains($0) } > loop.peers.count
            }
            if isGone == true { return await stop() }
            try? await Task.sleep(for: .milliseconds(100))
        }
    }
}
