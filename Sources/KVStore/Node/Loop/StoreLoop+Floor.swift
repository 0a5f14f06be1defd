import Raft

/// Why a node has not begun to migrate data that is below ``FeatureLevel/oldest``.
package enum MigrationObstacle: Hashable, Sendable, CustomStringConvertible {
    /// A peer runs a program of an earlier level, which the migration would stop.
    case olderNode(UInt64, program: FeatureLevel)
    /// No operator has confirmed the migration.
    case unconfirmed

    /// The obstacle and its remedy.
    package var description: String {
        switch self {
        case .olderNode(let node, let program):
            "node \(node) runs a release of level \(program). Stop all nodes, copy their data directories, start this "
                + "release on each, and run `galactl upgrade finalize`. Until then, this node changes no data, and can "
                + "go back to its previous release"
        case .unconfirmed:
            "the data of an earlier release must be migrated, which cannot be undone. Once you have a copy of every "
                + "node's data directory, run `galactl upgrade finalize`. Until then, this node changes no data, and "
                + "can go back to its previous release"
        }
    }
}

/// Keeps a node out of the cluster while it is below the floor of ``ClusterUpgrade``. Its replicas get no ticks and no
/// messages, and it only exchanges levels with its peers.
extension StoreLoop {
    /// Why the node waits with data of an earlier release. Nil if it has no such data, or if the migration has begun.
    package var migrationObstacle: MigrationObstacle? {
        guard upgrade.cluster < upgrade.floor else { return nil }
        let running = peers.filter { !store.silentNodes.contains($0) }
        if let older = running.first(where: upgrade.isOutdated), let program = levels(of: older)?.program {
            return .olderNode(older.rawValue, program: program)
        }
        let logs = ([node] + running).compactMap { levels(of: $0)?.log }
        return logs.contains { $0 < upgrade.floor } ? .unconfirmed : nil
    }

    /// A turn could append entries of the floor's formats, which an older program must not find in its log.
    var mayRunTurns: Bool { upgrade.log >= upgrade.floor }

    /// Looks for the cluster's level when the loop starts.
    func findFloor() {
        // The replica of the meta partition may be damaged, or may not have applied the record yet.
        if let topology { upgrade.note(cluster: topology.cluster.level) }
        // A store without placement has no record of its level, and no way to order an upgrade.
        if options.placement == nil || isFloorSettled { upgrade.note(cluster: upgrade.floor) }
        keepToLevel()
    }

    /// Polls the sources from which a waiting node learns that the cluster has reached the floor.
    func awaitFloor() {
        guard let placement = options.placement, !isEnding else { return }
        if isFloorSettled { raiseToFloor() }
        guard ticks % placement.lookTicks == 0 else { return }
        readClusterRecord()
        // A disk that was full may have space for the log's new level by now.
        if upgrade.due != nil { maintenanceIsDue = true }
        let connected = peers.filter { !store.silentNodes.contains($0) && levels(of: $0) != nil }
        for other in connected where !upgrade.isOutdated(other) {
            requestState(of: other, timeoutTicks: placement.stateTicks) {}
        }
    }

    /// Begins the migration. From here on, this node's handshake stops every older program.
    func raiseToFloor() {
        upgrade.note(cluster: upgrade.floor)
        keepToLevel()
    }

    /// Whether a message is a request for this node's state, or a response. These carry the nodes' levels.
    func isServedBelowFloor(_ message: StoreMessage) -> Bool {
        guard upgrade.isBelowFloor, !upgrade.isOutdated(message.from), case .forwarded(let forwarded) = message else {
            return false
        }
        switch forwarded.content {
        case .request(let partition, let request):
            return partition == Self.nodeItself && request == NodeRequest.state.encoded
        case .response: return true
        case .command, .answer, .refused: return false
        }
    }

    private var isFloorSettled: Bool {
        upgrade.isFloorSettled(peers: peers) { store.silentNodes.contains($0) }
    }
}
