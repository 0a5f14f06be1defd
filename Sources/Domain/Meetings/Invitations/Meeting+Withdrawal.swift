import DomainCore
import KVStore

extension Meeting {
    /// The `SEQUENCE` of the `CANCEL` for a removed attendee, which must be a new one (RFC 5546, section 2.1.4).
    ///
    /// It is not stored, so that a removal keeps the meeting's version.
    var withdrawalSequence: UInt64 { sequence + 1 }
}

extension Transaction {
    /// Raises a meeting's sequence above that of every `CANCEL` so far. The calendar of a removed attendee would
    /// otherwise ignore their next invitation.
    func supersedeWithdrawals(from old: Meeting) async throws {
        guard !old.wasCancelled, old.status != .archived else { return }
        var meeting = old
        meeting.sequence = old.withdrawalSequence + 1
        try await save(meeting, replacing: old)
    }
}
