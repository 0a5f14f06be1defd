import Raft

/// One group's durable and pending state in the log.
///
/// It is a class so that each call looks it up only once and pending batches can reference it.
final class LogGroup {
    /// Nil until the first record is durable.
    private(set) var state: GroupState?
    /// Used to validate the next record.
    var pending: PendingGroup
    /// The number of the pending batch that holds the group's last record, and the group's index in that batch's
    /// changes.
    var pendingSlot: (batch: UInt64, change: Int) = (0, 0)
    /// The sequence number of the last batch with records of this group, and the lowest index it wrote (zero if none).
    private var lastWrite: (sequence: UInt64, from: LogIndex)

    /// Creates a group with no records.
    init(_ id: PartitionID) {
        pending = PendingGroup(nil, id: id)
        lastWrite = (0, .zero)
    }

    /// Creates a recovered group whose entries from `index` on were written by batch `sequence`.
    init(_ found: GroupState, replacedFrom index: LogIndex, in sequence: UInt64) {
        state = found
        pending = PendingGroup(found, id: found.summary.group)
        lastWrite = (sequence, index)
    }

    var id: PartitionID { pending.id }

    /// Returns the term of the entry or base at `index`, including pending records.
    func term(at index: LogIndex) -> Term? { pending.term(at: index, durable: state) }

    /// Applies a record stored at `address`.
    func apply(_ record: StoredRecord, at address: RecordAddress, _ live: inout Liveness) {
        if state == nil { state = GroupState(group: id) }
        state?.apply(record, at: address, &live)
    }

    /// Records that batch `sequence` writes entries from `index` on.
    func recordWrite(_ sequence: UInt64, from index: LogIndex) { lastWrite = (sequence, index) }

    /// Returns the group's attestation for `sequence`, the latest batch, or nil if the group has no durable state.
    func attestation(of sequence: UInt64) -> Attestation? {
        guard let summary = state?.summary else { return nil }
        return Attestation(summary: summary, from: lastWrite.sequence == sequence ? lastWrite.from : .zero)
    }
}
