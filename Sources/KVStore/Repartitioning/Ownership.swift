import Raft

/// The keys that a replica owns according to its applied state, for checks.
package struct Ownership: Hashable, Sendable {
    package let descriptor: PartitionDescriptor
    /// Whether it also has rows of other keys, because a split or merge is under way.
    package let keepsRows: Bool
}

extension Store {
    /// One for each local replica that has a range, ordered by partition.
    package var ownerships: [Ownership] {
        partitions.compactMap { partition in
            guard let facts = machine(of: partition)?.facts, let descriptor = facts.descriptor else { return nil }
            return Ownership(descriptor: descriptor, keepsRows: facts.isRepartitioning)
        }
    }

    /// Whether a replica has rows of keys outside a range, or cannot be read.
    package func hasRows(outside own: PartitionDescriptor) -> Bool {
        let keys = PartitionKeys(own.id)
        let others = keys.rows(in: KeyRange([], own.range.lower)) + keys.rows(in: KeyRange(own.range.upper, [0xFF]))
        return others.contains { (try? engine.iterator(over: $0, caching: .bypass).seekToFirst()) ?? true }
    }
}
