import DomainAccounts
import DomainCalendar
import DomainConfiguration
package import DomainCore
import DomainDonations
import DomainDonors
import DomainEvents
import DomainPayments
import DomainTickets
import KVStore

/// Dashboards and the statistics of events, for the managers and owners of their organization, or the owner of a
/// personal event. The admin role gives no access.
///
/// Every method that takes a user throws ``DomainError`` `not-found` or `forbidden`, or ``TransactionError``.
package final class Analytics: Sendable {
    let services: Services
    let events: Events
    private let organizers: any Organizers
    private let causes: Causes
    private let settings: ClusterSettings
    private let census = AgeCensus()

    init(_ services: Services, organizers: any Organizers, events: Events, settings: ClusterSettings) {
        self.services = services
        self.events = events
        self.organizers = organizers
        self.settings = settings
        causes = Causes(services, organizers: organizers)
    }

    // MARK: Current figures

    package func dashboard(of organization: OrganizationID, for user: UserID) async throws -> OrganizationDashboard {
        let snapshot = try await services.database.snapshot()
        guard try await organizers.mayOrganize(user, for: organization, in: snapshot) else {
            let exists = try await snapshot.organization(organization) != nil
            throw exists ? DomainError.forbidden : .notFound
        }
        let events = try await snapshot.events(of: organization).reversed().map(\.record)
        return OrganizationDashboard(at: snapshot.timestamp, events: try await figures(of: events, snapshot))
    }

    package func figures(of id: EventID, for user: UserID) async throws -> EventFigures {
        let snapshot = try await services.database.snapshot()
        return try await figures(of: [organized(id, by: user, snapshot)], snapshot)[0]
    }

    private func figures(of events: [Event], _ snapshot: Snapshot) async throws -> [EventFigures] {
        let totals = try await causes.totals(of: events.map(\.id), in: snapshot)
        let refunds = try await snapshot.counters(events.map { EventFunds.openRefunds(of: $0.id) })
        let tickets = try await TicketCounts.read(of: events, in: snapshot)
        let sales = try await snapshot.ticketIncome(of: events)
        return events.enumerated().map { index, event in
            EventFigures(
                id: event.id,
                name: event.details.name,
                status: event.status,
                raised: totals[event.id]?.raised ?? .zero(event.currency),
                gifts: totals[event.id]?.count ?? 0,
                offline: totals[event.id]?.offline ?? .zero(event.currency),
                combined: totals[event.id]?.combined ?? .zero(event.currency),
                combinedGifts: totals[event.id].map { $0.count + $0.offlineCount } ?? 0,
                sales: sales[index].total,
                sold: tickets[index].sold,
                used: tickets[index].used,
                available: tickets[index].available,
                openRefunds: refunds[index]
            )
        }
    }

    // MARK: History

    package func activity(of id: EventID, for user: UserID) async throws -> EventActivity {
        let snapshot = try await services.database.snapshot()
        return try await activity(of: organized(id, by: user, snapshot), snapshot)
    }

    /// Returns the days of ``activity(of:for:)`` with their gifts only, and reads nothing of tickets.
    package func giftDays(
        of id: EventID,
        for user: UserID
    ) async throws -> (days: [EventActivity.Day], today: CalendarDate) {
        let snapshot = try await services.database.snapshot()
        let table = try await gifts(to: organized(id, by: user, snapshot), snapshot)
        return (table.days, table.zone.date(at: snapshot.timestamp.instant))
    }

    package func analytics(of id: EventID, for user: UserID) async throws -> EventAnalytics {
        let snapshot = try await services.database.snapshot()
        let activity = try await activity(of: organized(id, by: user, snapshot), snapshot)
        let counts = try await census.counts(of: id, on: activity.today, in: snapshot)
        let minimum = settings[.analyticsMinimumGroup]
        return EventAnalytics(
            activity: activity,
            ages: AgeGroup.publish(counts, minimum: minimum),
            minimumGroup: minimum
        )
    }

    private func activity(of event: Event, _ snapshot: Snapshot) async throws -> EventActivity {
        var table = try await gifts(to: event, snapshot)
        for (period, totals) in try await periods(of: event, in: [nil], snapshot) {
            let date = table.zone.date(at: period.start)
            table[date].sales = Money(table[date].sales.amount &+ totals.income, event.currency)
        }
        for (date, amount) in try await snapshot.offlineTicketMoneyByDay(of: event) {
            table[date].offlineSaleAmount = amount
        }
        let tickets = try await TicketCounts(of: event, in: snapshot)
        for (period, count) in try await tickets.history(in: snapshot) {
            table[table.zone.date(at: period.start)].tickets += count
        }
        return EventActivity(
            at: snapshot.timestamp,
            today: table.zone.date(at: snapshot.timestamp.instant),
            days: table.days,
            sold: tickets.sold,
            used: tickets.used
        )
    }

    private func gifts(to event: Event, _ snapshot: Snapshot) async throws -> DayTable {
        var table = DayTable(try await snapshot.bookZone(of: event.organizationID), event.currency)
        for (period, totals) in try await periods(of: event, in: snapshot.homes(of: event.id).all, snapshot) {
            let date = table.zone.date(at: period.start)
            table[date].gifts += totals.gifts
            table[date].raised = Money(table[date].raised.amount &+ totals.income, event.currency)
        }
        for sum in try await OfflineSums.of(event, in: snapshot) {
            if !sum.isRefund { table[sum.date].offlineGifts += sum.count }
            table[sum.date].offlineAmount &+= sum.money.amount
        }
        return table
    }

    /// - Parameter homes: The homes of the gifts, or nil for the account of sales.
    private func periods(
        of event: Event,
        in homes: [Home?],
        _ snapshot: Snapshot
    ) async throws -> [QuarterHour: PeriodTotals] {
        var periods: [QuarterHour: PeriodTotals] = [:]
        for history in try await AccountHistory.read(of: event, in: homes, snapshot) {
            if history.isWorthStoring {
                // The result does not depend on this write, so a page keeps its snapshot.
                try? await ReadScope.outside { try await history.store(in: services.database, timeout: .seconds(1)) }
            }
            for (period, totals) in Array(history.posted) + Array(history.pending) {
                periods[period, default: PeriodTotals()] += totals
            }
        }
        return periods
    }

    private func organized(_ id: EventID, by user: UserID, _ snapshot: Snapshot) async throws -> Event {
        guard let event = try await snapshot.event(id) else {
            throw DomainError.notFound
        }
        guard try await organizers.mayOrganize(user, event, in: snapshot) else {
            throw event.isHidden ? DomainError.notFound : .forbidden
        }
        return event
    }
}

/// Collects an event's activity by the days of a time zone.
private struct DayTable {
    let zone: NamedTimeZone
    private let zero: Money
    private var rows: [CalendarDate: EventActivity.Day] = [:]

    init(_ zone: NamedTimeZone, _ currency: Currency) {
        self.zone = zone
        zero = .zero(currency)
    }

    /// The days on which something happened, oldest first.
    var days: [EventActivity.Day] { rows.values.filter { $0 != empty($0.date) }.sorted { $0.date < $1.date } }

    subscript(date: CalendarDate) -> EventActivity.Day {
        get { rows[date] ?? empty(date) }
        set { rows[date] = newValue }
    }

    private func empty(_ date: CalendarDate) -> EventActivity.Day {
        EventActivity.Day(date: date, raised: zero, sales: zero)
    }
}
