package import DomainCore
import DomainEvents
import KVStore

/// A ``ScanResult`` with further details, which that enum cannot get because it is released.
package struct DoorVerdict: Hashable, Sendable {
    package let result: ScanResult
    /// Whether the result is `unknown` although the ticket is genuine, because it was sold after the backup from which
    /// the store was restored. Only the event's staff see this.
    package fileprivate(set) var isSoldAfterBackup = false

    package init(_ result: ScanResult) { self.result = result }
}

extension Doors {
    /// Scans a ticket like ``scan(_:by:)``, but distinguishes a ticket that the store has lost from a forged one.
    package func verdict(on scan: Scan, by user: UserID) async throws -> DoorVerdict {
        var verdict = DoorVerdict(try await self.scan(scan, by: user))
        if verdict.result == .unknown { verdict.isSoldAfterBackup = try await isSoldAfterBackup(scan, by: user) }
        return verdict
    }

    /// Returns whether a code has a valid signature but no ticket. Such a ticket was lost in a restore, because only
    /// this site has the event's key, and the site never deletes a ticket.
    private func isSoldAfterBackup(_ scan: Scan, by user: UserID) async throws -> Bool {
        guard let (code, signature) = TicketCode.read(scan.code), scan.event ?? code.event == code.event else {
            return false
        }
        let snapshot = try await context.services.database.snapshot()
        guard let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: code.event))?.record,
            context.signer.isSigned(code.bytes, signature, by: sales.publicKey),
            let event = try await snapshot.event(code.event), try await context.isStaff(user, event, in: snapshot)
        else { return false }
        return try await snapshot.storedTicket(code.ticket, of: code.event) == nil
    }
}
