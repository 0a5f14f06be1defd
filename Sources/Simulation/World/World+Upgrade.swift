import KVStore
import Raft

/// An operator that changes node binaries and raises the cluster's feature level. Checks the invariant that protects
/// old binaries from unknown entries: once a level is active on any node, no running binary lacks support for it.
extension World {
    func scheduleUpgrade() {
        guard let mix = options.upgrade else { return }
        every(mix.change) { [unowned self] in changeProgram(of: anyMachine(), rollbackPercent: mix.rollbackPercent) }
        every(mix.finalize) { [unowned self] in
            finalizeUpgrade(at: anyMachine())
            if chance.percent(50) { rollBackDuringFinalize() }
        }
    }

    /// Rolls a node back to the old binary just while the others write the new level to their logs.
    private func rollBackDuringFinalize(polls: Int = 400) {
        guard isFaultPhase, polls > 0, levelInForce < .simulatedNewest else { return }
        if machines.contains(where: { $0.process?.loop?.nextLevel != nil }),
            let late = machines.first(where: { $0.process?.loop.map { $0.levels.log < .simulatedNewest } ?? false })
        {
            return changeProgram(of: late, rollbackPercent: 100)
        }
        scheduler.after(.milliseconds(1)) { [unowned self] in rollBackDuringFinalize(polls: polls - 1) }
    }

    private func changeProgram(of machine: SimulatedMachine, rollbackPercent: Int) {
        let program: FeatureLevel = chance.percent(rollbackPercent) ? .oldest : .simulatedNewest
        // An empty disk cannot refuse an old program. Only a handshake does, which is not simulated.
        guard program != machine.program, machine.isFounder, machine.losses.isEmpty else { return }
        trace.note(.program, machine.id.rawValue, UInt64(program.rawValue), text: "\(machine.id), level \(program)")
        machine.program = program
        end(machine, power: chance.percent(20) ? anyPower() : nil)
        startSoon(machine)
    }

    private func finalizeUpgrade(at machine: SimulatedMachine) {
        guard let process = machine.process, machine.program == .simulatedNewest else { return }
        process.run { [unowned self] in
            guard let loop = process.loop else { return }
            trace.note(.finalize, machine.id.rawValue, text: "asked of \(machine.id)")
            loop.orderUpgrade(lost: lostNodes, timeoutTicks: 500) { [unowned self] outcome in
                guard !process.isDead else { return }
                trace.note(.finalize, machine.id.rawValue, text: "\(machine.id) says \(outcome)")
                if outcome == .done, loop.level < .simulatedNewest {
                    fail("\(machine.id) says that the newest level is in force, and has \(loop.level)")
                }
            }
        }
    }

    /// Upgrades a node whose data requires a newer binary than the one that was started.
    func programRefused(_ machine: SimulatedMachine) {
        guard machine.program < .simulatedNewest else { return fail("\(machine.id) cannot open its own data") }
        machine.program = .simulatedNewest
        end(machine, power: nil)
        startSoon(machine)
    }

    /// Checks the invariant when a level becomes active on a node or a process starts.
    func checkPrograms(_ level: FeatureLevel, at node: NodeID) {
        if level > levelInForce {
            levelInForce = level
            trace.note(.raised, node.rawValue, UInt64(level.rawValue), text: "level \(level) is in force at \(node)")
        }
        for machine in machines where machine.process?.loop != nil && machine.program < levelInForce {
            fail("\(machine.id) runs the program of level \(machine.program) while level \(levelInForce) is in force")
        }
    }

    /// Checks after a restart that the log has at least the level that an earlier process announced.
    func checkLogLevel(of machine: SimulatedMachine) {
        guard let log = machine.process?.loop?.levels.log, log < machine.logLevel else { return }
        fail("the log of \(machine.id) had level \(machine.logLevel) and has level \(log) after a restart")
    }

    /// After the fault phase, upgrades every node and requests finalization until the newest level is active.
    func finishUpgrade() {
        guard !systemPartitions.isEmpty else { return }
        for machine in machines where machine.program < .simulatedNewest {
            machine.program = .simulatedNewest
            end(machine, power: nil)
            startSoon(machine)
        }
        scheduler.after(.seconds(1)) { [unowned self] in
            guard !isRaised else { return }
            finalizeUpgrade(at: anyMachine())
            finishUpgrade()
        }
    }

    /// True if every node knows that the newest level is active, or if this run has no feature levels.
    var isRaised: Bool {
        systemPartitions.isEmpty || machines.allSatisfy { $0.process?.loop?.level == .simulatedNewest }
    }
}
