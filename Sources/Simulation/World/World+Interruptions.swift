import KVStore
import Raft

/// Faults and abandonments at the stages of splits and merges. A stage can last only milliseconds, so events at random
/// times seldom hit it.
struct InterruptionMix {
    /// The percentage of stages at which a node or link fails.
    var faultPercent: Int
    /// The percentage of changes that are abandoned once a replica has applied their first step.
    var abandonPercent: Int
    /// Whether the faults of a ``FaultPlan`` occur too. They leave less time for changes.
    var hasRandomFaults: Bool
    /// See ``SimulatedNetwork/Conditions/stalledRequestPercent``.
    var stalledRequestPercent: Int

    init(_ chance: inout Chance) {
        faultPercent = chance.pick([0, 0, 10, 50])
        abandonPercent = chance.pick([50, 90])
        hasRandomFaults = chance.percent(25)
        stalledRequestPercent = chance.pick([15, 30, 45])
    }
}

/// How far a split or merge has come.
private struct ChangeStage: Equatable {
    let change: PartitionChange
    /// Whether a replica has given up keys.
    let isApplied: Bool
    let isAbandoning: Bool
}

extension World {
    func scheduleInterruptions() {
        guard let mix = options.interruptions else { return }
        network.conditions.stalledRequestPercent = mix.stalledRequestPercent
        watchStages(after: nil, mix)
    }

    private func watchStages(after last: ChangeStage?, _ mix: InterruptionMix) {
        scheduler.after(.milliseconds(1)) { [unowned self] in
            guard isFaultPhase else { return }
            let stage = stage(after: last)
            if let stage, stage != last { interrupt(stage, mix) }
            watchStages(after: stage, mix)
        }
    }

    private func stage(after last: ChangeStage?) -> ChangeStage? {
        guard let topology = nodes.topology, let change = topology.change else { return nil }
        let wasApplied = last?.change == change && last?.isApplied == true
        let isApplied = wasApplied || machines.contains { hasGivenUpKeys($0, in: change) }
        return ChangeStage(change: change, isApplied: isApplied, isAbandoning: topology.isAbandoningChange)
    }

    private func hasGivenUpKeys(_ machine: SimulatedMachine, in change: PartitionChange) -> Bool {
        let ownerships = machine.process?.loop?.store.ownerships ?? []
        return ownerships.contains { own in
            own.keepsRows
                && (change.kind == .split ? own.descriptor == change.left : own.descriptor.id == change.right.id)
        }
    }

    private func interrupt(_ stage: ChangeStage, _ mix: InterruptionMix) {
        if stage.isApplied, stage.isAbandoning {
            repartitions.figures["partitions: applied \(stage.change.kind) to be abandoned", default: 0] += 1
        } else if stage.isApplied, chance.percent(mix.abandonPercent), let (meta, _) = leader(of: Self.metaPartition) {
            // At any other node, the order would seldom overtake the record of a split's child.
            order(.abandon(stage.change.left.id), at: machine(meta.node))
        }
        // With a second node down, most partitions would wait instead of going on to the next stage.
        guard machines.allSatisfy({ $0.process?.isStopped == false }), chance.percent(mix.faultPercent) else { return }
        switch chance.below(3) {
        case 0: kill(power: anyPower())
        case 1: pause()
        default: clog()
        }
    }
}
