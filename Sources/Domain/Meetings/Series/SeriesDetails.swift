package import DomainCalendar
import DomainCore
import KVStore

/// The details that occurrences take from their series, unless they have their own.
///
/// An edit of a series first stores the old details in ``Meeting/heldDetails``, where the occurrences that have ended
/// keep finding them. It thus writes one entry, however many occurrences were held.
struct SeriesDetails: Record, Hashable {
    /// The details apply to occurrences that start before this time. Nil for the current details.
    var until: LocalDateTime?
    let durationMinutes: Int
    var location: String?
    var link: String?
    let timeSequence: UInt64
    /// An earlier agenda is a separate record, like the notes of an occurrence.
    var hasAgenda: Bool
    var unknownFields = UnknownFields()

    init(_ meeting: Meeting) {
        durationMinutes = meeting.durationMinutes
        location = meeting.location
        link = meeting.link
        timeSequence = meeting.timeSequence
        hasAgenda = meeting.agenda != nil
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        until = try reader.localTime(ifPresent: 1)
        durationMinutes = Int(clamping: try reader.number(2))
        location = try reader.text(ifPresent: 3)
        link = try reader.text(ifPresent: 4)
        timeSequence = try reader.number(5)
        hasAgenda = try reader.flag(ifPresent: 6) ?? false
    }

    func write(to writer: inout RecordWriter) {
        writer.localTime(1, until)
        writer.number(2, UInt64(durationMinutes))
        writer.text(3, location)
        writer.text(4, link)
        writer.number(5, timeSequence)
        writer.flag(6, hasAgenda ? true : nil)
    }

    func applies(toStart start: LocalDateTime) -> Bool { until.map { start < $0 } ?? true }

    /// Returns the key of an earlier agenda, if there is one.
    func agendaKey(in id: MeetingID) -> DomainKey? {
        hasAgenda ? until.map { MeetingKeys.heldAgenda(until: $0, of: id) } : nil
    }
}

extension Meeting {
    func seriesDetails(forStart start: LocalDateTime) -> SeriesDetails {
        heldDetails.first { $0.applies(toStart: start) } ?? SeriesDetails(self)
    }

    /// Returns the ``sequence`` that gave an occurrence its current time, or the whole meeting if `occurrence` is nil.
    package func timeSequence(for occurrence: LocalDateTime?) -> UInt64 {
        guard let local = occurrence.map(slot(onDateOf:)) else { return timeSequence }
        let change = changes.first { $0.occurrence == local }
        return max(change?.timeSequence ?? 0, seriesDetails(forStart: change?.start ?? local).timeSequence)
    }

    /// Makes the occurrences that have ended keep the details that the series had before an edit.
    mutating func keepHeldDetails(of before: Meeting, at now: Instant, in txn: Transaction) {
        var details = SeriesDetails(before)
        guard recurrence != nil, details != SeriesDetails(self) || agenda != before.agenda else { return }
        let timetable = MeetingTimetable(before)
        guard let latest = timetable.held(by: now, limit: 1).first, seriesDetails(forStart: latest.start).until == nil
        else { return }
        let underWay = timetable.first(from: now, to: now)
        details.until = max(underWay?.start ?? timetable.zone.localTime(at: now), latest.start.adding(minutes: 1))
        heldDetails.append(details)
        guard let key = details.agendaKey(in: id) else { return }
        var notes = OccurrenceNotes()
        notes.agenda = before.agenda
        txn.put(notes, at: key)
    }

    /// Deletes the earlier details after a corrected start, because none of the series' occurrences was really held.
    mutating func discardHeldDetails(in txn: Transaction) {
        for key in heldAgendaKeys { txn.delete(key) }
        heldDetails = []
    }

    var heldAgendaKeys: [DomainKey] { heldDetails.compactMap { $0.agendaKey(in: id) } }
}

extension RecordView {
    /// Returns the agenda of an occurrence that has none of its own.
    func seriesAgenda(forStart start: LocalDateTime, in meeting: Meeting) async throws(TransactionError) -> String? {
        let details = meeting.seriesDetails(forStart: start)
        if details.until == nil { return meeting.agenda }
        guard let key = details.agendaKey(in: meeting.id) else { return nil }
        return try await record(OccurrenceNotes.self, at: key)?.record.agenda
    }
}
