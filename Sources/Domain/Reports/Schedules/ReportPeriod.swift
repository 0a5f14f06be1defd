package import DomainAccounts
package import DomainCalendar
package import DomainCore
import DomainQueries

/// The time that a scheduled report covers. `day` to `year` and `quarter` mean the last whole period before the slot.
/// A slot is the time for which a report is scheduled. Weeks begin on Monday, and a year is the organization's tax
/// year. The raw values are persisted.
package enum ReportPeriod: UInt64, Hashable, Sendable, CaseIterable {
    case day = 1
    case week = 2
    case month = 3
    case year = 4
    case all = 5
    case quarter = 6
    /// From midnight to the slot. A slot at midnight covers the day that it ends.
    case today = 7
    /// From the slot's time of day on the day before, so that daily reports leave no gap.
    case endOfDay = 8

    package var name: String { self == .endOfDay ? "end-of-day" : "\(self)" }

    /// Returns `:from` and `:to` for a slot.
    package func bounds(
        at slot: LocalDateTime,
        in zone: NamedTimeZone,
        yearStart: TaxYearStart
    ) -> (from: Instant?, to: Instant?) {
        func lastWhole(_ period: QueryPeriod) -> (Instant?, Instant?) {
            let first = period.start(containing: slot.date, advancedBy: -1, yearStart: yearStart)
            let next = period.start(containing: slot.date, yearStart: yearStart)
            return (zone.startOfDay(first), zone.startOfDay(next))
        }
        switch self {
        case .day: return lastWhole(.day)
        case .week: return lastWhole(.week)
        case .month: return lastWhole(.month)
        case .quarter: return lastWhole(.quarter)
        case .year: return lastWhole(.year)
        case .all: return (nil, zone.instant(of: slot))
        case .today: return (zone.startOfDay(slot.adding(minutes: -1).date), zone.instant(of: slot))
        case .endOfDay: return (zone.instant(of: slot.adding(days: -1)), zone.instant(of: slot))
        }
    }
}
