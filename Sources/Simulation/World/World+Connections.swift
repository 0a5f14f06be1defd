import KVStore
import Raft

/// Handshakes, for clusters whose nodes check each other's disks.
extension World {
    /// Returns whether a connection from a process to `receiver` is open, after a handshake if none was.
    func connect(_ from: NodeID, _ incarnation: UInt64, to receiver: SimulatedProcess) -> Bool {
        let connection = SimulatedProcess.Connection(node: from, incarnation: incarnation)
        if receiver.connections.contains(connection) { return true }
        guard let sender = machine(from).process, !sender.isStopped, let dialer = sender.loop,
            dialer.incarnation == incarnation, let acceptor = receiver.loop
        else { return false }
        let response = acceptor.introduction(to: from)
        let verdict = acceptor.admit(from, incarnation: incarnation, dialer.introduction(to: receiver.node))
        guard verdict != .stranger, !receiver.isDead,
            dialer.admit(receiver.node, incarnation: acceptor.incarnation, response) == .admitted, verdict == .admitted
        else { return false }
        receiver.connections.append(connection)
        return true
    }

    func take(_ event: MembershipEvent, at machine: SimulatedMachine) {
        switch event {
        case .disconnect(let peer): machine.process?.connections.removeAll { $0.node == peer }
        case .refused(let reason): refused(machine, reason)
        case .topologyChanged: noteTopology(of: machine)
        case .peerRefused: break
        case .outvoted(let partition):
            if !machine.losses.contains(.changedData) { fail("\(machine.id) is outvoted in partition \(partition)") }
        }
    }

    /// Handles a node that must not take part. Only one that has lost data or is gone may be refused.
    func refused(_ machine: SimulatedMachine, _ reason: NodeRefusal) {
        trace.note(.refused, machine.id.rawValue, text: "\(machine.id): \(reason)")
        noteTopology(of: machine)
        machine.refusal = reason
        let isGone = nodes.topology?.node(machine.id)?.state == .gone
        guard reason == .gone ? isGone : machine.justifies(reason) else {
            return fail("\(machine.id) is refused without cause: \(reason)")
        }
        nodes.count("refused as \(String("\(reason)".prefix { $0 != "(" }))")
        retire(machine)
    }
}
