import Raft

@testable import KVStore

/// A cluster with stale views, slow or failing transfers, and nodes that leave and return.
struct BalancingCluster {
    var random: SplitMix
    let nodes: Int
    var leaders: [UInt64?]
    var up: [UInt64]
    var balances: [LeaderBalance]
    /// Stale views that nodes may still see, newest last.
    var past: [([UInt64?], [UInt64])] = []
    var moves: [(tick: Int, partition: Int, target: UInt64)] = []
    var transfers = 0
    private var now = 0

    init(seed: UInt64) {
        random = SplitMix(seed: seed)
        nodes = Int.random(in: 1...7, using: &random)
        up = (1...UInt64(nodes)).map { $0 }
        let count = Int.random(in: 1...257, using: &random)
        leaders = []
        balances = (0..<nodes).map { _ in LeaderBalance(calmTicks: 20) }
        for _ in 0..<count { leaders.append(UInt64.random(in: 1...UInt64(nodes), using: &random)) }
    }

    /// All leaderships of a node go elsewhere, as after its death.
    mutating func lose(_ node: UInt64) {
        up.removeAll { $0 == node }
        for place in leaders.indices where leaders[place] == node || leaders[place] == nil {
            leaders[place] = up[Int.random(in: 0..<up.count, using: &random)]
        }
        moves.removeAll { $0.target == node }
    }

    mutating func run(ticks: Int, domainFrom: Int) {
        for _ in 0..<ticks {
            now += 1
            tick(now, domainFrom: domainFrom)
        }
    }

    private mutating func tick(_ tick: Int, domainFrom: Int) {
        past.append((leaders, up))
        if past.count > 10 { past.removeFirst() }
        for node in up {
            // A node sees its own leaderships immediately.
            let (seen, seenUp) = past[Int.random(in: 0..<past.count, using: &random)]
            var known = seen
            for place in leaders.indices where leaders[place] == node || seen[place] == node {
                known[place] = leaders[place]
            }
            let view = LeaderBalance.View(node: node, known, up: seenUp, of: nodes, domainFrom: domainFrom)
            for transfer in balances[Int(node) - 1].decide(view, at: tick) {
                let place = Int(transfer.partition.rawValue) - 1
                transfers += 1
                guard leaders[place] == node, Int.random(in: 0..<10, using: &random) > 0 else { continue }
                leaders[place] = nil
                let delay = Int.random(in: 1...5, using: &random)
                moves.append((tick + delay, place, transfer.target.rawValue))
            }
        }
        for move in moves where move.tick <= tick { leaders[move.partition] = move.target }
        moves.removeAll { $0.tick <= tick }
    }

    func spread(from first: Int = 0) -> Int {
        let counts = up.map { node in leaders[first...].count { $0 == node } }
        return (counts.max() ?? 0) - (counts.min() ?? 0)
    }
}

extension LeaderBalance.View {
    /// A node's view of each partition's leader and the eligible nodes. All but `lagging` have caught up.
    init(
        node: UInt64,
        _ leaders: [UInt64?],
        up: [UInt64],
        of nodes: Int = 3,
        lagging: [UInt64] = [],
        domainFrom: Int = .max
    ) {
        let successors = (1...UInt64(nodes)).filter { $0 != node && !lagging.contains($0) }.map { NodeID($0) }
        self.init(
            node: NodeID(node),
            members: (1...UInt64(nodes)).map { Member(id: NodeID($0), mayLead: up.contains($0)) },
            partitions: leaders.enumerated().map { place, leader in
                Partition(
                    id: PartitionID(UInt64(place + 1)),
                    leader: leader.map { NodeID($0) },
                    successors: leader == node ? successors : [],
                    hasDomainKeys: place >= domainFrom
                )
            }
        )
    }
}
