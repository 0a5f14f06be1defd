import Raft

/// Compares the replicas' checksums, daily and on request. A replica that a majority outvotes counts as damaged, so the
/// meta leader replaces it. Reading all data also finds the blocks that the engine's own checksums reject.
extension StoreLoop {
    /// How long other nodes may take to report that they take part, in ticks.
    private static var reportingTicks: Int { 300 }

    /// Starts a comparison in every partition, and replies once all have begun.
    package func orderComparison(timeout: Duration, reply: @escaping (AdminOutcome) -> Void) {
        guard let topology else {
            return reply(.refused("This node has no records of the cluster's replicas yet. Try again."))
        }
        var waiting = topology.groups.count
        var outcome = AdminOutcome.done
        for group in topology.groups {
            let previous = membership?.comparisons[group.partition]?.index ?? .zero
            membership?.orderedComparisons[group.partition] = (
                max(appliedIndex(of: group.partition) ?? .zero, previous), ticks
            )
            beginComparison(of: group.partition, timeout: timeout) { result in
                if result != .decided(.applied) { outcome = .unfinished }
                waiting -= 1
                if waiting == 0 { reply(outcome) }
            }
        }
    }

    /// The latest comparison of each partition.
    package var comparisonResults: [ComparisonResult] {
        guard let membership, let topology else { return [] }
        return topology.groups.map { result(of: $0, membership) }
    }

    private func result(of group: GroupRecord, _ membership: Membership) -> ComparisonResult {
        let comparison = membership.comparisons[group.partition]
        let finished = comparison?.reports.filter { $0.checksum != nil } ?? []
        let remaining = finished.filter { report in group.members.contains { $0.id == report.replica.id } }
        let state: ComparisonResult.State =
            if isComparing(group, membership) {
                .running
            } else if remaining.contains(where: { $0.checksum != remaining[0].checksum }) {
                .different
            } else if finished.contains(where: { $0.checksum != finished[0].checksum }) {
                .repaired
            } else {
                finished.isEmpty ? .unknown : .equal
            }
        return ComparisonResult(
            partition: group.partition.rawValue,
            state: state,
            compared: finished.map(\.replica.id.node.rawValue).sorted(),
            outvoted: comparison?.outvoted(in: group).map(\.node.rawValue).sorted() ?? []
        )
    }

    private func isComparing(_ group: GroupRecord, _ membership: Membership) -> Bool {
        let comparison = membership.comparisons[group.partition]
        if let order = membership.orderedComparisons[group.partition], ticks - order.tick < Self.reportingTicks,
            comparison?.index ?? .zero <= order.after ?? .zero
        {
            return true
        }
        guard let comparison else { return false }
        return group.members.contains { member in
            let other = member.id.node
            guard !store.silentNodes.contains(other) else { return false }
            guard let report = comparison.report(of: other) else {
                return ticks - comparison.began < Self.reportingTicks
            }
            // A node that has restarted no longer reports its scan.
            let current = other == node ? ownChecksums : state(of: other)?.member?.checksums
            return report.checksum == nil && current?.contains { $0.replica == report.replica } != false
        }
    }

    private func beginComparison(
        of partition: PartitionID,
        timeout: Duration,
        reply: @escaping (ExecutionResult) -> Void
    ) {
        execute(on: partition, patience: timeout, reply: reply) { _ in [.delete(key: ReplicaComparison.marker[...])] }
    }

    // MARK: Reports

    /// Stays in the reports after a replica was replaced, so that every node learns why.
    var ownChecksums: [ChecksumReport] {
        (topology?.groups ?? []).compactMap { group in
            guard let report = membership?.comparisons[group.partition]?.report(of: node) else { return nil }
            return report.checksum != nil || store.isScanning(report.replica) ? report : nil
        }
    }

