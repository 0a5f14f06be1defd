/// Kills nodes in turn, each while a crowd is at work, and starts them again.
///
///     node 2, node 1, node 3, all at once, node 3, node 2, node 1, all at once, …
struct Strikes {
    private let cluster: Cluster
    private let book: FaultLog
    private var dice: Dice
    private var order: [[Int]] = []
    private static let maxWait = Duration.seconds(60)
    private static let untilAnyResponse = Duration.seconds(20)

    init(_ cluster: Cluster, _ book: FaultLog, _ dice: Dice) {
        self.cluster = cluster
        self.book = book
        self.dice = dice
    }

    /// Runs the clients, kills the next target once some requests have completed, and waits for recovery.
    ///
    /// - Parameters:
    ///   - answered: The number of completed requests so far.
    ///   - expected: Their final number.
    mutating func during(
        answered: Counter,
        of expected: Int,
        _ work: @escaping @Sendable () async throws -> Void
    ) async throws {
        let isDone = Latch()
        let moment = answered.count + dice.below(max(1, expected * 2 / 3))
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                defer { isDone.set() }
                try await work()
            }
            let limit = ContinuousClock.now + Self.untilAnyResponse
            while answered.count < moment, !isDone.isSet, ContinuousClock.now < limit, !Interruption.isRequested {
                try? await Task.sleep(for: .milliseconds(1))
            }
            try await strike()
            try await group.waitForAll()
        }
        guard await cluster.isReady(within: Self.maxWait) || Interruption.isRequested else {
            let evidence = await cluster.keepEvidence()
            throw Violation("not every node became ready within a minute after a node was killed; \(evidence)")
        }
    }

    private mutating func strike() async throws {
        if order.isEmpty {
            var nodes = cluster.nodes
            dice.shuffle(&nodes)
            order = [cluster.nodes] + nodes.map { [$0] }
        }
        let victims = order.removeLast()
        let time = dice.milliseconds(0...2_000)
        let isAll = victims.count == cluster.nodes.count
        let index = book.began(isAll ? .killAll : .kill, "nodes \(victims.map(String.init).joined(separator: ", "))")
        defer { book.ended(index) }
        for node in victims { await cluster.process(of: node).kill() }
        await pause(time)
        for node in victims { try await cluster.process(of: node).start() }
    }
}
