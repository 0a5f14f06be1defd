import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
import DomainTickets
import KVStore

/// Counts an event's people by age: donors who were not anonymous, and holders who bought or accepted their tickets.
///
/// Nothing is stored, so a corrected or erased date of birth leaves no trace. The count reads all gifts and tickets,
/// and a node therefore reuses the result for a large event for some minutes.
actor AgeCensus {
    private static let largeEventRows = 10_000
    private static let maxAge = Duration.minutes(10)

    private var recent: [EventID: (at: Instant, counts: [AgeGroup: Int])] = [:]

    func counts(of event: EventID, on today: CalendarDate, in snapshot: Snapshot) async throws -> [AgeGroup: Int] {
        let now = snapshot.timestamp.instant
        recent = recent.filter { now.duration(since: $0.value.at) < Self.maxAge }
        if let known = recent[event] { return known.counts }
        let (people, rows) = try await Self.people(of: event, in: snapshot)
        var counts: [AgeGroup: Int] = [:]
        for start in stride(from: 0, to: people.count, by: TransactionLimits.operations) {
            for user in try await snapshot.users(Array(people[start...].prefix(TransactionLimits.operations))) {
                counts[AgeGroup(born: user?.profile.dateOfBirth, on: today), default: 0] += 1
            }
        }
        if rows > Self.largeEventRows { recent[event] = (now, counts) }
        return counts
    }

    private static func people(of event: EventID, in snapshot: Snapshot) async throws -> (people: [UserID], rows: Int) {
        var people: Set<UserID> = []
        var rows = 0
        for home in try await snapshot.homes(of: event).all {
            let postings = ListCursor { try await snapshot.entries(of: .cause(event), in: [home], $0) }
            try await postings.forEachPage { page in
                people.formUnion(page.filter { $0.entry.kind == .donation }.compactMap { $0.donor(for: .organizer) })
                rows += page.count
            }
        }
        try await snapshot.allTickets(of: event).forEachPage { tickets in
            let held = tickets.map(\.record).filter { $0.status != .refunded && $0.status != .cancelled }
            let sales = Dictionary(uniqueKeysWithValues: try await snapshot.reservations(of: held).map { ($0.id, $0) })
            people.formUnion(held.compactMap { $0.namedHolder(soldBy: sales[$0.reservation]).disclose(\.self) })
            rows += tickets.count
        }
        return (people.sorted(), rows)
    }
}
