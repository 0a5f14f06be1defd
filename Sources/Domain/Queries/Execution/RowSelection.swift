import DomainCalendar
import DomainCore

/// The part of a table in which a run can find rows that pass its filter. ``TableReader`` skips as much of the rest as
/// the table's keys allow.
struct RowSelection: Sendable {
    /// The range of `at`.
    private(set) var period: TimeRange
    /// Also covers the ``LateEntries``, none of which is in the ledger.
    let offlinePeriod: TimeRange
    /// The range of `usedAt`.
    let admissions: TimeRange
    /// Each selected row has its time, or its time of recording, at or after this. Nil if the period has no start.
    let earliestChange: Instant?
    let recordingTimes: RecordingTimes
    private let eventIDs: [String]?
    private let eventNames: [String]?

    init(for plan: QueryPlan, _ scope: QueryScope, _ zone: NamedTimeZone) {
        let evaluator = QueryEvaluator(scope, zone)
        let finder = PeriodFinder(for: .at, in: plan, zone)
        period = finder.period(with: evaluator)
        admissions = PeriodFinder(for: .usedAt, in: plan, zone).period(with: evaluator)
        recordingTimes = RecordingTimes(for: scope, zone)
        eventIDs = plan.requiredTexts(of: .eventId)
        eventNames = plan.requiredTexts(of: .event)
        if scope.sumsOpeningBalance, plan.table == .movements { period.from = nil }
        if let late = scope.lateEntries, plan.usesFrom {
            let earlier = QueryScope(organization: scope.organization, from: late.from, to: late.to)
            offlinePeriod = period.hull(finder.period(with: QueryEvaluator(earlier, zone)))
            earliestChange = period.from.map { min($0, late.recordedSince) }
        } else {
            offlinePeriod = period
            earliestChange = period.from
        }
    }

    var includesAllEvents: Bool { eventIDs == nil && eventNames == nil }

    /// - Parameter event: Nil for the rows without an event.
    func includes(_ event: EventSummary?) -> Bool { includes(event?.id, named: event?.name) }

    /// - Parameter name: Nil unless the event is the organization's.
    func includes(_ event: EventID?, named name: String?) -> Bool {
        guard let event else { return includesAllEvents }
        return eventIDs?.contains(event.description) != false
            && eventNames.map { names in names.contains { $0 == name } } != false
    }

    /// Returns the selected events, or nil if ``includesAllEvents``. An id can also select another organization's event.
    ///
    /// - Parameter names: The names of the organization's events.
    func events(among names: [EventID: String]) -> [EventID]? {
        if includesAllEvents { return nil }
        let candidates = eventIDs?.compactMap { EventID($0) } ?? Array(names.keys)
        return Set(candidates).filter { includes($0, named: names[$0]) }.sorted()
    }

    /// Returns whether an offline payment has a movement in ``offlinePeriod``.
    func includes(_ payment: OfflinePayment, in zone: NamedTimeZone) -> Bool {
        payment.movements.contains { offlinePeriod.contains(zone.startOfDay($0.date)) }
    }
}

extension QueryPlan {
    /// Returns the texts of which a column must have one to pass the filter, or nil if the filter names none.
    func requiredTexts(of field: QueryField) -> [String]? {
        func literals(_ test: Test) -> [Literal]? {
            switch test {
            case .compare(.field(let index), .equal, .literal(let literal)) where fields[index] == field: [literal]
            case .isAmong(.field(let index), let literals) where fields[index] == field: literals
            case .all(let parts): parts.compactMap(literals).first
            default: nil
            }
        }
        return filter.flatMap(literals)?.compactMap { if case .value(.text(let text)) = $0 { text } else { nil } }
    }
}
