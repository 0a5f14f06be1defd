package import DomainCore
import DomainEvents
import DomainTickets
import KVStore

/// Gives the events and tickets that were stored below level 3 their counters and their ends of sales.
extension AnalyticsCapability {
    private static let counterBackfill = Backfill(
        "event-counters",
        since: 3,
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
