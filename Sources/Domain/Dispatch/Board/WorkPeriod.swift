import DomainCore
import KVStore

/// The time that an associate needs for the journey to a place, taken to be 30 minutes, and for the work there.
///
/// The automatic search skips an associate who has accepted a booking whose period overlaps that of the request. A
/// manager is only warned, about their own organization's bookings, and may overlap bookings on purpose.
struct WorkPeriod {
    /// The length of work for which the requester has given no estimate.
    private static let assumedMinutes = 60

    private let range: Range<Instant>

    /// The journey cannot begin before `now`, so work that is needed at once, soon or overdue begins only after it.
    init(neededAt: Instant, minutes: Int, at now: Instant) {
        let departure = max(neededAt.advanced(by: .zero - MatchingLimits.searchLead), now)
        range = departure..<departure.advanced(by: MatchingLimits.searchLead + .minutes(minutes))
    }

    init(of request: DispatchRequest, at now: Instant) {
        self.init(
            neededAt: request.neededAt,
            minutes: request.details.minutes ?? max(request.terms.rules.minimumMinutes, Self.assumedMinutes),
            at: now
        )
    }

    func overlaps(_ request: DispatchRequest, at now: Instant) -> Bool {
        range.overlaps(WorkPeriod(of: request, at: now).range)
    }

    /// Returns whether any of an associate's assigned requests is accepted, and overlaps this period.
    func isTaken(by assigned: [DispatchRequest], at now: Instant) -> Bool {
        assigned.contains { $0.assignment?.isAccepted == true && overlaps($0, at: now) }
    }
}

extension Transaction {
    /// Returns whether an associate has accepted a booking, of any organization, that overlaps a request.
    func isBooked(_ associate: Associate, during request: DispatchRequest, at now: Instant) async throws -> Bool {
        var assigned: [DispatchRequest] = []
        for id in associate.assignments {
            if let found = try await dispatchRequest(id) { assigned.append(found.record) }
        }
        return WorkPeriod(of: request, at: now).isTaken(by: assigned, at: now)
    }
}
