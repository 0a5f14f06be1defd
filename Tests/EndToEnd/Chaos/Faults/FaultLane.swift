/// One fault after the other, until the time is over.
///
/// Kinds are dealt as cards are: none comes again before all have come, in an order that the seed decides. One that does not
/// take hold, since there is no leader or nobody can be reached, comes once more behind the next.
struct FaultLane {
    let cluster: Cluster
    let book: FaultBook
    /// A sample of the keys that clients use. Faults aim at their partitions.
    let keys: [StoreKey]
    let isOver: @Sendable () -> Bool
    private let kinds: [FaultKind]
    private var deck: [FaultKind] = []
    var dice: Dice

    init(
        _ kinds: [FaultKind],
        _ cluster: Cluster,
        _ book: FaultBook,
        keys: [String],
        dice: Dice,
        until isOver: @escaping @Sendable () -> Bool
    ) {
        self.kinds = kinds
        self.cluster = cluster
        self.book = book
        self.keys = keys.map(StoreKey.init(operatorKey:))
        self.dice = dice
        self.isOver = isOver
    }

    mutating func run() async throws {
        guard !kinds.isEmpty else { return }
        while await hold(dice.milliseconds(300...1_500)) {
            if deck.isEmpty {
                deck = kinds
                dice.shuffle(&deck)
            }
            let kind = deck.removeLast()
            let times = book.count(kind)
            switch kind.lane {
            case .processes: try await harmProcesses(kind)
            case .networks: try await harmNetworks(kind)
            case .partitions: await changePartitions(kind)
            }
            if book.count(kind) == times { deck.insert(kind, at: max(0, deck.count - 1)) }
        }
    }

    /// Lets time pass; false when it is over.
    @discardableResult
    func hold(_ time: Duration) async -> Bool { await pause(time, unless: isOver) && !isOver() }

    /// Notes a fault for as long as the body runs.
    func noting(_ kind: FaultKind, _ what: String, _ body: () async throws -> Void) async rethrows {
        let place = book.began(kind, what)
        defer { book.ended(place) }
        try await body()
    }

    /// A node to harm: half of the time one that leads the clients' keys or the meta partition, since that hurts most.
    mutating func victim() async -> Int {
        let any = dice.pick(cluster.nodes)
        guard dice.percent(50) else { return any }
        let key = dice.percent(75) ? dice.pick(keys) : nil
        guard let view = await cluster.view() else { return any }
        let partition = key.flatMap(view.partition(holding:)) ?? view.partition(ClusterView.metaPartition)
        return partition?.leader.flatMap { Int($0) } ?? any
    }
}
