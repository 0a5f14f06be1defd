package import DomainCore
import DomainEvents
import KVStore

/// Admitting a guest without a code, and undoing an admission.
extension Doors {
    /// Throws `not-found` unless the user is staff of the event: a member of its organization in any role, or the owner
    /// of a personal event. The site's admin role does not count.
    package func requireStaff(_ user: UserID, of event: EventID) async throws {
        try await context.requireStaff(user, event, in: context.services.database.snapshot())
    }

    /// Admits the holder of a ticket that staff have found in the guest list, as a scan of its current code would.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not staff; or ``TransactionError``.
    package func admit(_ id: TicketID, gate: String, nonce: String, by user: UserID) async throws -> ScanResult {
        let snapshot = try await context.services.database.snapshot()
        let ticket = try await snapshot.ticket(id).record
        try await context.requireStaff(user, ticket.event, in: snapshot)
        guard let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: ticket.event)),
            let code = context.shown(ticket, to: ticket.holder, sales.record).code
        else { throw TransactionError.unreadable("ticket \(id) has no sales record") }
        return try await scan(Scan(code: code, gate: gate, nonce: nonce), by: user)
    }

    /// Makes a used ticket valid again. Its scan stays in the list, marked as undone. The call is idempotent.
    ///
    /// - Parameter usedAt: The time of the admission to undo, so that a late retry does not undo a newer admission. If
    ///   nil, any admission is undone.
    /// - Throws: ``DomainError``: `not-found`, also if the user is not staff.
    package func undoAdmission(_ id: TicketID, usedAt: Instant?, by user: UserID) async throws {
        _ = try await context.services.database.transact { txn in
            let old = try await txn.ticket(id).record
            var ticket = old
            try await context.requireStaff(user, ticket.event, in: txn)
            // A refunded ticket that was used keeps its place, so its admission stays.
            guard ticket.status == .used, let use = ticket.use, usedAt ?? use.at == use.at else { return }
            let scans: [Stored<CheckIn>] = try await txn.allRecords(under: TicketKeys.scans(of: id, at: ticket.event))
            for scan in scans.map(\.record) where scan.result == .valid && scan.undoneAt == nil {
                var undone = scan
                undone.undoneAt = try await txn.now()
                undone.undoneBy = user
                try await txn.save(undone, replacing: scan)
            }
            try TicketCounts.addUse(-1, of: ticket, in: txn)
            ticket.status = .valid
            ticket.use = nil
            try await txn.save(ticket, replacing: old)
        }
    }
}
