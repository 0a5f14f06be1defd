import DomainCalendar
import DomainCore

/// Gives the movements of offline payments the time of recording by which a schedule selects its ``LateEntries``.
///
/// A correction of a date can take a movement from a period that awaits its report into one that has had it. The
/// movement then counts as recorded at that correction. If a report has listed it, it keeps its time, and is not late.
struct RecordingTimes: Sendable {
    private let late: LateEntries?
    private let periodEnd: Instant?
    private let zone: NamedTimeZone

    init(for scope: QueryScope, _ zone: NamedTimeZone) {
        late = scope.lateEntries
        periodEnd = scope.to
        self.zone = zone
    }

    /// - Parameter hasReversals: Whether the table has the rows with which the books reverse a closed month's movement.
    ///   The corrected movement offsets such a row, so it is new even if its former date was listed.
    func time(_ recordedAt: Instant?, after formerDates: [FormerDate], hasReversals: Bool = false) -> Instant? {
        guard let late, let recordedAt else { return recordedAt }
        // The previous report went by the date at its cutoff, and this one goes by the date at its own.
        let reports = [(cutoff: late.recordedSince, end: late.to), (cutoff: late.recordedBefore, end: periodEnd)]
        for case (let cutoff?, let end?) in reports where recordedAt < cutoff {
            guard let former = formerDates.first(where: { $0.until >= cutoff }) else { break }
            let day = zone.startOfDay(former.date)
            if day < late.from || day >= end || hasReversals && former.isReversed { return former.until }
        }
        return recordedAt
    }
}
