import DomainAttachments
import DomainCalendar
import DomainCore
import KVStore

/// Carries the changes of single occurrences over to a new rule. An occurrence never loses its notes, files,
/// cancellation or own time unnoticed:
///
/// 1. An occurrence whose day is in the new rule keeps everything.
/// 2. It also keeps everything if the new n-th occurrence is the same date on another day.
/// 3. Otherwise, a cancellation or an own time makes the edit fail, unless the edit only removes that occurrence.
/// 4. The notes, location and link of the n-th occurrence go to the new n-th one, unless that has a change.
/// 5. Otherwise, an occurrence with notes remains as a cancelled one outside the rule. The edit fails instead if
///    that occurrence has begun, or if the meeting no longer repeats.
///
/// The *same date* is what people would call so: a new day that is less than a week away, or in the same month of a
/// monthly series. The edit fails instead of guessing, because a guess would put a wrong date into every attendee's
/// calendar. Notes alone do not make it fail, or an agenda would block a cancellation.
extension Meetings {
    /// - Parameters:
    ///   - source: `target` before an edit, or its earlier part.
    ///   - first: The occurrence of `source` that corresponds to the start of `target`.
    func carry(
        _ changes: [OccurrenceChange],
        of source: Meeting,
        from first: LocalDateTime,
        to target: inout Meeting,
        at now: Instant,
        in txn: Transaction
    ) async throws {
        let mapping = DateMapping(changes, of: source, from: first, to: target)
        target.changes = []
        var operations = 0
        var bytes = 0
        for old in changes {
            guard let new = try mapping.carried(old, at: now) else { continue }
            if new != OccurrenceChange(new.occurrence) { target.changes.append(new) }
            let from = MeetingKeys.notes(old.occurrence, of: source.id)
            let to = MeetingKeys.notes(new.occurrence, of: target.id)
            guard old.hasNotes, from != to, let notes = try await txn.record(OccurrenceNotes.self, at: from)?.record
            else { continue }
            txn.put(notes, at: to)
            txn.delete(from)
            operations = operations + 3
            bytes = bytes + notes.encoded.count
            if source.id != target.id {
                try await txn.transferAttachments(notes.attachments, to: AttachmentOwner(.meeting, target.id))
                operations += 2 * notes.attachments.count
            }
            guard operations <= TransactionLimits.operations / 2, bytes <= TransactionLimits.bytes / 2 else {
                throw DomainError.tooManyOccurrenceChanges
            }
        }
        target.changes.sort { $0.occurrence < $1.occurrence }
    }
}

/// Maps changed occurrences to those of a new rule. No occurrence is mapped to the day of another changed one.
private struct DateMapping {
    /// Bounds the search for the n-th occurrence.
    private static let maxPosition = 5_000

    private let before: MeetingTimetable
    private let source: Meeting
    private let first: LocalDateTime
    private let target: Meeting
    private let series: OccurrenceSeries
    /// The new occurrence at the same position, for each changed one that has such a free counterpart.
    private var counterparts: [LocalDateTime: LocalDateTime] = [:]

    init(_ changes: [OccurrenceChange], of source: Meeting, from first: LocalDateTime, to target: Meeting) {
        before = MeetingTimetable(source)
        self.source = source
        self.first = first
        self.target = target
        series = MeetingTimetable(target).series
        guard let last = changes.last?.occurrence, series.rule != nil else { return }
        let changed = Set(changes.map(\.occurrence.date))
        for (old, new) in zip(before.series.occurrences(from: first), series.occurrences()).prefix(Self.maxPosition) {
            if old.local > last { break }
            if changed.contains(old.local.date), !changed.contains(new.local.date) {
                counterparts[old.local] = new.local
            }
        }
    }

    /// Returns the change under the new rule, or nil if nothing of it remains.
    func carried(_ old: OccurrenceChange, at now: Instant) throws -> OccurrenceChange? {
        var new = old.moved(to: target.slot(onDateOf: old.occurrence))
        let wasInRule = before.series.contains(old.occurrence)
        if series.rule != nil, series.contains(new.occurrence) {
            if !wasInRule {
                new.isCancelled = false
                new.cancelReason = nil
            }
            return new
        }
        let counterpart = counterparts[old.occurrence]
        if let counterpart, isSameDate(counterpart, as: old.occurrence) { return old.moved(to: counterpart) }
        if wasInRule, let refusal = refusal(toDrop: old) { throw refusal }
        if let counterpart {
            var moved = OccurrenceChange(counterpart)
            moved.location = old.location
            moved.link = old.link
            moved.hasNotes = old.hasNotes
            return moved
        }
        guard old.hasNotes else { return nil }
        if let lost = before.occurrence(at: old.occurrence), !lost.isCancelled, lost.startsAt <= now {
            let detail = "The occurrence \(old.occurrence) has begun and has notes, so it must stay in the series."
            throw DomainError(.conflict, DomainError.meetingBegun.code, detail)
        }
        guard series.rule != nil else {
            let detail = "This would delete the agenda, minutes or files of \(old.occurrence.date). Remove them first."
            throw DomainError.meetingStep(detail)
        }
        new.isCancelled = true
        return new
    }

    /// Returns whether people would take a new occurrence for an old one: it is on a day on which the series did not
    /// meet, and is less than a week away or, in a monthly series, in the same month.
    private func isSameDate(_ new: LocalDateTime, as old: LocalDateTime) -> Bool {
        if before.series.contains(source.slot(onDateOf: new)) { return false }
        if abs(new.date.daysSince1970 - old.date.daysSince1970) < 7 { return true }
        let isMonthly = source.recurrence?.frequency == .monthly && target.recurrence?.frequency == .monthly
        return isMonthly && new.date.start(of: .month) == old.date.start(of: .month)
    }

    /// Returns the error for an occurrence whose cancellation or own time has no date to go to.
    private func refusal(toDrop old: OccurrenceChange) -> DomainError? {
        if isCutOff(old.occurrence) { return nil }
        let date = old.occurrence.date.inWords
        if old.isCancelled {
            guard addsDays else { return nil }
            return .meetingStep(
                "\(date) is cancelled, and no new date clearly takes its place. "
                    + "Restore that date, change the series, and then cancel the new date if necessary."
            )
        }
        guard old.start != nil || old.durationMinutes != nil else { return nil }
        return .meetingStep(
            "\(date) has its own time or length, and no new date clearly takes its place. "
                + "Give that date the usual time and length, change the series, and then move the new date if necessary."
        )
    }

    /// Returns whether the series keeps its days, and only ends before an occurrence.
    private func isCutOff(_ old: LocalDateTime) -> Bool {
        guard let rule = target.recurrence else { return old != first }
        return target.start.date == first.date
            && rule.pattern(from: first.date) == source.recurrence?.pattern(from: first.date)
    }

    /// Whether the new rule has a day that the old one lacks, whatever its end. Only on such a day could a cancelled
    /// date come back. A single meeting counts as such a day, because it cannot keep the cancellation of one date.
    private var addsDays: Bool {
        guard series.rule != nil, let days = source.details.endlessSeries else { return true }
        return series.occurrences().prefix(Self.maxPosition).contains {
            !days.contains(source.slot(onDateOf: $0.local))
        }
    }
}

extension OccurrenceChange {
    /// Returns this change for another occurrence. A start that equals that occurrence's is no longer an exception.
    fileprivate func moved(to slot: LocalDateTime) -> OccurrenceChange {
        var moved = self
        moved.occurrence = slot
        if start == slot { moved.start = nil }
        return moved
    }
}
