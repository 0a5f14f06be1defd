public import Raft

/// Tracks the cluster's feature level and takes part in raising it, as decided by ``ClusterUpgrade``.
extension StoreLoop {
    /// The levels that this node advertises.
    public var levels: NodeLevels { upgrade.levels }

    /// Returns the levels that a node has advertised, or nil if none were received yet.
    public func levels(of other: NodeID) -> NodeLevels? { other == node ? levels : upgrade.levels(of: other) }

    /// The level that operators see. Unlike ``level``, it is also right while the node waits for a migration.
    package var reportedLevel: FeatureLevel { mayRunTurns ? min(upgrade.cluster, upgrade.log) : upgrade.log }

    /// The level that nodes are writing to their logs; nil if no upgrade is in progress.
    public var nextLevel: FeatureLevel? { upgrade.record.next }

    /// The newest level that any node supports, if it is above the cluster's. See ``obstacles(to:)`` for whether the
    /// cluster can be raised to it.
    public var possibleLevel: FeatureLevel? {
        let newest = peers.reduce(upgrade.program) { max($0, upgrade.levels(of: $1)?.program ?? .first) }
        return newest > upgrade.cluster ? newest : nil
    }

    /// Returns the obstacles to raising the cluster to `level`; empty if all nodes are up and support it.
    public func obstacles(to level: FeatureLevel) -> [UpgradeObstacle] {
        ([node] + peers).sorted().compactMap { id in
            if store.silentNodes.contains(id) { return .down(id) }
            guard let program = levels(of: id)?.program else { return .down(id) }
            return program < level ? .outdated(id, program: program) : nil
        }
    }

    // MARK: Learning

    /// Records the levels that another node has advertised.
    func learn(_ levels: NodeLevels, of other: NodeID) {
        upgrade.note(levels, of: other)
        keepToLevel()
    }

    /// Fails the loop because the cluster is at a level that this program does not support, as reported by a peer that
    /// rejected the connection.
    public func turnedAway(cluster: FeatureLevel) {
        fail(.outdated(cluster: cluster, program: upgrade.program))
    }

    /// Rereads the cluster record if the local replica of the meta partition has advanced.
    func readClusterRecord() {
        guard let applied = store.appliedPosition(of: Self.metaPartition), applied != upgrade.readAt else { return }
        attempt { () throws(StoreError) in
            let result = try store.readStale(Self.metaPartition, .value(of: ClusterRecord.key[...]))
            guard case .value(let value, _)? = result else { return }
            upgrade.read(value, at: applied)
            keepToLevel()
        }
    }

    func keepToLevel() {
        let cluster = upgrade.cluster
        guard cluster <= upgrade.program else { return turnedAway(cluster: cluster) }
        if upgrade.due != nil {
            // Maintenance writes the level between turns, on the log's thread.
            maintenanceIsDue = true
            wake()
        } else if cluster > level, upgrade.mayTakePart {
            level = cluster
        }
    }

    /// Picks up the log's level after maintenance, which may have raised it.
    func noteLogLevel() {
        guard store.logLevel > upgrade.log else { return }
        upgrade.wrote(store.logLevel)
        keepToLevel()
    }

    // MARK: Raising the level

    func continueUpgrade() {
        readClusterRecord()
        if upgrade.due != nil { maintenanceIsDue = true }
        let ordered = adminOperations.compactMap(\.goal.level).max()
        let isLeader = store.leader(of: Self.metaPartition) == node
        let lost = adminOperations.flatMap(\.lost)
        let isNew = placement.records.isEmpty
        guard
            let next = upgrade.declaring(lost, ordered: ordered)
                ?? upgrade.change(ordered: ordered, isLeader: isLeader, isNew: isNew, peers: peers)
        else { return }
        let before = upgrade.record
        upgrade.isWriting = true
        execute(on: Self.metaPartition, patience: .seconds(10)) { [unowned self] _ in
            // The outcome is ignored: the next poll rereads the record and retries if necessary.
            upgrade.isWriting = false
        } operations: { _ in
            let expected = before == .first ? nil : before.encoded[...]
            return [.compareAndSet(key: ClusterRecord.key[...], expected: expected, new: next.encoded[...])]
        }
    }

    /// Raises the cluster to the newest level that any node supports. This is irreversible: older programs can no
    /// longer open the data.
    ///
    /// Every node is queried first. The upgrade is refused if one does not respond or does not support the level.
    public func orderUpgrade(patienceTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        orderUpgrade(lost: [], timeoutTicks: patienceTicks, reply: reply)
    }

    /// - Parameter lost: Nodes that are down and will never return. They become gone, and are not waited for.
    package func orderUpgrade(lost: [NodeID], timeoutTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        let queried = peers.filter { !upgrade.isOutdated($0) }
        var waiting = queried.count + 1
        let heard = { [unowned self] in
            waiting -= 1
            if waiting == 0 { upgradeIfReady(lost: lost, timeoutTicks: timeoutTicks, reply: reply) }
        }
        for other in queried { requestState(of: other, timeoutTicks: Self.levelTicks, then: heard) }
        heard()
    }

    /// The timeout for querying a node's levels, in ticks.
    private static var levelTicks: Int { 100 }

    private func upgradeIfReady(lost: [NodeID], timeoutTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        guard !isEnding else { return reply(.unfinished) }
        let lost = lost.filter { !goneNodes.contains($0) }
        if let refusal = refusal(ofDeclaringLost: lost) { return reply(refusal) }
        guard let target = possibleLevel else { return reply(.done) }
        let silent = peers.filter { !upgrade.isOutdated($0) && placement.state(of: $0, at: ticks) == nil }
            .map { UpgradeObstacle.down($0) }
        let obstacles = obstacles(to: target)
        let all = (obstacles + silent.filter { !obstacles.contains($0) }).filter { !lost.contains($0.node) }
        guard all.isEmpty else {
            let reasons = all.map(\.description).joined(separator: "; ")
            return reply(.refused("The cluster cannot go to level \(target): \(reasons)."))
        }
        if upgrade.isBelowFloor {
            raiseToFloor()
        } else if store.leader(of: Self.metaPartition) == nil {
            return reply(.noLeader)
        }
        adminOperations.append(
            AdminOperation(goal: .raised(to: target), lastTick: ticks + timeoutTicks, reply: reply, lost: lost)
        )
    }

    private func refusal(ofDeclaringLost lost: [NodeID]) -> AdminOutcome? {
        if lost.isEmpty { return nil }
        for id in lost {
            guard id == node || peers.contains(id) else { return .notFound("there is no node \(id)") }
            guard store.silentNodes.contains(id) else { return .refused("Node \(id) is running, so it is not lost.") }
        }
        guard membership != nil, possibleLevel != nil else {
            return .refused("There is no upgrade to finalize. Use `galactl node replace` for a node that is lost.")
        }
        for partition in store.partitions {
            guard let configuration = store.status(of: partition)?.configuration,
                !configuration.isQuorum(where: { !lost.contains($0.node) && !goneNodes.contains($0.node) })
            else { continue }
            return .refused("Partition \(partition) would lose its majority.")
        }
        return nil
    }
}
