import Raft

extension EntryApplier {
    /// Undoes the steps of an abandoned split or merge that the partition has applied, if any, and voids later ones.
    mutating func reopen(as target: PartitionDescriptor) throws(StateMachineError) -> Bool {
        guard let own = facts.descriptor, own.epoch < target.epoch else { return false }
        if let child = facts.handover?.child, child.epoch == target.epoch - 1, child.range.upper == target.range.upper {
            // The frozen rows are unchanged, but their intents have left the table.
            try writeEarlier()
            intents = try IntentTable(keys, from: engine)
            facts.handover = nil
        } else if own.range != target.range {
            return false
        }
        if facts.intake != nil {
            for rows in keys.rows(in: KeyRange(own.range.upper, KeySpace.everything.upper)) { batch.delete(rows) }
            facts.intake = nil
        }
        facts.isFenced = false
        facts.descriptor = target
        return true
    }
}
