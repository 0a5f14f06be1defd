import KVStore
import Raft

/// A workload that needs partitions to begin at certain keys.
package protocol SplittingWorkload: ServiceWorkload {
    /// The operator splits at these keys during the fault phase, and again after a merge.
    var cuts: [[UInt8]] { get }
}

/// What the simulation knows of the cluster's changing partitions.
struct Repartitions {
    /// Every range that a replica has applied.
    var owners: [PartitionDescriptor] = []
    var figures: [String: Int] = [:]
    /// See ``SplittingWorkload``.
    var wantedCuts: [[UInt8]] = []
    /// Chooses the keys of random orders. Without it, they are the domain's.
    var application: (any ApplicationWorkload)?
}

/// An operator who splits and merges partitions, and the checks on who owns the keys and their rows.
extension World {
    /// The partitions that the cluster has records of; empty if there are no transactions.
    var systemPartitions: [PartitionID] { nodes.topology?.groups.map(\.partition) ?? firstPartitions }

    func scheduleRepartitioning() {
        if !repartitions.wantedCuts.isEmpty { every(.milliseconds(200)) { [unowned self] in orderWantedCut() } }
        guard let mix = options.repartitioning else { return }
        if let application = repartitions.application {
            every(mix.order) { [unowned self] in givePartitionOrder(at: chance.pick(application.cuts), mix) }
        } else {
            guard !options.isStable else { return }
            every(mix.order) { [unowned self] in giveRandomPartitionOrder(mix) }
        }
        watchOwners()
    }

    private func orderWantedCut() {
        let machine = anyMachine()
        for cut in repartitions.wantedCuts {
            guard let owner = machine.process?.loop?.routing.descriptor(of: cut) else { return }
            if owner.range.lower != cut { return order(.split(owner.id, at: cut), at: machine) }
        }
    }

    private func giveRandomPartitionOrder(_ mix: RepartitionMix) {
        let machine = anyMachine()
        let cut = [KeySpace.domain, UInt8(chance.below(256)), UInt8(chance.below(256))]
        guard let partition = machine.process?.loop?.routing.partition(of: cut) else { return }
        if chance.percent(25) { scheduler.after(chance.milliseconds(1...300)) { [unowned self] in abandonChange() } }
        if chance.percent(mix.mergePercent), let known = machine.process?.loop?.routing.descriptors {
            return order(.merge(chance.pick(known).id), at: machine)
        }
        order(.split(partition, at: chance.percent(50) ? cut : nil), at: machine)
    }

    /// Splits at a key, or merges the partition that has it with its left neighbour.
    private func givePartitionOrder(at cut: [UInt8], _ mix: RepartitionMix) {
        let machine = anyMachine()
        guard let routing = machine.process?.loop?.routing, let owner = routing.descriptor(of: cut) else { return }
        let left = routing.descriptors.first { $0.range.upper == owner.range.lower }
        guard let left, owner.range.lower == cut || chance.percent(mix.mergePercent) else {
            return order(.split(owner.id, at: cut), at: machine)
        }
        order(.merge(left.id), at: machine)
    }

    private func abandonChange() {
        guard isFaultPhase, let change = nodes.topology?.change else { return }
        order(.abandon(change.left.id), at: anyMachine())
    }

    func order(
        _ order: PartitionOrder,
        at machine: SimulatedMachine,
        reply: @escaping (Result<PartitionChange, OrderFailure>) -> Void = { _ in }
    ) {
        guard let process = machine.process else { return }
        process.run { [unowned self] in
            trace.note(.order, process.node.rawValue, text: "\(process.node) is given \(order)")
            process.loop?.order(order, timeoutTicks: 300) { [unowned self] result in
                trace.note(.order, process.node.rawValue, text: "\(process.node) responds to \(order): \(result)")
                reply(result)
            }
        }
    }

    func countChanges(from old: Topology?, to new: Topology) {
        guard let change = old?.change, new.change != change else { return }
        guard (new.group(change.right.id) != nil) == (change.kind == .split) else {
            repartitions.figures["partitions: abandoned \(change.kind)", default: 0] += 1
            return
        }
        repartitions.figures["partitions: \(change.kind)", default: 0] += 1
        if isFaultPhase { repartitions.figures["partitions: \(change.kind) under faults", default: 0] += 1 }
    }

    // MARK: Checks

    func watchOwners() {
        scheduler.after(chance.milliseconds(5...30)) { [unowned self] in
            for machine in machines {
                guard let store = machine.process?.loop?.store else { continue }
                for ownership in store.ownerships { check(ownership, at: machine) }
            }
            watchOwners()
        }
    }

    /// Checks that a key has one owner in each epoch, and that the last copy of its rows is not released.
    private func check(_ ownership: Ownership, at machine: SimulatedMachine) {
        let own = ownership.descriptor
        if !repartitions.owners.contains(own) {
            for other in repartitions.owners where other.epoch == own.epoch {
                guard
                    other.id == own.id || other.range.contains(own.range.lower) || own.range.contains(other.range.lower)
                else { continue }
                fail("\(machine.id) has \(own), which contradicts \(other)")
            }
            repartitions.owners.append(own)
        }
        guard let change = nodes.topology?.change, change.kind == .split, own == change.left, !ownership.keepsRows
        else { return }
        fail("\(machine.id) has released the rows of partition \(change.right.id), which has not started")
    }

    /// True if no change is under way and every node knows the ranges. Checks that each row is then with its owner only.
    var hasSettledPartitions: Bool {
        guard let topology = nodes.topology else { return true }
        guard topology.change == nil else { return false }
        for machine in machines {
            guard let loop = machine.process?.loop else { return false }
            let ownerships = loop.store.ownerships
            guard ownerships.allSatisfy({ !$0.keepsRows && loop.routing.descriptors.contains($0.descriptor) }),
                loop.routing.descriptors.map(\.id).sorted() == Array(systemPartitions.dropFirst())
            else { return false }
            for own in ownerships.map(\.descriptor) where loop.store.hasRows(outside: own) {
                fail("\(machine.id) has rows in partition \(own.id) of keys that it does not own")
            }
        }
        return true
    }
}
