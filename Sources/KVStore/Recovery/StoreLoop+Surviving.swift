import Raft

/// A survivor's side of a recovery; see `StoreLoop+Recovering`.
extension StoreLoop {
    /// The silence after which a node may be declared lost, in ticks. It outlasts a reconnection.
    static var lostTicks: Int { 200 }
    /// The timeout of one step, in ticks.
    static var recoveryStepTicks: Int { 200 }

    /// Whether the node takes part in a recovery that is not complete. Until then, the records may not fit the groups.
    var isRecovering: Bool { membership?.file.recovery?.isRecorded(at: revision) == false }

    /// The time to which the last recovery that this node took part in has stepped; zero if there was none.
    var timestampFloor: Timestamp { membership?.file.recovery?.floor ?? .zero }

    func serve(_ step: RecoveryStep, reply: @escaping ([UInt8]) -> Void) {
        guard let membership, topology != nil else { return }
        let respond = { (isDone: Bool) in reply(NodeResponse.outcome(isDone ? .done : .unfinished).encoded) }
        switch step {
        case .survey(let lost):
            betweenTurns.append(.survey { [unowned self] in reply(survey($0, lost: lost, membership).encoded) })
            wake()
        case .declare(let declaration):
            guard declare(declaration, membership) else { return respond(false) }
            poll({ $0.membership?.stored?.recovery == $0.membership?.file.recovery }, then: respond)
        case .vote(let takeovers):
            defer { wake() }
            guard isRecovering, takeovers.allSatisfy(store.castVote) else { return respond(false) }
            poll({ loop in takeovers.allSatisfy { loop.store.isDurable($0.partition) } }, then: respond)
        case .takeOver(let takeovers):
            for takeover in takeovers { store.takeOver(takeover) }
            wake()
            respond(true)
        case .record(let recovered): record(recovered, then: respond)
        }
    }

    private func survey(_ replicas: [ReplicaSurvey], lost: [NodeID], _ membership: Membership) -> NodeSurvey {
        let states = replicas.map { ($0.partition, store.loggedState(of: $0.partition)) }
        return NodeSurvey(
            node: node,
            revision: revision,
            declaration: membership.stored?.recovery,
            heard: lost.filter(wasHeardRecently),
            time: max(clusterTime, transactions.clock.greatest, store.newestStoredTime),
            clock: environment.calendar.milliseconds,
            replicas: replicas,
            hasDependentStep: topology?.change.map { store.hasDependentStep(of: $0) } ?? false,
            loggedRanges: store.loggedRanges,
            partitionsWithUncertainStep: states.filter(\.1.mayBeVoid).map(\.0),
            partitionsWithPages: states.filter(\.1.hasPages).map(\.0)
        )
    }

    private func wasHeardRecently(_ other: NodeID) -> Bool {
        other == node || liveness.ticksSinceHeard(from: other).map { $0 < Self.lostTicks } ?? false
    }

    /// Adopts a declaration, unless a lost node is heard or the declaration is older than the one in force.
    private func declare(_ declaration: RecoveryDeclaration, _ membership: Membership) -> Bool {
        guard !declaration.lost.contains(where: wasHeardRecently), !declaration.isRecorded(at: revision) else {
            return false
        }
        if isRecovering, membership.file.recovery?.lost.allSatisfy(declaration.lost.contains) == false { return false }
        var adopted = declaration
        adopted.floor = max(declaration.floor, timestampFloor)
        membership.file.recovery = adopted
        view.setRecoveredAt(adopted.floor)
        transactions.oracle?.step(to: adopted.floor)
        writeMemberFile()
        updatePeers()
        return true
    }

    /// Writes a topology that was derived from the node's own.
    private func record(_ recovered: Topology, then completion: @escaping (Bool) -> Void) {
        readTopology()
        let stored = upgrade.record
        guard isRecovering, recovered.revision == revision, stored.revision <= revision else {
            return completion(false)
        }
        var written = recovered
        written.cluster = recovered.cluster.revised(by: RecoveryDeclaration.revisionStep)
        execute(on: Self.metaPartition, patience: options.tick * Self.recoveryStepTicks) { [unowned self] result in
            if result == .decided(.applied) { learn(written) }
            completion(result == .decided(.applied))
        } operations: { _ in
            written.operations(overwriting: stored)
        }
    }

    /// Checks a condition on every tick, and reports whether it came true within the timeout of a step.
    private func poll(
        _ isMet: @escaping (StoreLoop) -> Bool,
        ticksLeft: Int = StoreLoop.recoveryStepTicks,
        then completion: @escaping (Bool) -> Void
    ) {
        guard ticksLeft > 0, state != .over else { return completion(false) }
        if isMet(self) { return completion(true) }
        later(after: options.tick) { $0.poll(isMet, ticksLeft: ticksLeft - 1, then: completion) }
    }
}
