package import Raft

/// Keeps the node's topology current, and its peers and replicas in line with it.
extension StoreLoop {
    /// The newest topology that this node has seen; nil before the cluster has one that names the node.
    package var topology: Topology? { membership?.topology }

    var revision: UInt64 { topology?.revision ?? 0 }

    /// The nodes that are gone, including those declared lost before there was a topology.
    package var goneNodes: [NodeID] { membership?.gone ?? [] }

    func continueMembership(_ options: PlacementOptions) {
        guard let membership else { return }
        checkContradictions(among: isScanDue(options) ? store.partitions : store.awake.ids)
        readTopology()
        guard state != .over else { return }
        if isScanDue(options) {
            destroyRemovedReplicas(options)
            createRecordedReplicas(options, membership)
        }
        if !store.receiving.isEmpty { prepareIngestion(options) }
        // The plan also depends on sizes, which change all the time.
        if ticks % options.freshTicks < options.lookTicks { membership.idlePlan = nil }
        if isFullScanDue(options) { leadMembership(membership) }
    }

    // MARK: Learning

    /// Reads the records from the local meta replica if they may be newer than the known ones.
    func readTopology() {
        guard let membership else { return }
        readClusterRecord()
        let cluster = upgrade.record
        if cluster.lost.contains(where: { !membership.gone.contains($0) }) { updatePeers() }
        guard cluster.level >= Topology.level, cluster.revision > max(revision, membership.readRevision),
            store.appliedPosition(of: Self.metaPartition) == upgrade.readAt
        else { return }
        attempt { () throws(StoreError) in
            let nodes = try metaRecords(NodeRecord.keyPrefix)
            let groups = try metaRecords(GroupRecord.keyPrefix)
            let changes = try store.readStale(Self.metaPartition, .value(of: PartitionChangeRecord.key[...]))
            membership.readRevision = cluster.revision
            do throws(FieldError) {
                var found = Topology(
                    cluster: cluster,
                    nodes: try nodes.map { record throws(FieldError) in
                        try NodeRecord(NodeID(record.id), encoded: record.value[...])
                    },
                    groups: try groups.map { record throws(FieldError) in
                        try GroupRecord(PartitionID(record.id), encoded: record.value[...])
                    }
                )
                if case .value(let value?, _)? = changes {
                    found.partitionChanges = try PartitionChangeRecord(encoded: value[...])
                }
                membership.decodingError = nil
                learn(found)
            } catch {
                membership.decodingError = "a record of the cluster's members cannot be read: \(error)"
            }
        }
    }

