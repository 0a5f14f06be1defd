import DomainAccounts
import DomainCalendar
import DomainCore
import DomainQueries
import KVStore

extension FeatureLevel {
    /// The level from which a scheduled report lists ``LateEntries``. A node below it would run the report without them.
    static let lateEntries: FeatureLevel = 9
}

/// A schedule remembers which periods its reports have covered, and up to which time of recording.
extension ReportSchedule {
    /// How long before a report's creation its cutoff is. An entry has the time at which its transaction began, so one
    /// with a later time might commit only after the report has taken its snapshot.
    private static let cutoffLead = Duration.minutes(1)

    /// Returns the late entries of the report for the next slot, or nil if its period has no start.
    func lateEntries(for report: Report, isLast: Bool) -> LateEntries? {
        guard let from = report.from else { return nil }
        let none = LateEntries(from: from, to: from, recordedSince: Instant(milliseconds: 0))
        var entries = nextLateEntries ?? lateEntriesOfLastSlot ?? none
        if !isLast {
            entries.recordedBefore = max(entries.recordedSince, report.createdAt.advanced(by: .zero - Self.cutoffLead))
        }
        return entries
    }

    /// Stands in for ``nextLateEntries`` if the last report had no cutoff. Such a report is from before
    /// ``FeatureLevel/lateEntries``, when a year was a calendar year.
    private var lateEntriesOfLastSlot: LateEntries? {
        let zone = NamedTimeZone(storedOrUTC: timeZone)
        guard let lastSlot, case (let from?, let to?) = period.bounds(at: lastSlot, in: zone, yearStart: .january)
        else { return nil }
        return LateEntries(from: from, to: to, recordedSince: zone.instant(of: lastSlot))
    }

    /// Records that a slot's report has been queued.
    mutating func advance(past report: Report) {
        lastSlot = report.slot
        nextLateEntries = nil
        guard let listed = report.lateEntries, let from = report.from, let to = report.to else { return }
        nextLateEntries = LateEntries(
            from: min(listed.from, from),
            to: max(listed.to, to),
            recordedSince: listed.recordedBefore ?? report.createdAt
        )
    }

    /// Leaves the late entries of a failed report to the next one, unless that has been queued already.
    mutating func takeBackLateEntries(of failed: Report) {
        guard let listed = failed.lateEntries, failed.slot == lastSlot else { return }
        nextLateEntries?.recordedSince = listed.recordedSince
    }
}