    func note(_ report: ChecksumReport) {
        let partition = report.replica.partition
        guard let membership, let group = topology?.group(partition) else { return }
        if membership.comparisons[partition]?.index ?? .zero < report.index {
            membership.comparisons[partition] = ReplicaComparison(index: report.index, began: ticks)
        }
        guard var comparison = membership.comparisons[partition], comparison.index == report.index else { return }
        comparison.add(report)
        membership.comparisons[partition] = comparison
        guard let own = comparison.outvoted(in: group).first(where: { $0.node == node }) else { return }
        let replica = ReplicaName(partition: partition, id: own)
        guard !membership.outvoted.contains(replica) else { return }
        membership.outvoted.append(replica)
        onMembership?(.outvoted(partition))
    }

    // MARK: Ticks

    /// Reads a little of one partition, so that a comparison does not delay requests.
    func continueComparisons() {
        guard let membership, !isEnding else { return }
        attempt { () throws(StoreError) in
            for report in try store.advanceScans(maxBytes: membership.options.comparisonBytesPerTick) { note(report) }
        }
        guard ticks % options.maintenanceTicks == 0, let topology, topology.isSteady else { return }
        beginDueComparisons(topology, membership)
    }

    /// The most overdue partition goes first, so each has its turn even if all of them take longer than the interval.
    private func beginDueComparisons(_ topology: Topology, _ membership: Membership) {
        let interval = membership.options.comparisonTicks
        func dueTick(_ group: GroupRecord) -> Int {
            // The first comparison comes early, or a cluster that restarts every day would never have one.
            membership.comparisons[group.partition].map { $0.began + interval } ?? interval / 24
        }
        func size(_ group: GroupRecord) -> Int { max(1, estimatedBytes(of: group.partition) ?? 0) }
        let led = topology.groups.filter { store.leader(of: $0.partition) == node }
        let due = led.filter { ticks >= dueTick($0) && !isComparing($0, membership) }
        if due.isEmpty { return }
        var bytes = led.filter { isComparing($0, membership) }.map(size).reduce(0, +)
        for group in due.sorted(by: { dueTick($0) < dueTick($1) }) {
            guard bytes < membership.options.concurrentComparisonBytes else { return }
            bytes += size(group)
            membership.orderedComparisons[group.partition] = (store.appliedPosition(of: group.partition)?.index, ticks)
            beginComparison(of: group.partition, timeout: .seconds(2)) { _ in }
        }
    }
}

extension Store {
    func isScanning(_ name: ReplicaName) -> Bool {
        runs(name.id, of: name.partition) && replicas[name.partition]?.scan != nil
    }

    /// Advances one scan, and returns a report for each.
    func advanceScans(maxBytes: Int) throws(StoreError) -> [ChecksumReport] {
        var reports: [ChecksumReport] = []
        for partition in scanning.ids {
            guard let replica = replicas[partition], let scan = replica.scan else {
                scanning.remove(partition)
                continue
            }
            let name = ReplicaName(partition: partition, id: replica.core.id)
            var report = ChecksumReport(replica: name, index: scan.position.index, checksum: nil)
            if let result = scan.lastStep.take() {
                report.checksum = try callMachine(partition) { () throws(StateMachineError) in
                    try result.get()?.checksum
                }
            }
            if report.checksum != nil {
                replica.scan = nil
            } else if reports.isEmpty, !scan.isAdvancing {
                advance(scan, maxBytes: maxBytes)
            }
            reports.append(report)
        }
        return reports
    }

    private func advance(_ scan: ChecksumScan, maxBytes: Int) {
        scan.isAdvancing = true
        readPool?.read(for: .maintenance) { () throws(StateMachineError) in
            try scan.advance(maxBytes: maxBytes)
        } completion: { result in
            scan.isAdvancing = false
            scan.lastStep = result
        }
    }

    /// Releases the scans' iterators, which keep the engine from closing.
    func cancelScans() {
        for partition in scanning.ids { replicas[partition]?.scan = nil }
    }
}
