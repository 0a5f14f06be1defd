import Raft

/// Checks the data of a node without peers before its engine is opened. No other node can restore lost data, so a
/// node with missing or damaged files refuses to start, and leaves them unchanged for the operator to repair.
enum OnlyCopy {
    /// Returns whether neither the settings nor the stored topology name another node.
    static func isHeld(by node: NodeID, peers: [NodeID], logDirectory: any DiskDirectory) -> Bool {
        guard peers.isEmpty else { return false }
        let nodes = (try? MemberFile.read(from: logDirectory))?.topology?.nodes ?? []
        return nodes.allSatisfy { $0.id == node || $0.state == .gone }
    }

    /// Throws unless every replica can start.
    ///
    /// - Parameter found: Nil if there is no log.
    static func check(_ found: LogRecovery?, in storage: any NodeStorage) throws(StoreLoopError) {
        let groups = found?.groups.filter { $0.lifecycle == .live } ?? []
        let partitions = found == nil ? [StoreLoop.metaPartition] : groups.map(\.group)
        let states: [[UInt8]?]?
        do { states = try storage.peekEngine(at: partitions.map { PartitionKeys($0).state }) } catch {
            throw .engine(error)
        }
        guard let states else { return }
        guard let found else {
            guard states == [nil] else { throw .logMissing }
            return
        }
        let damage = found.damage.last
        if found.mayMissGroups { throw .beyondRepair(damage) }
        for (group, state) in zip(groups, states) where !canStart(group, state: state) { throw .beyondRepair(damage) }
    }

    private static func canStart(_ group: RecoveredGroup, state: [UInt8]?) -> Bool {
        do {
            let stored = try state.map { try AppliedState(encoded: $0[...]) }
            let applied = stored ?? AppliedState(initial: ReplicaStart.initialConfiguration(of: group))
            _ = try ReplicaStart(recovering: group, applied: applied)
            return true
        } catch {
            return false
        }
    }
}
