package import DomainCore
package import KVStore

extension TicketCounts {
    /// Adds the tickets that were sold below level 3 to the counters. It is safe to repeat.
    package static func backfill(
        _ tickets: [Stored<Ticket>],
        from snapshot: Snapshot,
        in database: Database
    ) async throws {
        let tickets = try await uncounted(tickets, snapshot)
        let batchSize = 25
        for start in stride(from: 0, to: tickets.count, by: batchSize) {
            _ = try await database.transact { txn in
                for (seen, soldAt) in tickets[start...].prefix(batchSize) {
                    guard let old = try await txn.storedTicket(seen.record.id, of: seen.record.event)?.record,
                        old.countedAt == nil, old.takesPlace
                    else { continue }
                    var ticket = old
                    ticket.countedAt = soldAt
                    try await txn.save(ticket, replacing: old)
                    try add(1, for: ticket, in: txn)
                    if ticket.use != nil { try addUse(of: ticket, in: txn) }
                }
            }
        }
    }
}
