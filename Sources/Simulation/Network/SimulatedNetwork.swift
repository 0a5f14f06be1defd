import KVStore
import Raft

/// The network between nodes. Each ordered pair of nodes has its own link, with its own faults.
final class SimulatedNetwork {
    /// The loss, duplication, reordering and delay of messages.
    struct Conditions {
        var lossPercent = 0
        var duplicatePercent = 0
        /// The share of messages that may overtake others.
        var reorderPercent = 0
        /// The base latency.
        var delayMicroseconds = 50...300
        /// The share of messages that are delayed much longer.
        var latePercent = 0
        var lateMilliseconds = 5...200
        /// The share of requests to data partitions that stall while later messages pass. Consensus stays healthy, and
        /// single transactions keep their intents for long, as if their coordinators had stopped.
        var stalledRequestPercent = 0
    }

    private struct Link {
        var isCut = false
        /// The arrival time of the last in-order message.
        var busyUntil = MonotonicTime.zero
        /// Nothing arrives before this.
        var cloggedUntil = MonotonicTime.zero
    }

    var conditions: Conditions
    private let scheduler: Scheduler
    private let trace: Trace
    private var chance: Chance
    private let nodeCount: Int
    private var links: [Link]
    private let deliver: (StoreMessage, _ incarnation: UInt64) -> Void

    init(
        nodes: Int,
        conditions: Conditions,
        _ scheduler: Scheduler,
        _ trace: Trace,
        _ chance: Chance,
        deliver: @escaping (StoreMessage, _ incarnation: UInt64) -> Void
    ) {
        nodeCount = nodes
        self.conditions = conditions
        self.scheduler = scheduler
        self.trace = trace
        self.chance = chance
        self.deliver = deliver
        links = [Link](repeating: Link(), count: (nodes + 1) * (nodes + 1))
    }

    private func linkIndex(_ from: NodeID, _ to: NodeID) -> Int {
        Int(from.rawValue) * (nodeCount + 1) + Int(to.rawValue)
    }

    /// Sends a message from the given incarnation of a process.
    func send(_ message: StoreMessage, incarnation: UInt64) {
        let link = linkIndex(message.from, message.to)
        guard !links[link].isCut, !chance.percent(conditions.lossPercent) else {
            return trace.note(.lost, message.from.rawValue, message.to.rawValue, text: message.brief)
        }
        trace.note(.sent, message.from.rawValue, message.to.rawValue, message.digest, text: message.brief)
        carry(message, incarnation, link)
        if chance.percent(conditions.duplicatePercent) {
            trace.note(.doubled, message.from.rawValue, message.to.rawValue, text: message.brief)
            carry(message, incarnation, link)
        }
    }

    private func carry(_ message: StoreMessage, _ incarnation: UInt64, _ link: Int) {
        var arrival = scheduler.now + chance.microseconds(conditions.delayMicroseconds)
        if chance.percent(conditions.latePercent) {
            arrival = arrival + chance.milliseconds(conditions.lateMilliseconds)
        }
        if !chance.percent(conditions.reorderPercent) {
            arrival = max(arrival, links[link].busyUntil)
            links[link].busyUntil = arrival
        }
        if conditions.stalledRequestPercent > 0, message.isDataRequest,
            chance.percent(conditions.stalledRequestPercent)
        {
            arrival = arrival + chance.milliseconds(20...600)
        }
        arrival = max(arrival, links[link].cloggedUntil)
        scheduler.at(arrival) { [self] in
            // Cutting a link also drops the messages in flight.
            if links[link].isCut { return }
            trace.note(.delivered, message.from.rawValue, message.to.rawValue, message.digest, text: message.brief)
            deliver(message, incarnation)
        }
    }

    // MARK: Faults

    func cut(_ from: NodeID, _ to: NodeID) {
        links[linkIndex(from, to)].isCut = true
        trace.note(.cut, from.rawValue, to.rawValue, text: "\(from) → \(to)")
    }

    func heal(_ from: NodeID, _ to: NodeID) {
        guard links[linkIndex(from, to)].isCut else { return }
        links[linkIndex(from, to)].isCut = false
        trace.note(.healed, from.rawValue, to.rawValue, text: "\(from) → \(to)")
    }

    /// Holds back a link's messages for a while, then delivers them all at once.
    func clog(_ from: NodeID, _ to: NodeID, for time: Duration) {
        links[linkIndex(from, to)].cloggedUntil = scheduler.now + time
    }

    func isCut(_ from: NodeID, _ to: NodeID) -> Bool { links[linkIndex(from, to)].isCut }

    func healAll() {
        for link in links.indices {
            links[link].isCut = false
            links[link].cloggedUntil = scheduler.now
        }
    }
}

extension StoreMessage {
    fileprivate var isDataRequest: Bool {
        guard case .forwarded(let message) = self, case .request(let partition, _) = message.content else {
            return false
        }
        return partition > World.metaPartition
    }
}
