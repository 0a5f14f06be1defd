import DomainCore
import DomainEvents

/// The dates that a ticket type or a promo code had before its event was moved.
///
/// ``EventShift`` cannot be reversed: it adjusts dates that would fall in the past, and does not move dates that have
/// passed. A change of the event's dates within a day of the last change therefore counts as a correction. A correction
/// starts again from the original dates, and has the same result as if it had been the first change.
struct DateMove: Record, Hashable {
    /// The dates of a ticket type or a promo code.
    struct Dates: Hashable {
        var starts: Instant?
        var ends: Instant?
        var refundableUntil: Instant?
    }

    private static let correctionPeriod = Duration.hours(24)

    private let original: Dates
    private let eventStarts: Instant?
    private let eventEnds: Instant?
    private let timeZone: String?
    private let firstChanged: Instant
    private var lastChanged: Instant
    var unknownFields = UnknownFields()

    init(of dates: Dates, from event: EventDetails, at now: Instant) {
        original = dates
        eventStarts = event.starts
        eventEnds = event.ends
        timeZone = event.timeZone
        firstChanged = now
        lastChanged = now
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        original = Dates(
            starts: try reader.instant(ifPresent: 1),
            ends: try reader.instant(ifPresent: 2),
            refundableUntil: try reader.instant(ifPresent: 3)
        )
        eventStarts = try reader.instant(ifPresent: 4)
        eventEnds = try reader.instant(ifPresent: 5)
        timeZone = try reader.text(ifPresent: 6)
        firstChanged = try reader.instant(7)
        lastChanged = try reader.instant(8)
    }

    func write(to writer: inout RecordWriter) {
        writer.instant(1, original.starts)
        writer.instant(2, original.ends)
        writer.instant(3, original.refundableUntil)
        writer.instant(4, eventStarts)
        writer.instant(5, eventEnds)
        writer.text(6, timeZone)
        writer.instant(7, firstChanged)
        writer.instant(8, lastChanged)
    }

    /// Returns this move, prepared for a correction at `now`. Returns nil if the move is too old, or if `current` is no
    /// longer its result: an organizer may have edited the dates since.
    func resumed(with current: Dates, of event: EventDetails, at now: Instant) -> DateMove? {
        guard now < lastChanged.advanced(by: Self.correctionPeriod), dates(for: event) == current else { return nil }
        var move = self
        move.lastChanged = now
        return move
    }

    /// Returns the dates that the ticket type or promo code gets for the new dates of `event`.
    func dates(for event: EventDetails) -> Dates {
        var before = event
        before.starts = eventStarts
        before.ends = eventEnds
        before.timeZone = timeZone
        guard event.starts != eventStarts || event.ends != eventEnds, let shift = EventShift(from: before, to: event)
        else { return original }
        let ends = original.ends.map { shift.deadline($0, at: firstChanged) }
        return Dates(
            starts: original.starts.map { min(shift.opening($0, at: firstChanged), ends ?? .latest) },
            ends: ends,
            refundableUntil: original.refundableUntil.map { shift.deadline($0, at: firstChanged) }
        )
    }
}
