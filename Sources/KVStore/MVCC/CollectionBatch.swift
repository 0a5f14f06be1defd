/// One batch of garbage collection; see ``TransactionCommand/collect(safePoint:records:from:limit:)``. Its methods only
/// read, and may run on any thread.
struct CollectionBatch {
    let safePoint: Timestamp
    let records: Timestamp
    var from: [UInt8]
    let limit: Int

    /// The batch's deletions, and the resulting metadata.
    struct Plan {
        var facts: PartitionMetadata
        var collector: GarbageCollector
        var trim: TimelineTrim?
    }

    var isOfRecords: Bool { (try? GarbageCollectionCursor(from))?.scope == .records }

    func plan(_ keys: PartitionKeys, _ before: PartitionMetadata, in engine: any Engine) throws -> Plan {
        let facts = raisingLimits(of: before)
        var plan = Plan(facts: facts, collector: try GarbageCollector(keys, facts, in: engine, limit: limit))
        let start = try GarbageCollectionCursor(from)
        let next = try plan.collector.run(from: start)?.encoded
        if start.scope == .records { plan.facts.recordSweep = next } else { plan.facts.sweep = next }
        if start.scope != .records, next == nil { plan.trim = try TimelineTrim(keys, facts, in: engine) }
        return plan
    }

    /// Reads the batch's ranges, and returns the engine keys of the latest versions that it would look up one by one.
    func readRanges(_ keys: PartitionKeys, _ before: PartitionMetadata, in engine: any Engine) throws -> [[UInt8]] {
        let facts = raisingLimits(of: before)
        var collector = try GarbageCollector(keys, facts, in: engine, limit: limit)
        collector.skippedLookups = []
        if try collector.run(from: GarbageCollectionCursor(from)) == nil, !isOfRecords {
            _ = try TimelineTrim(keys, facts, in: engine)
        }
        return collector.skippedLookups ?? []
    }

    private func raisingLimits(of before: PartitionMetadata) -> PartitionMetadata {
        var facts = before
        facts.safePoint = max(facts.safePoint, safePoint)
        facts.records = max(facts.records, records)
        return facts
    }
}
