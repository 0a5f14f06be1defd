import Raft

/// The size of a partition's data, and where it can be cut in half.
struct PartitionSurvey: Hashable, Sendable {
    /// The epoch of the range that was measured.
    let epoch: UInt64
    /// An estimate. Large partitions are measured as stored, which is after compression.
    let bytes: Int
    /// The most even cut between homes; nil if nearly all data is on one side of each.
    let homeCut: [UInt8]?
    /// The same between slices, or else between buckets.
    let bucketCut: [UInt8]?

    /// The engine's estimate covers only flushed rows, in whole blocks. Below this size, the rows are read instead.
    static let scannedBytes = 8 << 20
    private static let maxSamples = 512

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendNumber(epoch)
        bytes.appendNumber(self.bytes)
        for cut in [homeCut, bucketCut] { bytes.appendOptionalString(cut?[...]) }
        return bytes
    }
}

extension PartitionSurvey {
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        epoch = try reader.number("epoch")
        self.bytes = try reader.count("bytes", upTo: .max)
        homeCut = try reader.optionalString("home cut", upTo: TransactionLimits.keyBytes).map { Array($0) }
        bucketCut = try reader.optionalString("bucket cut", upTo: TransactionLimits.keyBytes).map { Array($0) }
        try reader.skipLaterFields()
    }

    /// Measures a local replica. It may run on any thread.
    init(of descriptor: PartitionDescriptor, in engine: any Engine) throws(StateMachineError) {
        let (weights, bytes) = try Self.weigh(descriptor, in: engine)
        self.init(
            epoch: descriptor.epoch,
            bytes: bytes,
            homeCut: PartitionCut.even(weights, between: .home),
            bucketCut: PartitionCut.even(weights, between: .slice) ?? PartitionCut.even(weights, between: .bucket)
        )
    }

    /// Returns the size of a local replica, and how it is spread over the keys.
    static func weigh(
        _ descriptor: PartitionDescriptor,
        in engine: any Engine
    ) throws(StateMachineError) -> (weights: KeyWeights, bytes: Int) {
        let keys = PartitionKeys(descriptor.id)
        let range = descriptor.range
        var weights = KeyWeights(in: range) { Self.fileBytes(KeyRange(range.lower, $0), keys, engine) }
        var bytes = weights.total
        if bytes < Self.scannedBytes {
            let found = try Self.sample(range, keys, engine)
            weights = KeyWeights(in: range, samples: found.keys)
            bytes = found.bytes
        }
        return (weights, bytes)
    }

    /// Returns the engine's estimate for the rows of a range of user keys.
    static func fileBytes(_ range: KeyRange, _ keys: PartitionKeys, _ engine: any Engine) -> Int {
        keys.rows(in: range).reduce(0) { $0 + ((try? engine.fileBytes(in: $1)) ?? 0) }
    }

    /// Reads all rows, and returns their size and the user keys found at equal distances in bytes.
    private static func sample(
        _ range: KeyRange,
        _ keys: PartitionKeys,
        _ engine: any Engine
    ) throws(StateMachineError) -> (keys: [[UInt8]], bytes: Int) {
        var samples: [[UInt8]] = []
        var bytes = 0
        var distance = 16
        do {
            for rows in keys.rows(in: range) {
                let iterator = try engine.iterator(over: rows, caching: .bypass)
                var hasRow = try iterator.seekToFirst()
                while hasRow {
                    bytes += iterator.withKey { $0.count } + iterator.withValue { $0.count }
                    while samples.count * distance < bytes {
                        samples.append(try keys.userKey(ofRow: iterator.key))
                        guard samples.count == maxSamples else { continue }
                        samples = stride(from: 0, to: maxSamples, by: 2).map { samples[$0] }
                        distance *= 2
                    }
                    hasRow = try iterator.next()
                }
            }
        } catch {
            throw StateMachineError(error)
        }
        return (samples, bytes)
    }
}

extension StoreLoop {
    /// Measures the local replica of a partition. Replies with nil if there is none that has a range.
    func surveyReplica(of partition: PartitionID, reply: @escaping (PartitionSurvey?) -> Void) {
        guard !isEnding, let descriptor = store.machine(of: partition)?.facts.descriptor else { return reply(nil) }
        var survey: PartitionSurvey?
        environment.executor.perform(on: .reader) { [engine] in
            survey = try? PartitionSurvey(of: descriptor, in: engine)
        } completion: {
            reply(survey)
        }
    }

    /// Has some replica measure a partition. Replies with nil if that one is behind or does not respond.
    func survey(_ descriptor: PartitionDescriptor, reply: @escaping (PartitionSurvey?) -> Void) {
        guard let holder = holder(of: descriptor.id) else { return reply(nil) }
        let check = { (survey: PartitionSurvey?) in reply(survey?.epoch == descriptor.epoch ? survey : nil) }
        if holder == node { return surveyReplica(of: descriptor.id, reply: check) }
        ask(holder, about: Self.nodeItself, NodeRequest.survey(descriptor.id).encoded, patienceTicks: 300) { response in
            check(response.flatMap { try? PartitionSurvey(encoded: $0) })
        }
    }

    /// Returns a node that has a voter of a partition and is heard. Repeated calls get to each of them.
    func holder(of partition: PartitionID) -> NodeID? {
        let nodes = (topology?.group(partition)?.members ?? []).filter { $0.role == .voter }.map(\.id.node)
            .filter { $0 == node || peers.contains($0) && !store.silentNodes.contains($0) }
        repartitioning.lastHolder += 1
        return nodes.isEmpty ? nil : nodes[repartitioning.lastHolder % nodes.count]
    }
}
