package import DomainCore
import DomainEvents
import DomainTickets
import KVStore

/// Gives the events and tickets from before feature level 3 their counters and their ends of sales.
extension AnalyticsCapability {
    static let counterBackfill = Backfill(
        "event-counters",
        since: .realMoney,
        stateKey: DomainKey(.counterBackfill, in: Bucket(0)),
        completionField: 4
    )

    package static let backfillScans = [
        BackfillScan(counterBackfill, over: Ticket.table) { rows, snapshot, database in
            try await TicketCounts.backfill(rows.map { try Stored($0.entry, at: $0.key) }, from: snapshot, in: database)
        },
        BackfillScan(counterBackfill, over: Event.table, after: [Event.indexBackfill]) { rows, _, database in
            for row in rows {
                let event = try Stored<Event>(row.entry, at: row.key).record
                try await database.storeCounters(of: event)
                guard event.details.ends == nil, event.details.starts != nil else { continue }
                try await database.backfillEndOfSales(of: event.id)
            }
        },
    ]
}

extension Analytics {
    /// Brings the stored counters of an event's accounts up to date.
    package func storeCounters(of id: EventID) async throws {
        guard services.database.level >= .realMoney else { throw DomainError.upgradeNotFinished }
        try await services.database.storeCounters(of: events.event(id).record)
    }
}

extension Database {
    fileprivate func storeCounters(of event: Event) async throws {
        let snapshot = try await snapshot()
        let homes: [Home?] = try await snapshot.homes(of: event.id).all + [nil]
        for history in try await AccountHistory.read(of: event, in: homes, snapshot) where history.newEntries > 0 {
            try await history.store(in: self, timeout: .seconds(5))
        }
    }
}
