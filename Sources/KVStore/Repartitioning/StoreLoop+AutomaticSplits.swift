import Raft

/// A sample of the keys of a leader's requests, taken while their rate is high.
struct LoadSample {
    private(set) var keys: [[UInt8]] = []
    private var count = 0
    /// The tick since which the rate has been high; nil while it is not.
    private(set) var since: Int?

    private static let capacity = 256
    /// A prime, so that a client's repeating pattern of requests is not always sampled at the same step.
    private static let distance = 13

    mutating func observe(isHigh: Bool, at tick: Int) {
        if isHigh { since = since ?? tick } else if since != nil { self = LoadSample() }
    }

    mutating func note(_ request: PartitionRequest) {
        if request.isShared, case .commitOnce(let shared) = request {
            for put in shared.draft.parts.changes { note(Array(put.key)) }
            return
        }
        guard let batched = request.batchedKeys else { return note(request.firstKey) }
        for key in batched { note(key) }
    }

    private mutating func note(_ key: @autoclosure () -> [UInt8]?) {
        count += 1
        guard count % Self.distance == 0, let key = key() else { return }
        if keys.count == Self.capacity { keys.removeFirst() }
        keys.append(key)
    }

    /// Returns a cut between homes that leaves at least a quarter of the requests on each side.
    func cut(in range: KeyRange) -> [UInt8]? {
        let weights = KeyWeights(in: range, samples: keys)
        guard let cut = PartitionCut.even(weights, between: .home) else { return nil }
        return 4 * weights.lighterSide(of: cut) >= weights.total ? cut : nil
    }
}

/// Each leader orders the split of its own partition when that is too large or too busy.
extension StoreLoop {
    /// A home is cut only at this multiple of ``PlacementOptions/splitBytes``, because a transaction within one home
    /// then needs two phases.
    private static var homeFactor: Int { 8 }

    func considerSplits(_ topology: Topology, _ options: PlacementOptions) {
        let mayOrder =
            topology.change == nil && topology.groups.count - 1 < options.maxPartitions && !store.isAnyDiskShort
        for leadership in transactions.led where leadership.partition != Self.metaPartition {
            let limit = options.splitRequestsPerSecond
            leadership.repartition.load.observe(isHigh: limit > 0 && leadership.requestsPerSecond >= limit, at: ticks)
            guard mayOrder, !repartitioning.isConsidering, ticks >= leadership.repartition.nextSplitCheck,
                topology.group(leadership.partition)?.isSteady == true,
                let own = store.machine(of: leadership.partition)?.facts.descriptor
            else { continue }
            leadership.repartition.nextSplitCheck = ticks + options.splitTicks
            if let cut = cutByLoad(leadership, own, options) {
                leadership.repartition.load = LoadSample()
                orderSplit(of: own, at: cut)
            } else {
                considerSize(of: own, options)
            }
        }
        guard mayOrder else { return }
        for leadership in transactions.led { considerAppendSplit(leadership, topology, options) }
    }

    /// A node serves all its partitions on one thread, so a split helps only if another node has capacity for a half.
    private func cutByLoad(
        _ leadership: ServedPartition,
        _ own: PartitionDescriptor,
        _ options: PlacementOptions
    ) -> [UInt8]? {
        let load = leadership.repartition.load
        guard let since = load.since, ticks - since >= options.splitTicks else { return nil }
        let hasIdlePeer = peers.contains { other in
            guard let state = state(of: other), state.mayLead, let usage = state.usage else { return false }
            let served = usage.leaderships.filter { $0.partition != Self.metaPartition }.map(\.requestsPerSecond)
            return 2 * served.reduce(0, +) < leadership.requestsPerSecond
        }
        return hasIdlePeer ? load.cut(in: own.range) : nil
    }

    private func considerSize(of own: PartitionDescriptor, _ options: PlacementOptions) {
        let limit = options.splitBytes
        if limit == 0 { return }
        // The estimate is cheap, but it includes rows that were released and lacks those that are not flushed.
        guard limit <= PartitionSurvey.scannedBytes || estimatedBytes(of: own.id) ?? 0 >= limit else {
            return considerNamespaceSplit(of: own, options)
        }
        repartitioning.isConsidering = true
        surveyReplica(of: own.id) { [self] survey in
            repartitioning.isConsidering = false
            guard let survey, survey.epoch == own.epoch, survey.bytes >= limit, !isEnding,
                let cut = survey.homeCut ?? (survey.bytes / Self.homeFactor >= limit ? survey.bucketCut : nil)
            else { return }
            orderSplit(of: own, at: cut)
        }
    }

    func orderSplit(of own: PartitionDescriptor, at cut: [UInt8]) {
        guard hasSpaceToSplit(own.id) else { return }
        orderAutomatically(changing: [own]) { [unowned self] topology throws(OrderFailure) in
            _ = try topology.order(splitting: own, at: cut, maxPartitions: options.placement?.maxPartitions ?? 0)
            topology.partitionChanges.isAutomatic = true
        }
    }

    /// Records an order, unless the partitions have changed since they were measured. A failure is left to the next check.
    func orderAutomatically(
        changing measured: [PartitionDescriptor],
        _ order: @escaping (inout Topology) throws(OrderFailure) -> Void
    ) {
        repartitioning.isConsidering = true
        confirmTopology { [unowned self] isConfirmed in
            repartitioning.isConsidering = false
            readRecords()
            // The ranges must be those of the revision that the write is checked against.
            guard isConfirmed, let old = topology, placement.revision == old.revision,
                measured.allSatisfy(routing.descriptors.contains)
            else { return }
            var new = old
            guard (try? order(&new)) != nil, new != old else { return }
            repartitioning.isConsidering = true
            write(new, replacing: old) { [unowned self] _ in repartitioning.isConsidering = false }
        }
    }
}

extension PartitionRequest {
    /// A key that stands for the request; nil if the request only follows from earlier ones.
    fileprivate var firstKey: [UInt8]? {
        switch self {
        case .read(let keys, _, _, _): keys.first
        case .revisionRead(let read): read.keys[0]
        case .scan(let range, _, _): range.lower
        case .commitOnce(let request): request.draft.parts.changes.first.map { Array($0.key) }
        case .prepare(let prepare): prepare.draft.primary
        case .timestamps, .changes, .watch, .commit, .resolve, .decide, .settle: nil
        }
    }
}
