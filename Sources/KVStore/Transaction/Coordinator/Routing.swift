import Raft

/// A possibly stale map from keys to partitions.
protocol PartitionRouting {
    /// Returns the descriptor of the partition that contains `key`, if known.
    func descriptor(of key: [UInt8]) -> PartitionDescriptor?

    /// Returns the partitions that overlap a range, in key order, each with its part; nil if any part is unknown.
    func descriptors(of range: KeyRange) -> [(descriptor: PartitionDescriptor, part: KeyRange)]?
}

extension PartitionRouting {
    /// Splits a draft into per-partition shares, ordered by partition id. The partitions of locked keys are included.
    /// Returns nil if the partition of any key is unknown.
    func shares(of draft: TransactionDraft, _ attempt: TransactionAttempt) -> [Coordinator.Part]? {
        if let whole = onlyShare(of: draft, attempt) { return [whole] }
        // Intents cannot carry the versions of a restore or of a shared draft.
        guard draft.origin == nil, !draft.isShared else { return nil }
        var shares: [PartitionID: Share] = [:]
        func share(_ descriptor: PartitionDescriptor, _ key: [UInt8], _ body: (inout TransactionDraft) -> Void) {
            body(&shares[descriptor.id, default: Share(descriptor.epoch, anchor: key, of: draft)].draft)
        }
        for key in draft.reads {
            guard let found = descriptor(of: key) else { return nil }
            share(found, key) { $0.reads.append(key) }
        }
        for range in draft.ranges {
            guard let found = descriptors(of: range) else { return nil }
            for (descriptor, part) in found { share(descriptor, part.lower) { $0.ranges.append(part) } }
        }
        for check in draft.checks {
            guard let found = descriptor(of: check.key) else { return nil }
            share(found, check.key) { $0.checks.append(check) }
        }
        for change in draft.changes {
            guard let found = descriptor(of: change.key) else { return nil }
            share(found, change.key) { $0.changes.append(change) }
        }
        for key in attempt.locked {
            guard let found = descriptor(of: key) else { return nil }
            share(found, key) { _ in }
        }
        return shares.keys.sorted().compactMap { id in
            shares[id].map { share in
                Coordinator.Part(partition: id, epoch: share.epoch, anchor: share.trace, draft: share.draft)
            }
        }
    }

    /// The fast path for the common single-partition draft. Returns nil if the general path is needed.
    private func onlyShare(of draft: TransactionDraft, _ attempt: TransactionAttempt) -> Coordinator.Part? {
        guard !draft.isEmpty, attempt.locked.isEmpty, draft.ranges.isEmpty else { return nil }
        let ends = draft.ends
        let primary = ends.map { draft.changes[$0.least].key } ?? draft.primary
        guard let found = descriptor(of: primary) else { return nil }
        if let ends, KeyOrder.compare(draft.changes[ends.greatest].key, found.range.upper) >= 0 { return nil }
        for index in draft.reads.indices where !found.range.contains(draft.reads[index]) { return nil }
        for index in draft.checks.indices where !found.range.contains(draft.checks[index].key) { return nil }
        return Coordinator.Part(partition: found.id, epoch: found.epoch, anchor: primary, draft: draft)
    }
}

private struct Share {
    let epoch: UInt64
    let anchor: [UInt8]
    var draft: TransactionDraft

    init(_ epoch: UInt64, anchor: [UInt8], of whole: TransactionDraft) {
        self.epoch = epoch
        self.anchor = anchor
        draft = TransactionDraft(start: whole.start)
        draft.mayUseReserve = whole.mayUseReserve
        draft.isExpiry = whole.isExpiry
    }

    /// The key under which the partition records the step's outcome, and where a late step looks for its tombstone.
    var trace: [UInt8] {
        if draft.isEmpty { return anchor }
        return draft.changes.isEmpty ? Footprint(draft).anchor : draft.primary
    }
}

extension RoutingTable: PartitionRouting {}
