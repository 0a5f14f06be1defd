import DomainAccounts
import DomainCalendar
import DomainCore
import DomainEvents
import DomainPayments
import KVStore

/// An organization's closed months and the open days after them. The calendar decides the day on which a commit is
/// booked, and which cause names and account codes apply to a day.
struct BookCalendar: Sendable {
    /// The closings, oldest first. The list reaches back at least to the last closing before `firstDay`.
    var closed: [ClosedMonth]
    let zone: NamedTimeZone
    /// The present account codes. ``causes`` has the present names of the events. A closing keeps its own copy of both.
    let codes: BookLabels
    let events: [Event]
    private(set) var causes = BookLabels()

    /// - Parameter firstDay: The first day that the caller needs, or nil for all days.
    init(of organization: OrganizationID, from firstDay: CalendarDate?, in snapshot: Snapshot) async throws {
        var newestFirst = [ClosedMonth]()
        var request = PageRequest(limit: firstDay == nil ? PageRequest.usualLimit : 2)
        while true {
            let page = try await snapshot.records(
                ClosedMonth.self,
                under: BookKeys.closedMonths(of: organization),
                request
            )
            newestFirst += page.items.map(\.record)
            if let firstDay, let oldest = newestFirst.last, oldest.lastDay < firstDay { break }
            guard let next = page.next else { break }
            request = PageRequest(limit: min(4 * request.limit, PageRequest.limits.upperBound), after: next)
        }
        closed = newestFirst.reversed()
        zone = try await snapshot.bookZone(of: organization)
        codes = try await snapshot.record(at: BookKeys.codes(of: organization))?.record ?? BookLabels()
        events = try await snapshot.events(of: organization).map(\.record)
        for event in events { causes.texts[event.id.rawValue] = event.details.name }
    }

    /// Returns the day of a commit, and the day on which it is booked. They differ after a month was closed early, or
    /// after the time zone was changed.
    func days(of commit: Timestamp) -> (date: CalendarDate, bookedOn: CalendarDate) {
        let index = closed.lastIndex { $0.cutoff < commit }.map { $0 + 1 } ?? 0
        let month = closed[index...].first
        let date = (month.map { NamedTimeZone(storedOrUTC: $0.zone) } ?? zone).date(at: commit.instant)
        let firstDay = closed[..<index].last?.lastDay.adding(days: 1)
        return (date, max(firstDay ?? date, min(date, month?.lastDay ?? date)))
    }

    /// Returns the last timestamp up to `end` that is booked on or before `day`, or zero if there is none. `day` is
    /// counted from 1970.
    func lastCommit(throughDay day: Int, upTo end: Timestamp) -> Timestamp {
        var low = UInt64(0)
        var high = end.rawValue + 1
        while day >= 0, high - low > 1 {
            let middle = low + (high - low) / 2
            if days(of: Timestamp(middle)).bookedOn.daysSince1970 <= day { low = middle } else { high = middle }
        }
        return Timestamp(low)
    }

    /// Returns the closing that covers a day, or nil if the day is open.
    func closing(of day: CalendarDate) -> ClosedMonth? { closed.first { day <= $0.lastDay } }
}
