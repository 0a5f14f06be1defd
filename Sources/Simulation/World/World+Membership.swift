import KVStore
import Raft

/// What the simulation knows of the cluster's changing nodes.
struct NodeChanges {
    /// The newest topology that any node has had.
    var topology: Topology?
    var casualty: Casualty?
    /// The orders to join, decommission or cancel that may still take effect.
    var openOrders = 0
    /// The replicas that a leader has reported as no longer needed.
    var released: Set<World.ReplicaID> = []
    private(set) var figures: [String: Int] = [:]

    /// The highest node number of a run.
    static let maxNumber = 40

    mutating func count(_ name: String) { figures["nodes: \(name)", default: 0] += 1 }
}

/// An operator who joins, replaces and decommissions nodes, and the checks on what the cluster makes of it.
extension World {
    func scheduleMembership() {
        guard let mix = options.membership else { return }
        every(mix.order) { [unowned self] in giveRandomOrder() }
        every(mix.casualty) { [unowned self] in strike() }
        supervise()
    }

    private func giveRandomOrder() {
        // A new node would not know that the copy is outdated.
        guard nodes.casualty?.kind != .olderCopy, allMachines.count < NodeChanges.maxNumber / 2 else { return }
        let present = nodes.topology?.nodes.filter { $0.state != .gone } ?? []
        if present.count > 3, chance.percent(40) {
            let partition = chance.pick(nodes.topology?.groups ?? []).partition
            return order(.move(partition, from: chance.pick(present).id, to: chance.pick(present).id))
        }
        guard !present.isEmpty, chance.below(7) < present.count - 1 else { return join() }
        if let leaving = present.first(where: { $0.state == .leaving }), chance.percent(50) {
            return order(.cancelDecommission(leaving.id))
        }
        // Two operators at once must not count on each other's node.
        for _ in 0..<chance.from(1...2) { order(.decommission(chance.pick(present).id)) }
    }

    func join(ticket: UInt64? = nil) {
        let ticket = ticket ?? chance.bits()
        let zones = options.membership?.zones ?? 0
        let location = NodeLocation(address: "host-\(ticket):1", zone: zones > 0 ? "\(chance.below(zones))" : "")
        order(.join(location, ticket: ticket))
    }

    func order(
        _ order: MembershipOrder,
        at machine: SimulatedMachine? = nil,
        reply: @escaping (Result<NodeID, OrderFailure>) -> Void = { _ in }
    ) {
        guard let process = (machine ?? anyMachine()).process else { return }
        let name = String("\(order)".prefix { $0 != "(" })
        let isCounted = name != "replace"
        if isCounted { nodes.openOrders += 1 }
        process.run { [unowned self] in
            trace.note(.order, process.node.rawValue, text: "\(process.node) is given \(order)")
            process.loop?.order(order, timeoutTicks: 300) { [unowned self] result in
                trace.note(.order, process.node.rawValue, text: "\(process.node) responds to \(order): \(result)")
                if case .success = result { nodes.count(name) }
                if isCounted, result != .failure(OrderFailure(outcome: .unfinished)) { nodes.openOrders -= 1 }
                reply(result)
            }
        }
    }

    // MARK: Following the cluster

    func noteTopology(of machine: SimulatedMachine) {
        // An exchanged disk may be from another cluster.
        guard let topology = machine.process?.loop?.topology, !machine.losses.contains(.wiped) else { return }
        if let known = nodes.topology, known.revision >= topology.revision {
            if known.revision == topology.revision, known != topology {
                fail("\(machine.id) has another topology at revision \(known.revision): \(topology), not \(known)")
            }
            return
        }
        checkOrders(from: nodes.topology, to: topology)
        countChanges(from: nodes.topology, to: topology)
        nodes.topology = topology
        // The machines exist from now on, because messages may be sent to them.
        for record in topology.nodes.dropFirst(allMachines.count) {
            let peers = topology.nodes.filter { $0.state != .gone && $0.id != record.id }.map(\.id)
            let machine = addMachine(peers: peers, isFounder: false)
            scheduler.after(chance.milliseconds(1...(chance.percent(80) ? 500 : 8000))) { [unowned self] in
                if startsNewNodes { start(machine) }
            }
        }
    }

    /// Checks that decommissioning has left enough nodes.
    private func checkOrders(from old: Topology?, to new: Topology) {
        guard let old, new.revision == old.revision + 1,
            new.nodes.contains(where: { $0.state == .leaving && old.node($0.id)?.state != .leaving })
        else { return }
        let staying = new.nodes.count(where: \.isStaying)
        let voters = old.groups.map { $0.members.count { $0.goal == .voter } }.max() ?? 0
        if staying < min(voters, old.replicationFactor) { fail("only \(staying) nodes stay for \(voters) voters") }
    }

    private func supervise() {
        scheduler.after(chance.milliseconds(20...80)) { [unowned self] in
            for machine in machines { checkReplicas(of: machine) }
            attendToCasualty()
            if !isFaultPhase { restoreNodes() }
            supervise()
        }
    }

    /// Checks that a node has destroyed only replicas that their groups no longer need.
    private func checkReplicas(of machine: SimulatedMachine) {
        guard let store = machine.process?.loop?.store else { return }
        for partition in systemPartitions {
            let id = store.replicaID(of: partition)
            guard let before = machine.replicas[partition], before != id else {
                machine.replicas[partition] = id
                continue
            }
            machine.replicas[partition] = id
            if nodes.released.contains(ReplicaID(partition: partition, node: before)) {
                nodes.count("replicas destroyed")
            } else if machine.losses.isEmpty {
                fail("\(machine.id) has destroyed replica \(before) of partition \(partition), which is still needed")
            }
        }
    }

    /// After the fault phase, brings the cluster back to as many nodes as it has replicas.
    private func restoreNodes() {
        guard let topology = nodes.topology else { return }
        for machine in machines {
            guard topology.node(machine.id)?.state == .gone else {
                startSoon(machine)
                continue
            }
            // Only its peers can tell a node that it is gone.
            let peers = machine.process?.loop?.peers ?? []
            if !peers.contains(where: { topology.node($0)?.state != .gone }) { retire(machine) }
        }
        guard topology.nodes.count(where: \.isStaying) < topology.replicationFactor, chance.percent(20) else { return }
        if let leaving = topology.nodes.first(where: { $0.state == .leaving }) {
            order(.cancelDecommission(leaving.id))
        } else {
            join(ticket: UInt64(topology.nodes.count))
        }
    }

    /// True if every partition has all its replicas and no more, the groups are as recorded, and all other nodes have ended.
    var hasSettledNodes: Bool {
        guard options.loop.membership != nil else { return true }
        guard let topology = nodes.topology, topology.isSteady, nodes.casualty == nil else { return false }
        let staying = topology.nodes.filter(\.isStaying).map(\.id)
        let needed = options.membership == nil ? 1 : topology.replicationFactor
        guard staying == machines.map(\.id), staying.count >= needed,
            machines.allSatisfy({ $0.process?.loop?.topology?.revision == topology.revision })
        else { return false }
        return topology.groups.allSatisfy { group in
            let voters = group.members.filter { $0.role == .voter }.map(\.id)
            guard let (_, status) = leader(of: group.partition) else { return false }
            let holders = group.members.map(\.id.node).sorted()
            let count =
                group.partition == StoreLoop.metaPartition
                ? staying.count : min(staying.count, topology.replicationFactor)
            return holders.count == count && holders.allSatisfy(staying.contains) && voters.count >= needed
                && status.configuration.voters == voters && status.configuration.members == group.members.map(\.id)
        }
    }
}
