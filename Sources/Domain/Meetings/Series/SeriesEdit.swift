import DomainCalendar
import DomainCore
import KVStore

/// An edit of one part of a split series, as it applies to the later parts that are still to come. They take only the
/// members that changed, and never the minutes, files or capacity.
struct SeriesEdit {
    let old: MeetingDetails
    let new: MeetingDetails

    /// Makes the new details canonical. An unchanged end may still move, so it is not yet checked against the start.
    fileprivate func validated() throws -> SeriesEdit {
        guard let end = old.recurrence?.end, end == new.recurrence?.end else {
            return SeriesEdit(old: old, new: try new.validated())
        }
        var details = new
        details.recurrence?.end = .never
        details = try details.validated()
        details.recurrence?.end = end
        return SeriesEdit(old: old, new: details)
    }

    /// Returns the new details of the edited part, followed by those of the later parts.
    ///
    /// - Throws: `invalid` if the edit moves the boundary between two parts, or makes them overlap.
    // Inlined into an async function, several typed error paths crash the optimizer of Swift 6.3.1.
    @inline(never)
    func applied(to later: [MeetingDetails]) throws -> [MeetingDetails] {
        if let next = later.first, new.timeZone == old.timeZone, new.recurrence?.end != old.recurrence?.end {
            let rule = "must keep its end, because the series continues on \(next.start.date). "
            throw DomainError.invalid(
                "/recurrence",
                "continued",
                rule + "Change the end from that date, or cancel dates"
            )
        }
        var parts = [new] + later.map(withChangedMembers)
        // This compares the start, the time zone and the rule without its end.
        if new.hasSameSlots(as: old) { return parts }
        if new.recurrence?.pattern(from: new.start.date) != old.recurrence?.pattern(from: old.start.date) {
            moveDays(of: &parts, from: [old] + later)
        }
        for (part, next) in zip(parts, parts.dropFirst()) {
            guard let last = part.series?.last, last.local.date < next.start.date else {
                let rule = "must leave these dates before \(next.start.date), from which the series was changed earlier"
                throw DomainError.invalid("/start", "continued", rule)
            }
        }
        return parts
    }

    /// - Throws: `invalid` unless the new start is after the days that precede the old one.
    fileprivate func requireStart(after parts: [Meeting]) throws {
        let preceding = parts.map(MeetingTimetable.init).compactMap {
            $0.series.last(before: $0.zone.startOfDay(old.start.date))?.local.date
        }
        guard let last = preceding.max(), new.start.date <= last else { return }
        throw DomainError.invalid("/start", "overlap", "must be after the previous date, \(last)")
    }

    private func withChangedMembers(_ details: MeetingDetails) -> MeetingDetails {
        var part = details
        func copy(_ member: WritableKeyPath<MeetingDetails, some Equatable>) {
            if new[keyPath: member] != old[keyPath: member] { part[keyPath: member] = new[keyPath: member] }
        }
        copy(\.name)
        copy(\.timeZone)
        copy(\.durationMinutes)
        copy(\.location)
        copy(\.link)
        copy(\.agenda)
        copy(\.reminderMinutes)
        if new.start.minuteOfDay != old.start.minuteOfDay {
            part.start = LocalDateTime(part.start.date, minute: new.start.minuteOfDay)
        }
        return part
    }

    /// Gives all parts the new rule, and moves the boundaries between them along with their dates.
    private func moveDays(of parts: inout [MeetingDetails], from before: [MeetingDetails]) {
        guard var rule = new.recurrence else { return }
        for index in parts.indices.reversed() {
            guard let end = parts[index].recurrence?.end else { continue }
            rule.end = end
            if index + 1 < parts.count {
                let next = parts[index + 1].start.date
                let boundary = min(next, movedEnd(of: before[index])?.following ?? next)
                rule.end = .untilLocal(LocalDateTime(boundary).adding(minutes: -1))
            } else if case .until(let until) = end, end == before[index].recurrence?.end, keepsRhythm,
                let moved = movedEnd(of: before[index])
            {
                // The series neither loses its last date, nor regains the first one that was cancelled. Cancelling from
                // a date on sets such an end, unless the rule ends with a count.
                let zone = NamedTimeZone(storedOrUTC: parts[index].timeZone)
                let earliest = zone.instant(of: LocalDateTime(moved.last, minute: parts[index].start.minuteOfDay))
                rule.end = .until(
                    max(earliest, min(until, zone.startOfDay(moved.following).advanced(by: .seconds(-1))))
                )
            }
            parts[index].recurrence = rule
            parts[index].start = LocalDateTime(
                movedDay(of: before[index].start),
                minute: parts[index].start.minuteOfDay
            )
        }
    }

