import Raft

/// Resolves and settles several transactions in one entry.
extension EntryApplier {
    /// Applies a batch, unless one of its resolutions needs an entry and an outcome of its own.
    mutating func apply(_ cleanup: CleanupBatch) throws(StateMachineError) -> CommandOutcome {
        if let failed = cleanup.resolutions.firstIndex(where: { !$0.isBatchable(facts, intents) }) {
            return .conditionFailed(operation: failed)
        }
        let settled = try settledRecords(cleanup.settlements)
        var replaced: [[LatestVersion?]] = []
        for resolution in cleanup.resolutions { replaced.append(try findReplaced(by: resolution.id)) }

        try copyCutValues()
        var counters: WrittenCounters = [:]
        for (resolution, replaced) in zip(cleanup.resolutions, replaced) {
            let fate = TransactionFate.committed(resolution.timestamp)
            try leaveTraces(of: intents.parts(of: resolution.id), resolution.id, fate)
            try release(resolution.id, fate, over: replaced, counters: &counters)
        }
        try put(settled)
        return .transaction(.done)
    }

    typealias SettledRecord = (settlement: CleanupBatch.Settlement, record: TransactionRecord)

    /// Returns the records that the settlements change, in their new state. A record that has gone to another
    /// partition is left to that partition's garbage collection.
    mutating func settledRecords(_ settlements: [CleanupBatch.Settlement]) throws(StateMachineError) -> [SettledRecord]
    {
        var settled: [SettledRecord] = []
        for settlement in settlements where facts.owns(settlement.primary) {
            guard var record = try record(of: settlement.id, at: settlement.primary[...]),
                case .committed(let timestamp, false, let participants) = record.state
            else { continue }
            record.state = .committed(timestamp, isSettled: true, participants: participants)
            settled.append((settlement, record))
        }
        return settled
    }

    mutating func put(_ settled: [SettledRecord]) throws(StateMachineError) {
        for (settlement, record) in settled { try put(record, of: settlement.id, at: settlement.primary[...]) }
    }
}

extension CleanupBatch.Resolution {
    /// Whether the resolution is certain to succeed, does not involve the transaction's record, and is small.
    func isBatchable(_ facts: PartitionMetadata, _ intents: IntentTable) -> Bool {
        guard facts.owns(anchor) else { return false }
        return intents.parts(of: id).allSatisfy { part in
            part.isPacked && part.step.floor < timestamp && !facts.owns(part.step.holder.primary)
        }
    }
}
