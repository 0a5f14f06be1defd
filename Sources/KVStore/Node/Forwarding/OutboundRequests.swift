import Raft

/// Requests to other nodes that await a response. Each is removed exactly once: on its response, on timeout, or when
/// its peer is lost.
struct OutboundRequests {
    struct Request {
        let node: NodeID
        let requester: Requester
    }

    /// The recipient of the response.
    enum Requester {
        /// A request to a partition's leader, and the number of this transmission.
        case send(LeaderRequest, trial: Int)
        case caller(([UInt8]?) -> Void)
    }

    private struct Deadline: Comparable {
        let tick: Int
        let number: UInt64

        static func < (a: Deadline, b: Deadline) -> Bool { (a.tick, a.number) < (b.tick, b.number) }
    }

    /// Keyed by request number. Iterate in key order only, for determinism.
    private var all: [UInt64: Request] = [:]
    private var deadlines = AlarmQueue<Deadline>()
    private var lastNumber: UInt64 = 0
    /// The last known incarnation of each node. Never iterated.
    private var incarnations: [NodeID: UInt64] = [:]

    var count: Int { all.count }

    /// Registers a request and returns the number that its response will carry.
    mutating func add(_ request: Request, lastTick: Int) -> UInt64 {
        lastNumber += 1
        all[lastNumber] = request
        deadlines.insert(Deadline(tick: lastTick, number: lastNumber))
        return lastNumber
    }

    /// Removes and returns the request that a response refers to, if it is still pending.
    mutating func take(_ number: UInt64, from node: NodeID) -> Request? {
        guard all[number]?.node == node else { return nil }
        return all.removeValue(forKey: number)
    }

    /// Removes and returns the next request that has timed out.
    mutating func takeDue(at tick: Int) -> Request? {
        while let deadline = deadlines.min, deadline.tick <= tick {
            deadlines.removeMin()
            if let request = all.removeValue(forKey: deadline.number) { return request }
        }
        return nil
    }

    /// Removes and returns all requests to a lost node, oldest first.
    mutating func takeAll(of node: NodeID) -> [Request] {
        all.keys.sorted().filter { all[$0]?.node == node }.compactMap { all.removeValue(forKey: $0) }
    }

    /// Records a node's incarnation. If the node has restarted, removes and returns the requests sent to the previous
    /// one.
    mutating func met(_ node: NodeID, incarnation: UInt64) -> [Request] {
        let before = incarnations.updateValue(incarnation, forKey: node)
        return before == nil || before == incarnation ? [] : takeAll(of: node)
    }

    mutating func removeAll() -> [Request] {
        defer {
            all.removeAll()
            deadlines = AlarmQueue()
        }
        return all.keys.sorted().compactMap { all[$0] }
    }
}
