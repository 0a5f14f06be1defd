package import DomainCore

/// A manager's offer of a request to one associate, possibly days ahead.
///
///     offered ── accept ──▶ accepted ── due, and the associate is free ──▶ order
///        │                     │
///        └─────────────────────┴── declined, expired, withdrawn, revoked ──▶ the automatic search
///
/// Unlike a ``DispatchOffer``, it needs neither a shift nor a position, and leaves the associate free for other work,
/// except that an accepted one prevents automatic offers that overlap its ``WorkPeriod``. While it exists, its request
/// makes no automatic offers.
///
/// An accepted assignment is *withdrawn* if the associate backs out, may no longer serve the request, or stays busy for
/// too long. It is *revoked* if a manager takes it back or the request ends.
///
/// The order is created only when the work is due, because an associate has one order at a time, and its deadlines
/// count from its creation. The associate must accept, because any user can found an organization, and an associate may
/// work for several. Overlapping assignments are pointed out, but not refused. A due assignment waits for a busy
/// associate and precedes automatic offers, because bookings often follow each other. If it fails, the automatic search
/// gets its full length. A reopened request has no cancellation fee, because its requester was told that nobody would
/// come.
///
/// The ``Associate`` record lists that person's assignments, so their feed and their removal need no index.
package struct RequestAssignment: Record, Hashable {
    package let associate: UserID
    package let answerBy: Instant
    package internal(set) var acceptedAt: Instant?
    /// The due time of the request's timer.
    var dueAt: Instant
    package var unknownFields = UnknownFields()

    /// The time to answer ends early enough for the automatic search, if the start allows that.
    init(of request: DispatchRequest, to associate: UserID, at now: Instant) {
        self.associate = associate
        let latest = min(request.searchFrom, now.advanced(by: MatchingLimits.answerTime.upperBound))
        answerBy = max(latest, now.advanced(by: MatchingLimits.answerTime.lowerBound))
        dueAt = answerBy
    }

    package var isAccepted: Bool { acceptedAt != nil }

    package init(from reader: inout RecordReader) throws(RecordError) {
        associate = try reader.id(1)
        answerBy = try reader.instant(2)
        acceptedAt = try reader.instant(ifPresent: 3)
        dueAt = try reader.instant(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, associate)
        writer.instant(2, answerBy)
        writer.instant(3, acceptedAt)
        writer.instant(4, dueAt)
    }
}

extension DispatchRequest {
    /// The time for which the help was requested.
    package var neededAt: Instant { details.startsAt ?? createdAt }

    /// Returns whether a manager can offer the request to an associate.
    package func isAssignable(at now: Instant) -> Bool {
        guard details.place != nil else { return false }
        return isOpen || status == .noAssociate && now < searchUntil.advanced(by: MatchingLimits.reopeningTime)
    }
}