    /// Whether the dates only move within their week or month. A start that is postponed further does not move the end.
    private var keepsRhythm: Bool {
        guard let rule = new.recurrence, rule.frequency == old.recurrence?.frequency,
            rule.interval == old.recurrence?.interval
        else { return false }
        return abs(new.start.date.daysSince1970 - old.start.date.daysSince1970) < (rule.frequency == .weekly ? 7 : 31)
    }

    /// Returns the new days of a part's last occurrence, and of the one that would follow it.
    private func movedEnd(of part: MeetingDetails) -> (last: CalendarDate, following: CalendarDate)? {
        guard let last = part.series?.last, let following = part.endlessSeries?.first(after: last.instant) else {
            return nil
        }
        return (movedDay(of: last.local), movedDay(of: following.local))
    }

    /// Shifts a time as far as the start was shifted, and returns the nearest day of the new rule.
    private func movedDay(of local: LocalDateTime) -> CalendarDate {
        let shifted = shifted(local)
        guard let series = new.endlessSeries else { return shifted.date }
        let earlier = series.last(before: series.zone.instant(of: shifted))
        let later = series.occurrences(from: shifted).first { _ in true }
        func distance(_ time: LocalDateTime) -> Int { abs(time.minutesSince1970 - shifted.minutesSince1970) }
        return ([later, earlier].compactMap { $0?.local }.min { distance($0) < distance($1) } ?? shifted).date
    }

    /// A series with one date a month is shifted by whole months. A later part may meet in another week of the month,
    /// and a shift by days could then be nearer to the date of the next month.
    private func shifted(_ local: LocalDateTime) -> LocalDateTime {
        guard [old, new].allSatisfy({ $0.recurrence?.pattern(from: $0.start.date).monthlyDay != nil }) else {
            return local.adding(minutes: new.start.minutesSince1970 - old.start.minutesSince1970)
        }
        let months = 12 * (local.date.year - old.start.date.year) + local.date.month - old.start.date.month
        return LocalDateTime(new.start.date.adding(months, .month), minute: new.start.minuteOfDay)
    }
}

extension MeetingDetails {
    fileprivate var series: OccurrenceSeries? {
        try? OccurrenceSeries(start: start, zone: NamedTimeZone(storedOrUTC: timeZone), rule: recurrence)
    }

    var endlessSeries: OccurrenceSeries? {
        var endless = self
        endless.recurrence?.end = .never
        return endless.series
    }
}

extension Meetings {
    /// Applies an edit of `meeting` to its later parts, and returns the details that `meeting` must then get.
    func apply(
        _ edit: SeriesEdit,
        after meeting: Meeting,
        by user: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws -> MeetingDetails {
        if edit.new.start.date < edit.old.start.date {
            try edit.requireStart(after: await txn.parts(of: meeting).filter { !$0.wasCancelled })
        }
        let later = try await txn.parts(after: meeting).filter { $0.isComing(at: now) }
        let canonical = try edit.validated()
        let edited = try canonical.applied(to: later.map(\.details))
        for (old, details) in zip(later, edited.dropFirst()) where details != old.details {
            var part = old
            let change = try await apply(details, to: &part, by: user, at: now, in: txn)
            try await save(&part, replacing: old, at: now, in: txn)
            guard let change else { continue }
            let number = try await services.ids.mint(1)[0]
            try announce(MeetingFact(change, of: part, number: number, by: user), in: txn)
        }
        return edited[0]
    }
}