    /// Returns the records whose keys are a prefix and a number.
    private func metaRecords(_ prefix: [UInt8]) throws(StoreError) -> [(id: UInt64, value: [UInt8])] {
        var records: [(id: UInt64, value: [UInt8])] = []
        var from: [UInt8]? = prefix
        let end = KeyRange.end(ofPrefix: prefix).map { $0[...] }
        while let start = from {
            let query = ReadQuery.page(from: start[...], upTo: end, limit: ScanLimit())
            guard case .page(let page, _)? = try store.readStale(Self.metaPartition, query) else { break }
            for entry in page.entries {
                records.append((entry.key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }, entry.value))
            }
            from = page.next
        }
        return records
    }

    /// Adopts a topology if it is newer. One from before this node joined says nothing about its peers.
    func learn(_ topology: Topology) {
        guard let membership, topology.revision > revision, let own = topology.node(node) else { return }
        membership.file.topology = topology
        if let disk = own.disk, disk != membership.file.history.disk { return stop(.otherDisk) }
        for record in topology.nodes {
            guard let known = membership.file[record.id] else { continue }
            guard record.state == .gone || (record.disk != nil && record.disk != known.disk) else { continue }
            membership.file[record.id] = nil
            membership.admitted[record.id] = nil
            onMembership?(.disconnect(record.id))
        }
        writeMemberFile()
        updatePeers()
    }

    /// Derives the peers from the topology. Until there is one, they are the configured nodes that are not lost.
    func updatePeers() {
        guard let membership else { return }
        let records = topology?.nodes ?? []
        let lost = upgrade.record.lost + (membership.file.recovery?.lost ?? [])
        for id in lost + records.filter({ $0.state == .gone }).map(\.id)
        where !membership.gone.contains(id) {
            membership.gone.append(id)
            if id == node { return stop(.gone) }
            store.nodeSilent(id)
            knownLeaders.forget(id)
            onMembership?(.disconnect(id))
        }
        unsettlePlacement()
        updateRemotePartitions()
        let before = peers
        peers = (topology == nil ? peers : records.map(\.id)).filter { $0 != node && !membership.gone.contains($0) }
        liveness.track(peers)
        for other in peers where !before.contains(other) { softState?.state.sendAll(to: other.rawValue) }
        for other in before where !peers.contains(other) {
            retryExecutions(sentTo: other)
            failRequests(of: other)
        }
        onMembership?(.topologyChanged)
    }

    /// Sends the topology to the peers that have an older one. They may not know this node, and so cannot ask.
    func spreadTopology(_ options: PlacementOptions) {
        guard let membership, let topology else { return }
        for other in peers {
            guard let known = membership.revisions[other], known < topology.revision else { continue }
            let request = NodeRequest.topology(topology).encoded
            ask(other, about: Self.nodeItself, request, patienceTicks: options.stateTicks) { _ in }
        }
    }

    func learn(_ report: MemberReport, of other: NodeID) {
        membership?.revisions[other] = report.revision
        note(report.watermark, of: other)
        for checksum in report.checksums where checksum.replica.id.node == other { note(checksum) }
    }

    // MARK: Replicas

    /// Whether the placement records alone decide which replicas to create, as they do before there is a topology.
    var followsPlacementRecords: Bool { topology == nil && membership?.file.doubted == nil }

    private func destroyRemovedReplicas(_ options: PlacementOptions) {
        // One at a time, because it holds up the loop. It takes a log sync, which a full disk would fail.
        guard let topology, store.room > .nothing, betweenTurns.isEmpty else { return }
        for group in topology.groups {
            guard let id = store.replicaID(of: group.partition), group.hasRemoved(id) else { continue }
            if prepareIngestion(options) {
                betweenTurns.append(.remove(ReplicaName(partition: group.partition, id: id)))
            }
            return
        }
    }

    func remove(_ replica: ReplicaName) throws(StoreError) {
        guard store.replicaID(of: replica.partition) == replica.id else { return }
        // It may still believe that it leads. The next generation must not inherit that leadership's latches.
        transactions.take(StoreNotice(partition: replica.partition, notice: .steppedDown(.zero, .removed)))
        try store.remove(replica)
    }

    private func createRecordedReplicas(_ options: PlacementOptions, _ membership: Membership) {
        guard let topology, membership.stored?.topology?.revision == topology.revision, store.spaceToLead > .nothing,
            topology.node(node)?.disk == membership.file.history.disk, betweenTurns.isEmpty
        else { return }
        var budget = options.replicasPerLook
        for group in topology.groups where budget > 0 {
            guard let member = group.member(on: node), member.goal != .absent,
                store.replicaID(of: group.partition) == nil, !isLost(member.id, of: group.partition),
                !awaitsRows(member.id, of: group.partition)
            else { continue }
            let hasRows = repartitioning.copied.contains(group.partition)
            if store.shedsWrites, !hasRows { continue }
            guard member.id.generation == 0 || hasRows || prepareIngestion(options) else { return }
            budget -= 1
            let initial = Configuration(voters: member.id.generation == 0 ? topology.founders : [])
            betweenTurns.append(.add(ReplicaName(partition: group.partition, id: member.id), initial))
        }
    }

    /// Whether the node has or may have had a replica that it no longer has, and so must never create it.
    private func isLost(_ id: NodeID, of partition: PartitionID) -> Bool {
        store.hasHad(id, of: partition) || membership?.file.doubts(id, of: partition) == true
    }

    /// The recorded replicas of this node that cannot run or hold wrong data, and must be replaced by a new generation.
    var damagedReplicas: [ReplicaName] {
        (topology?.groups ?? []).compactMap { group in
            guard let member = group.member(on: node) else { return nil }
            let name = ReplicaName(partition: group.partition, id: member.id)
            if membership?.outvoted.contains(name) == true { return name }
            return !store.runs(member.id, of: group.partition) && isLost(member.id, of: group.partition) ? name : nil
        }
    }

    /// Whether all of this node's replicas run and have caught up.
    package var hasCompleteReplicas: Bool {
        guard let topology, damagedReplicas.isEmpty else { return false }
        return topology.groups.allSatisfy { group in
            guard let member = group.member(on: node) else { return group.partition != Self.metaPartition }
            return member.goal != .absent && member.role != .absent && store.runs(member.id, of: group.partition)
        }
    }

    /// Returns the partitions whose replicas on a node cannot run, as far as it has reported.
    package func damagedPartitions(of other: NodeID) -> [PartitionID] {
        state(of: other)?.member?.damaged.map(\.partition) ?? []
    }
}
