internal import DomainAccounts
internal import DomainCalendar
internal import DomainCore
internal import DomainEvents
internal import KVStore

/// An organization's closed months and the open days after them: which day a commit belongs to, and which names and
/// codes apply to a day.
struct BookCalendar: Sendable {
    /// Oldest first.
    var closed: [ClosedMonth]
    let zone: NamedTimeZone
    let codes: BookLabels
    let events: [Event]
    private(set) var causes = BookLabels()

    init(of organization: OrganizationID, in snapshot: Snapshot) async throws {
        closed = try await snapshot.all(ClosedMonth.self, under: BookKeys.closedMonths(of: organization)).collect()
            .reversed().map(\.record)
        zone = try await snapshot.bookZone(of: organization)
        codes = try await snapshot.record(at: BookKeys.codes(of: organization))?.record ?? BookLabels()
        events = try await snapshot.events(of: organization).map(\.record)
        for event in events { causes.texts[event.id.rawValue] = event.details.name }
    }

    /// The two days differ after a month was closed early, or the time zone was changed.
    func days(of commit: Timestamp) -> (date: CalendarDate, bookedOn: CalendarDate) {
        let index = closed.lastIndex { $0.cutoff < commit }.map { $0 + 1 } ?? 0
        let month = closed[index...].first
        let date = (month.map { NamedTimeZone(storedOrUTC: $0.zone) } ?? zone).date(at: commit.instant)
        let firstDay = closed[..<index].last?.lastDay.adding(days: 1)
        return (date, max(firstDay ?? date, min(date, month?.lastDay ?? date)))
    }

    func closing(of day: CalendarDate) -> ClosedMonth? { closed.first { day <= $0.lastDay } }
}
