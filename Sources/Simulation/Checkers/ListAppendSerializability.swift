// Checks that a list-append history is strictly serializable: that some order of all committed transactions respects
// real time and makes every read see exactly the earlier appends.
//
// No such order exists if the dependency graph has a cycle. Without a cycle, any topological order works, because the
// lists fix the order of all observed appends, and unobserved appends follow all readers of their list (Kingsbury and
// Alvaro, Elle, 2020, section 4). A transaction with unknown outcome is included only if one of its appends was
// observed; otherwise it can be assumed not to have committed.

/// The result of checking a list-append history.
public struct ListAppendSerializability: Sendable {
    /// The anomalies found, at most ``maxAnomalies`` of each kind.
    public private(set) var anomalies: [ListAppendAnomaly]

    /// The number of transactions known to have committed.
    public let committedCount: Int

    public let keyCount: Int

    public static let maxAnomalies = 8

    /// True if nothing contradicts strict serializability.
    public var isSerializable: Bool { anomalies.isEmpty }

    /// Checks a history, in time linear in its size, including all lists read.
    public init(of history: ListAppendHistory) {
        let orders = ListOrders(history)
        keyCount = orders.lists.count
        committedCount = orders.isCommitted.count { $0 }
        anomalies = Self.fewOfEach(orders.anomalies)
        let graph = Self.graph(history.transactions, orders)
        let all = DependencyKind.allCases.reduce(0) { $0 | $1.mask }
        for component in graph.components(all).prefix(Self.maxAnomalies) {
            let search = CycleSearch(graph, component, transactionCount: history.transactions.count)
            guard let (kind, path) = search.worst() else {
                preconditionFailure("a strongly connected component contains a cycle")
            }
            anomalies.append(.cycle(Self.cycle(kind, path, graph, history.transactions, orders)))
        }
    }

    private static func fewOfEach(_ anomalies: [ListAppendAnomaly]) -> [ListAppendAnomaly] {
        var counts: [String: Int] = [:]
        return anomalies.filter {
            counts[$0.name, default: 0] += 1
            return counts[$0.name, default: 0] <= maxAnomalies
        }
    }

    // MARK: Edges

    /// Builds the graph. Its nodes are the transactions by index, then time nodes, then list ends. A reader of a whole
    /// observed list precedes all unobserved appends, through that list's end node.
    private static func graph(
        _ transactions: [ListAppendHistory.Transaction],
        _ orders: ListOrders
    ) -> DependencyGraph {
        var edges: [(source: Int, edge: DependencyGraph.Edge)] = []
        func add(_ source: Int, _ target: Int, _ kind: DependencyKind, _ list: Int = 0) {
            guard source != target else { return }
            edges.append((source, .init(target: Int32(target), kind: kind, list: Int32(list))))
        }
        var nodeCount = addTimeNodes(transactions, orders.isCommitted, add)
        for (index, list) in orders.lists.enumerated() {
            for (earlier, later) in zip(list.writers, list.writers.dropFirst()) {
                if let earlier, let later { add(earlier, later, .ww, index) }
            }
            let end = nodeCount
            nodeCount += 1
            for unread in list.unread {
                if case let last?? = list.writers.last { add(last, unread, .ww, index) }
                add(end, unread, .end, index)
            }
            let own = Set(list.unread)
            for read in list.reads {
                if read.count > 0, let writer = list.writers[read.count - 1] { add(writer, read.reader, .wr, index) }
                if read.count < list.writers.count {
                    if let writer = list.writers[read.count] { add(read.reader, writer, .rw, index) }
                } else if own.contains(read.reader) {
                    for unread in list.unread.prefix(Self.maxDirectEdges) { add(read.reader, unread, .rw, index) }
                } else {
                    add(read.reader, end, .rw, index)
                }
            }
        }
        return DependencyGraph(nodeCount: nodeCount, edges: edges)
    }

    /// Caps the direct `rw` edges from a transaction that read a whole list and made an unobserved append to it. Two
    /// such transactions already form a cycle.
    private static let maxDirectEdges = 64

    private static func addTimeNodes(
        _ transactions: [ListAppendHistory.Transaction],
        _ isCommitted: [Bool],
        _ add: (Int, Int, DependencyKind, Int) -> Void
    ) -> Int {
        var events: [(at: Int, index: Int, isReturn: Bool)] = []
        for (index, transaction) in transactions.enumerated() where isCommitted[index] {
            events.append((transaction.invokedAt, index, false))
            if let at = transaction.returnedAt, transaction.outcome == .committed { events.append((at, index, true)) }
        }
        events.sort { $0.at < $1.at }
        var last = transactions.count - 1
        for event in events {
            if event.isReturn {
                if last >= transactions.count { add(last, last + 1, .time, 0) }
                last += 1
                add(event.index, last, .time, 0)
            } else if last >= transactions.count {
                add(last, event.index, .time, 0)
            }
        }
        return last + 1
    }

