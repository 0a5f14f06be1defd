import Raft

/// Applies the steps of a merge.
///
///     right   fence ──▶ owns no keys, and changes again only if the merge is abandoned
///     left    absorb a page ──▶ … ──▶ absorb the last page: owns the keys of both
extension EntryApplier {
    /// A partition that is fenced has no locks, so no transaction needs it in order to end.
    mutating func fence(_ own: PartitionDescriptor) -> Bool {
        guard facts.descriptor == own, !facts.isRepartitioning, intents.isEmpty, own.epoch < .max else { return false }
        facts.isFenced = true
        facts.descriptor = PartitionDescriptor(id: own.id, range: own.range, epoch: own.epoch + 1)
        return true
    }

    mutating func absorb(
        _ page: MergePage,
        into own: PartitionDescriptor,
        making whole: PartitionDescriptor
    ) throws(StateMachineError) -> Bool {
        guard facts.descriptor == own, facts.handover == nil, !facts.isFenced, facts.intake ?? [] == page.from else {
            return false
        }
        try writeEarlier()
        for row in page.rows { batch.put(keys.prefix, row.key[...], row.value[...]) }
        facts.intake = page.next
        guard page.next == nil else { return true }
        journal?.reset(keys.partition)
        facts.descriptor = whole
        facts.safePoint = max(facts.safePoint, page.safePoint)
        facts.records = max(facts.records, page.records)
        facts.timeline = facts.timeline.merged(with: page.timeline, at: own.range.upper)
        // The partition may have owned these keys before, and has not seen what was written to them since.
        versions.removeAll()
        emptyRanges = EmptyRanges()
        forgetWrittenKeys()
        return true
    }
}
