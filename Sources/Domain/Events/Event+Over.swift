package import DomainCore

/// The one rule for when an event is over. Ticket sales, waitlists, recurring gifts, payouts of sales and the pages'
/// lists and labels follow it. However, a ticket type can set its own end of sale, and closing an event allows payouts
/// of its sales earlier. One-time gifts do not follow it: they are accepted until an organizer closes the event.
extension EventDetails {
    /// The length of an event that has a start and no end.
    package static let assumedLength = Duration.hours(24)

    /// The first instant at which the event is over, or nil if it has no dates.
    package var overAt: Instant? { ends ?? starts?.advanced(by: Self.assumedLength) }

    package func isOver(at now: Instant) -> Bool { overAt.map { $0 <= now } ?? false }

    /// Returns whether the event has begun and is not over.
    package func isRunning(at now: Instant) -> Bool { starts.map { $0 <= now } == true && !isOver(at: now) }
}
