import NIOHTTP1

/// Splits, merges and moves of the partitions that hold the clients' keys.
///
/// The other lanes go on meanwhile, so an order may be refused or lose its response, and a change may take long. A
/// change counts only when a node reports its result. One that completes unobserved is not counted.
extension FaultLane {
    /// How many of the clients' keys begin a partition, once the first splits are done.
    private static let cutCounts = 1...6
    /// How long the lane waits for a change before it gives the next order.
    private static let maxWait = Duration.seconds(30)

    /// The response to the order of a split or merge.
    private struct Change: Decodable {
        let left: String
        let right: String
        /// The first key of the right partition.
        let at: StoreKey
    }

    mutating func changePartitions(_ kind: FaultKind) async {
        // The order goes to the node whose view it is based on: a node that is cut off cannot carry it out.
        let node = dice.pick(cluster.nodes)
        guard let view = await cluster.view(from: node) else { return }
        let cuts = keys.filter { view.partition(holding: $0)?.keys?.lower == $0 }
        let uncut = keys.filter { !cuts.contains($0) }
        switch kind {
        case .split where cuts.count < Self.cutCounts.upperBound, .merge where cuts.count <= Self.cutCounts.lowerBound:
            await split(at: dice.pick(uncut), view, through: node)
        case .split, .merge: await merge(at: dice.pick(cuts), view, through: node)
        case .move: await move(view, through: node)
        default: preconditionFailure("this is no fault of partitions")
        }
    }

    private func split(at key: StoreKey, _ view: ClusterView, through node: Int) async {
        guard let whole = view.partition(holding: key) else { return }
        let beganNs = Ledger.now()
        let outcome = await order("split", of: whole, #"{"at": "\#(key.hexadecimal)"}"#, through: node)
        guard let change = outcome.decoded(Change.self) else { return }
        // IDs are never used again, so even a stale view that shows the new partition proves the split.
        guard await observe(on: cluster.nodes, { $0.partition(change.right)?.leader != nil }) else { return }
        noteOnce(.split, change, beganNs: beganNs)
    }

    private func merge(at key: StoreKey, _ view: ClusterView, through node: Int) async {
        guard let left = view.partitions.first(where: { $0.keys?.upper == key }) else { return }
        let beganNs = Ledger.now()
        guard let change = await order("merge", of: left, "{}", through: node).decoded(Change.self) else { return }
        // The epoch distinguishes the result from a stale view from before the split.
        let isMerged = await observe(on: cluster.nodes) { view in
            guard let whole = view.partition(change.left), view.partition(change.right) == nil else { return false }
            return whole.epoch > left.epoch && whole.holds(change.at)
        }
        if isMerged { noteOnce(.merge, change, beganNs: beganNs) }
    }

    /// Half of the moves take the leader's replica.
    private mutating func move(_ view: ClusterView, through node: Int) async {
        guard let partition = view.partition(holding: dice.pick(keys)), !partition.voters.isEmpty else { return }
        let vacant = cluster.nodes.filter { !partition.members.contains($0) }
        guard !vacant.isEmpty else { return }
        let any = dice.pick(partition.voters)
        let target = dice.pick(vacant)
        let source = dice.percent(50) ? partition.leader.flatMap { Int($0) } ?? any : any
        let beganNs = Ledger.now()
        let body = #"{"from": "\#(source)", "to": "\#(target)"}"#
        guard await order("move", of: partition, body, through: node).isSuccess else { return }
        // The index distinguishes the new replica from an earlier one that the target has not deleted yet.
        let hasMoved = await observe(on: [target]) { view in
            guard let moved = view.partition(partition.id), moved.committed > partition.committed else { return false }
            return moved.voters.contains(target) && !moved.members.contains(source)
        }
        guard hasMoved else { return }
        book.completed(.move, "partition \(partition.id), from node \(source) to node \(target)", beganNs: beganNs)
    }

    private func order(
        _ verb: String,
        of partition: ClusterView.Partition,
        _ body: String,
        through node: Int
    ) async -> NodeClient.Outcome {
        await cluster.nodeClient.sendRequest(
            cluster.endpoint(of: node),
            .POST,
            "/v1/cluster/partitions/\(partition.id)/\(verb)",
            headers: [("Content-Type", "application/json")],
            body: Array(body.utf8),
            timeout: .seconds(6)
        )
    }

    /// Whether one of the nodes reports a result in time.
    private func observe(on nodes: [Int], _ hasResult: (ClusterView) -> Bool) async -> Bool {
        let end = ContinuousClock.now + Self.maxWait
        while ContinuousClock.now < end {
            for node in nodes {
                guard await hold(.milliseconds(100)) else { return false }
                if let view = await cluster.view(from: node), hasResult(view) { return true }
            }
        }
        return false
    }

    /// A repeated order returns the change that the cluster has already made.
    private func noteOnce(_ kind: FaultKind, _ change: Change, beganNs: Int64) {
        let what = "partitions \(change.left) and \(change.right), at \(change.at.hexadecimal)"
        guard !book.all.contains(where: { $0.kind == kind && $0.what == what }) else { return }
        book.completed(kind, what, beganNs: beganNs)
    }
}
