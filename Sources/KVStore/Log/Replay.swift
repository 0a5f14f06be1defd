import Raft

/// The state of all groups during recovery, built batch by batch.
struct Replay {
    private(set) var groups: [PartitionID: GroupState] = [:]
    private(set) var live = Liveness()
    /// Whether a batch with unknown effects was lost and no later roster has restored the state.
    private(set) var hasUnknownLoss = false
    /// The sequence number of the last batch known to have been durable.
    private(set) var lastSequence: UInt64 = 0
    private(set) var damage: [LogDamage] = []
    /// The last lost batch that has no attestation. A roster immediately after it can still provide one.
    private var unattested: (sequence: UInt64, position: RecordPosition)?
    private var lastBatch = LastBatch.other

    /// The batch that was replayed last.
    private enum LastBatch {
        case records([(StoredRecord, RecordAddress)])
        case attestations([Attestation])
        /// A roster, which overwrites nothing, or a lost batch with unknown effects.
        case other
    }

    /// Applies a batch. Has no effect if any part of it cannot be decoded.
    mutating func apply(_ batch: ScannedBatch, in segment: UInt64) throws(FormatError) {
        switch batch.header.kind {
        case .roster:
            take(roster: try batch.attestations(), sequence: batch.header.sequence)
        case .commit:
            let records = try batch.records(in: segment)
            doubtEntries()
            for (record, address) in records {
                groups[record.group, default: GroupState(group: record.group)].apply(record, at: address, &live)
            }
            lastBatch = .records(records)
        }
        sawDurable(batch.header.sequence)
    }

    /// Adopts a roster, which holds every group's state at the start of the segment and the first index that the
    /// previous batch overwrote. That index is used only if the previous batch was lost and so could not be replayed.
    mutating func take(roster: [Attestation], sequence: UInt64) {
        let followsLoss = unattested.map { $0.sequence + 1 == sequence } ?? false
        if followsLoss { unattested = nil } else { doubtEntries() }
        for attestation in roster {
            let group = attestation.summary.group
            if followsLoss {
                groups[group, default: GroupState(group: group)].apply(attestation, &live)
            } else {
                groups[group, default: GroupState(group: group)].take(attestation.summary, &live)
            }
        }
        hasUnknownLoss = false
        lastBatch = .other
    }

    /// Applies the attested effects of a lost batch.
    mutating func apply(lost attestations: [Attestation], sequence: UInt64, segment: UInt64, offset: Int) {
        doubtEntries()
        lastBatch = .attestations(attestations)
        for attestation in attestations {
            let group = attestation.summary.group
            groups[group, default: GroupState(group: group)].apply(attestation, &live)
        }
        sawDurable(sequence)
        report(.batch, segment: segment, offset: offset, groups: attestations.map(\.summary.group).sorted())
    }

    /// Records and reports the loss of a batch with unknown effects.
    mutating func lostUnidentified(sequence: UInt64, segment: UInt64, offset: Int) {
        loseUnattested(sequence: sequence, segment: segment, offset: offset)
        report(.unidentifiedBatch, segment: segment, offset: offset)
    }

    /// Skips a lost batch whose effects are so far unknown. The caller reports the damage.
    mutating func loseUnattested(sequence: UInt64, segment: UInt64, offset: Int) {
        doubtEntries()
        let position = RecordPosition(segment: segment, offset: offset / SectorFormat.bytes * SectorFormat.payloadBytes)
        unattested = (sequence, position)
        hasUnknownLoss = true
        lastBatch = .other
        sawDurable(sequence)
    }

    /// Called when data follows a lost batch without attesting it: any entry that was uncommitted before that batch may
    /// have been overwritten. If nothing follows, the entries and hard state are mutually consistent and are kept.
    private mutating func doubtEntries() {
        guard let lost = unattested else { return }
        unattested = nil
        for group in groups.keys.sorted() { groups[group]?.doubtEntries(since: lost.position) }
    }

    /// The first index that the last batch wrote, for each group it wrote entries for.
    var lastChanges: [PartitionID: LogIndex] {
        var changes: [PartitionID: LogIndex] = [:]
        switch lastBatch {
        case .records(let records):
            for (record, _) in records {
                guard case .entries(let header, _) = record else { continue }
                changes[header.group] = min(changes[header.group] ?? header.first, header.first)
            }
        case .attestations(let attestations):
            for attestation in attestations where attestation.from > .zero {
                changes[attestation.summary.group] = attestation.from
            }
        case .other:
            break
        }
        return changes
    }

    /// Records damage. Consecutive lost batches have the same known offset and are reported once.
    mutating func report(_ kind: LogDamage.Kind, segment: UInt64, offset: Int, groups: [PartitionID] = []) {
        let found = LogDamage(kind: kind, segment: segment, offset: offset, groups: groups)
        if damage.last != found { damage.append(found) }
    }

    mutating func sawDurable(_ sequence: UInt64) { lastSequence = max(lastSequence, sequence) }

    /// Finishes the replay: discards entries outside each group's unbroken chain and sets its floor.
    mutating func settle() {
        for group in groups.keys.sorted() { groups[group]?.settleAfterRecovery(hasUnknownLoss: hasUnknownLoss, &live) }
    }
}
