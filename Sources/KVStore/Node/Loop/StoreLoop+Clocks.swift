import Raft

/// How the nodes' clocks differ from cluster time, as one node sees it.
package struct ClockReport: Hashable, Sendable {
    package struct Clock: Hashable, Sendable {
        package let node: UInt64
        /// How far the clock is ahead of cluster time, in milliseconds.
        package let skew: Int64

        package init(node: UInt64, skew: Int64) {
            self.node = node
            self.skew = skew
        }
    }

    /// The skew that counts as agreement: one period of a second factor's code, in milliseconds.
    package static let toleratedSkew: UInt64 = 30_000

    package let time: Timestamp
    /// The clocks of this node and of those that have responded recently, ordered by node. Not empty.
    package let clocks: [Clock]
    /// The greatest skew that cluster time makes up by itself, in milliseconds.
    package let maxStep: Int64
    /// The number of nodes in the cluster.
    package let nodes: Int
    /// See ``Database/isTimeLate``.
    package let isLate: Bool

    package init(time: Timestamp, clocks: [Clock], maxStep: Int64, nodes: Int, isLate: Bool) {
        precondition(!clocks.isEmpty, "a report must have the node's own clock")
        self.time = time
        self.clocks = clocks
        self.maxStep = maxStep
        self.nodes = nodes
        self.isLate = isLate
    }

    var hasMajority: Bool { clocks.count > nodes / 2 }

    /// The skew of the median clock, which is the one that the oracle follows.
    package var medianSkew: Int64 { clocks.map(\.skew).sorted()[(clocks.count - 1) / 2] }

    /// Returns how far a node's clock is wrong, in milliseconds. That is its skew if at least half of the other clocks
    /// agree with cluster time and it does not, and otherwise zero.
    package func error(of node: UInt64) -> Int64 {
        let others = clocks.filter { $0.node != node }
        let agreeing = others.count { $0.skew.magnitude <= Self.toleratedSkew }
        guard let own = clocks.first(where: { $0.node == node }), own.skew.magnitude > Self.toleratedSkew,
            agreeing > 0, 2 * agreeing >= others.count
        else { return 0 }
        return own.skew
    }

    /// Whether the clocks are so far ahead that cluster time waits for an operator's confirmation.
    package var needsConfirmation: Bool { hasMajority && medianSkew > maxStep }
}

/// Reports clock skew, and carries an operator's confirmation to the oracle; see ``TimestampOracle``.
extension StoreLoop {
    /// Whether the oracle has responded lately. If not, cluster time may be far behind this node's estimate.
    var hasRecentTime: Bool {
        let clock = transactions.clock
        return clock.isSet && environment.clock.now - clock.receivedAt <= options.transactions.maxClockStep
    }

    /// See ``Database/isTimeLate``.
    package var isTimeLate: Bool { transactions.clock.dateCheck.isLate(at: environment.clock.now) }

    /// Nil unless the node has a recent cluster time.
    var clockSkew: Int64? {
        guard hasRecentTime else { return nil }
        return Int64(clamping: environment.calendar.milliseconds) - Int64(clusterTime.milliseconds)
    }

    /// Nil unless the node has a recent cluster time.
    package var clockReport: ClockReport? {
        guard clockSkew != nil else { return nil }
        let clocks = ([node] + peers).sorted().compactMap { id in
            state(of: id)?.clockSkew.map { ClockReport.Clock(node: id.rawValue, skew: $0) }
        }
        let maxStep = options.transactions.maxClockStep.nanoseconds / 1_000_000
        return ClockReport(
            time: clusterTime,
            clocks: clocks,
            maxStep: maxStep,
            nodes: peers.count + 1,
            isLate: isTimeLate
        )
    }

    func watchClocks() {
        guard ticks % options.maintenanceTicks == 0, let onClocks, let report = clockReport,
            report.needsConfirmation != clocksNeedConfirmation
        else { return }
        clocksNeedConfirmation = report.needsConfirmation
        onClocks(report)
    }

    /// Makes cluster time step forward to the nodes' clocks, however far they are ahead. It can be repeated.
    ///
    /// - Parameter expected: Where the operator says that the true time lies, in milliseconds since 1970. The order is
    ///   refused if the clocks are elsewhere.
    package func orderClockConfirmation(
        within expected: ClosedRange<UInt64>,
        timeoutTicks: Int,
        reply: @escaping (AdminOutcome) -> Void
    ) {
        guard let leader = store.leader(of: Self.metaPartition) else { return reply(.noLeader) }
        if leader == node { return confirmClocks(within: expected, timeoutTicks: timeoutTicks, reply: reply) }
        order(leader, .confirmClocks(within: expected), timeoutTicks: timeoutTicks, reply: reply)
    }

    func confirmClocks(
        within expected: ClosedRange<UInt64>,
        timeoutTicks: Int,
        reply: @escaping (AdminOutcome) -> Void
    ) {
        switch transactions.oracle?.confirmClocks(within: expected, now: environment.clock.now) {
        case nil, .clocksUnknown?: reply(.noLeader)
        case .contradicted?: reply(.refused("the clocks of most nodes show another date; correct them first"))
        case .inThePast?: reply(.refused("cluster time is ahead of the nodes' clocks, and cannot go back"))
        case .followed(let time)?: awaitStep(to: time, timeoutTicks: timeoutTicks, reply: reply)
        }
    }

    /// Makes cluster time step past a timestamp, for the restore of a backup whose cluster was ahead of the clocks. It
    /// can be repeated.
    func orderTimeStep(past floor: Timestamp, timeoutTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        guard let leader = store.leader(of: Self.metaPartition) else { return reply(.noLeader) }
        if leader == node { return stepTime(past: floor, timeoutTicks: timeoutTicks, reply: reply) }
        order(leader, .stepTime(past: floor), timeoutTicks: timeoutTicks, reply: reply)
    }

    func stepTime(past floor: Timestamp, timeoutTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        guard transactions.oracle != nil else { return reply(.noLeader) }
        // From further ahead, the oracle would never slew back.
        let seconds = options.transactions.maxClockStep.components.seconds
        guard floor.milliseconds <= environment.calendar.milliseconds + UInt64(seconds) * 1_000 else {
            let rule = "that is more than store.maxClockStepSeconds (\(seconds)) ahead of the clocks"
            return reply(.refused("\(rule): correct them, or raise that setting on all nodes"))
        }
        transactions.oracle?.step(to: floor)
        awaitStep(to: floor.next, timeoutTicks: timeoutTicks, reply: reply)
    }

    /// A timestamp is issued only below a limit in the log, so one from after a step proves it durable.
    private func awaitStep(to time: Timestamp, timeoutTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        timestamp(patience: options.tick * timeoutTicks) { result in
            guard case .success(let issued) = result, issued >= time else { return reply(.unfinished) }
            reply(.done)
        }
    }
}
