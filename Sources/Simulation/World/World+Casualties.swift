import KVStore
import Raft

/// A node that has lost data or is about to be given up. There is at most one at a time, so every group keeps a
/// majority of intact disks.
struct Casualty {
    enum Kind: CaseIterable {
        /// The machine never starts again.
        case dead
        /// The machine keeps running, but the operator replaces it as soon as it is not heard.
        case unheard
        case wiped
        case olderCopy
        /// The node starts on a copy of another node's disk.
        case foreignDisk
        /// One byte of one file in the log's directory changes.
        case flippedByte
        case lostFile
        /// The engine's files are gone and the log is whole.
        case lostData
        /// A row changes without a trace. Only scripts do this, since the node may serve it or pass it on.
        case changedData

        var healsItself: Bool { [.flippedByte, .lostFile, .lostData, .changedData].contains(self) }
    }

    let machine: SimulatedMachine
    let kind: Kind
    let ticket: UInt64

    var needsOperator: Bool { !kind.healsItself || machine.isRetired }
}

extension SimulatedMachine {
    /// Whether the machine has suffered a loss that explains a refusal.
    func justifies(_ refusal: NodeRefusal) -> Bool {
        switch refusal {
        case .otherNode: losses.contains(.foreignDisk)
        case .otherDisk: losses.contains(.wiped)
        // Damage to the end of a log can look like an earlier end.
        case .olderCopy: losses.contains(.olderCopy) || losses.contains(.lostFile)
        case .contradiction: losses.contains(.olderCopy) && mayContradict
        case .gone: false
        }
    }
}

/// Losses of disks and damage to them.
extension World {
    /// Harms a node, if the cluster is able to survive that.
    func strike() {
        guard nodes.casualty == nil else { return }
        let machine = anyMachine()
        let kind = chance.pick(Casualty.Kind.allCases)
        // A node that loses its disk restarts with the newer program, so only a death fits into an upgrade.
        guard levelInForce >= .simulatedNewest || (options.upgrade != nil && kind == .dead) else { return }
        guard let topology = nodes.topology, topology.isSteady, topology.node(machine.id)?.state == .up,
            topology.groups.allSatisfy({ $0.members.count { $0.role == .voter } >= 3 }), isDetectable(kind, on: machine)
        else { return }
        strike(machine, kind)
    }

    /// Whether every other node knows enough to refuse the disk. No protocol can protect against one that nobody knows
    /// to be wrong.
    private func isDetectable(_ kind: Casualty.Kind, on victim: SimulatedMachine) -> Bool {
        let others = machines.filter { $0 !== victim }
        let known = others.map { $0.process?.loop?.durableWatermark(of: victim.id) }
        switch kind {
        case .wiped: return !known.contains(nil)
        case .olderCopy:
            guard let copy = victim.copy, let now = victim.process?.loop?.watermark else { return false }
            return nodes.openOrders == 0 && copy.watermark.run != now.run
                && known.allSatisfy { $0?.run == now.run && $0?.batch ?? 0 >= copy.watermark.batch }
        case .foreignDisk: return others.contains { $0.copy != nil }
        case .dead, .unheard, .flippedByte, .lostFile, .lostData: return true
        case .changedData: return false
        }
    }

    func strike(_ machine: SimulatedMachine, _ kind: Casualty.Kind) {
        trace.note(.casualty, machine.id.rawValue, text: "\(machine.id): \(kind)")
        nodes.count("\(kind)")
        nodes.casualty = Casualty(machine: machine, kind: kind, ticket: chance.bits())
        machine.losses.append(kind)
        if kind == .unheard { return }
        machine.program = .simulatedNewest
        end(machine, power: anyPower())
        switch kind {
        case .dead, .unheard: return retire(machine)
        case .wiped: machine.wipe()
        case .olderCopy: machine.restore(machine.copy)
        case .foreignDisk: machine.restore(machines.first { $0 !== machine && $0.copy != nil }?.copy)
        case .lostData: machine.engineDisk = MemoryDisk()
        case .changedData: break
        case .lostFile: machine.disk.delete("log", chance.pick(machine.disk.fileNames("log")))
        case .flippedByte:
            let name = chance.pick(machine.disk.fileNames("log"))
            let used = (machine.disk.contents("log", name) ?? []).lastIndex { $0 != 0 } ?? 0
            machine.disk.corrupt("log", name, at: chance.below(used + 1), mask: 1 << UInt8(chance.below(8)))
        }
        startSoon(machine)
    }

    /// Replaces the casualty if it cannot heal, and notes when the cluster has got over it.
    func attendToCasualty() {
        guard let casualty = nodes.casualty else { return }
        let machine = casualty.machine
        guard let topology = nodes.topology, let record = topology.node(machine.id) else { return }
        if record.state == .gone {
            if topology.groups.allSatisfy({ $0.member(on: machine.id) == nil }) { nodes.casualty = nil }
        } else if casualty.needsOperator {
            if casualty.kind == .unheard, !isFaultPhase { retire(machine) }
            if chance.percent(20) { order(.replace(machine.id, ticket: casualty.ticket)) }
        } else if let store = machine.process?.loop?.store, store.recovery.failures.isEmpty, topology.isSteady,
            topology.groups.allSatisfy({ $0.member(on: machine.id)?.id == store.replicaID(of: $0.partition) })
        {
            nodes.count("healed")
            nodes.casualty = nil
        }
    }

    /// The nodes that the operator declares lost when finalizing an upgrade.
    var lostNodes: [NodeID] {
        guard let casualty = nodes.casualty, casualty.kind == .dead, levelInForce < .simulatedNewest else { return [] }
        return [casualty.machine.id]
    }
}
