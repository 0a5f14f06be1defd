package import DomainCalendar
package import DomainCore

extension DomainError {
    static let meetingArchived = DomainError(.conflict, "archived", "The meeting is archived and cannot be changed.")

    static let meetingFull = DomainError(.conflict, "full", "No place is left.")

    static let meetingChanged = DomainError(
        .conflict,
        "meeting-changed",
        "The meeting has a new time. Look at it, and answer again."
    )

    static let meetingBegun = DomainError(
        .conflict,
        "already-begun",
        "The meeting has begun. To give a series another time or rhythm, change a coming date and the following."
    )

    static let unknownOccurrence = DomainError.invalid(
        "/occurrence",
        "unknown-occurrence",
        "must be the local time that the meeting's rule gives to one of its occurrences"
    )

    package static func unsupportedRecurrence(_ error: RecurrenceError) -> DomainError {
        let code = "unsupported-recurrence"
        return DomainError(.invalid, code, error.reason, faults: [Fault("/recurrence", code, error.reason)])
    }

    /// Returns `illegal-transition` for a step that the time forbids, whatever the status.
    static func meetingStep(_ detail: String) -> DomainError { DomainError(.conflict, "illegal-transition", detail) }
}

extension Meeting {
    func requireNotArchived() throws(DomainError) { if status == .archived { throw .meetingArchived } }

    func requireChangesWithinLimits() throws(DomainError) {
        let bytes = (changes.map(\.encoded.count) + heldDetails.map(\.encoded.count)).reduce(0, +)
        guard changes.count <= MeetingLimits.exceptions, bytes <= MeetingLimits.changesBytes else {
            throw .tooManyOccurrenceChanges
        }
    }

    func requireScheduled() throws(DomainError) {
        try requireNotArchived()
        guard status != .scheduled else { return }
        throw .illegalTransition(from: status.name, possible: Self.lifeCycle.possible(from: status).map(\.name))
    }
}

/// A user has invited as many guests as they may in a day. The request had no effect.
package struct GuestLimitReached: Error, Hashable {
    package let wait: Duration
}