    // MARK: Reporting

    private static func cycle(
        _ kind: ListAppendAnomaly.Cycle.Kind,
        _ path: [(source: Int, edge: DependencyGraph.Edge)],
        _ graph: DependencyGraph,
        _ transactions: [ListAppendHistory.Transaction],
        _ orders: ListOrders
    ) -> ListAppendAnomaly.Cycle {
        var steps: [ListAppendAnomaly.Cycle.Step] = []
        for (source, edge) in path where source < transactions.count {
            let key = orders.lists.isEmpty ? "" : orders.lists[Int(edge.list)].key
            let reason: ListAppendAnomaly.Cycle.Reason =
                switch edge.kind {
                case .ww: .appendedBefore(key: key)
                case .wr: .readBy(key: key)
                case .rw: .missed(key: key)
                case .time, .end: .returnedBefore
                }
            steps.append(.init(transaction: transactions[source], reason: reason))
        }
        return ListAppendAnomaly.Cycle(kind: kind, steps: steps)
    }
}

/// Finds a short cycle of the most severe kind within a strongly connected component.
private struct CycleSearch {
    private let graph: DependencyGraph
    private let group: [Int]
    private let members: Set<Int>
    private let transactionCount: Int

    /// The number of start nodes to try. More may find a shorter cycle, at proportional cost.
    private static let starts = 32

    typealias Path = [(source: Int, edge: DependencyGraph.Edge)]

    init(_ graph: DependencyGraph, _ group: [Int], transactionCount: Int) {
        self.graph = graph
        self.group = group
        members = Set(group)
        self.transactionCount = transactionCount
    }

    func worst() -> (ListAppendAnomaly.Cycle.Kind, Path)? {
        let ww = DependencyKind.ww.mask
        let wr = DependencyKind.wr.mask
        let rw = DependencyKind.rw.mask
        let time = DependencyKind.time.mask
        if let path = findCycle(ww) { return (.g0, path) }
        if let path = findCycle(ww | wr) { return (.g1c, path) }
        if let path = findSingleAntiDependencyCycle(ww | wr) { return (.gSingle, path) }
        if let path = findCycle(ww | wr | rw) { return (.g2, path) }
        if let path = findCycle(ww | time) { return (.g0RealTime, path) }
        if let path = findCycle(ww | wr | time) { return (.g1cRealTime, path) }
        if let path = findSingleAntiDependencyCycle(ww | wr | time) { return (.gSingleRealTime, path) }
        return findCycle(ww | wr | rw | time).map { (.g2RealTime, $0) }
    }

    private func findCycle(_ chosen: UInt8) -> Path? {
        let kinds = chosen | DependencyKind.end.mask
        guard let inner = graph.components(kinds, within: group).min(by: { $0.count < $1.count }) else { return nil }
        let inside = Set(inner)
        var best: [Int]?
        for node in inner.filter({ $0 < transactionCount }).prefix(Self.starts) {
            let path = graph.shortestPath(from: node, to: node, kinds) { inside.contains($0) }
            if let path, path.count < best?.count ?? .max { best = path }
        }
        return best.map { sources(of: $0, from: nil) }
    }

    /// Finds a cycle with exactly one anti-dependency.
    private func findSingleAntiDependencyCycle(_ chosen: UInt8) -> Path? {
        let kinds = chosen | DependencyKind.end.mask
        var tried = 0
        for node in group where node < transactionCount {
            for index in graph.edges(of: node) where graph[index].kind == .rw {
                let target = Int(graph[index].target)
                guard members.contains(target) else { continue }
                tried += 1
                guard tried <= Self.starts * Self.starts else { return nil }
                if let back = graph.shortestPath(from: target, to: node, kinds, isInside: { members.contains($0) }) {
                    return sources(of: [index] + back, from: node)
                }
            }
        }
        return nil
    }

    /// Pairs each edge of a path with its source, which is the previous edge's target.
    private func sources(of indexes: [Int], from start: Int?) -> Path {
        var source = start ?? indexes.last.map { Int(graph[$0].target) } ?? 0
        return indexes.map { index in
            defer { source = Int(graph[index].target) }
            return (source, graph[index])
        }
    }
}
