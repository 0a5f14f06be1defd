package import DomainCore
import KVStore

extension TicketsCapability {
    package static let backfillScans = [
        BackfillScan(Backfill("offline-sale-sums", since: 5), over: OfflineSale.table, visit: countOfflineSales),
        BackfillScan(Backfill("ticket-listings", since: 4), over: Ticket.table) { rows, _, database in
            try await ListingWriter(database).refresh(rows.map { TicketIndexEntry(try ScannedEntry($0).record()) })
        },
        BackfillScan(Backfill("kept-tickets", since: 5), over: Ticket.table, visit: moveKeptTickets),
    ]

    /// Adds the sales that were stored below level 5 to ``OfflineSaleSums``.
    @Sendable private static func countOfflineSales(
        _ rows: [EntryPage.Entry],
        _: Snapshot,
        _ database: Database
    ) async throws {
        for seen in try rows.map({ try ScannedEntry($0).record(OfflineSale.self) }) where !seen.isCounted {
            _ = try await database.transact { txn in
                let key = OfflineSale.key(seen.id, of: seen.organization)
                guard let sale = try await txn.record(OfflineSale.self, at: key)?.record, !sale.isCounted else {
                    return
                }
                try await txn.saveAndCount(sale, replacing: sale)
            }
        }
    }

    /// Moves the tickets of guests without an email address to the organization. Below level 5, the organizer who added
    /// such a guest held the tickets, even after leaving the team. The codes stay valid, because they may have been
    /// printed.
    @Sendable private static func moveKeptTickets(
        _ rows: [EntryPage.Entry],
        _ snapshot: Snapshot,
        _ database: Database
    ) async throws {
        let accepted = try rows.map { try ScannedEntry($0).record(Ticket.self) }.filter {
            $0.acceptedAt != nil && $0.holder == $0.buyer && !$0.isKeptByOrganization
        }
        let kept = Set(try await snapshot.reservations(of: accepted).filter(\.isKeptByStaff).map(\.id))
        try await KeptTickets.change(accepted.filter { kept.contains($0.reservation) }, in: database) { ticket in
            if ticket.holder == ticket.buyer { ticket.holder = .keeper(of: ticket.event) }
        }
    }
}
