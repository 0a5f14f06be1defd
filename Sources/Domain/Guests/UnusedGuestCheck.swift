import DomainAccounts
import DomainCore
import DomainDonations
import DomainNotifications
import DomainTickets
import KVStore

/// Deletes a guest user who has given, reserved, waited for and received nothing, so that a typed address is not kept
/// for ever. Only a visit that creates the guest user schedules it, and it ends once it finds a record.
struct UnusedGuestCheck: Job {
    static let kind = JobKind(98, "unused-guest")
    /// Longer than a pass lasts, so no request can still be acting for the user.
    static let delay = Duration.days(7)

    let user: UserID
    var unknownFields = UnknownFields()

    var subject: UInt64 { user.rawValue }

    init(_ user: UserID) { self.user = user }

    init(from reader: inout RecordReader) throws(RecordError) { user = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, user) }

    func schedule(after lastUse: Instant, in txn: Transaction) throws(TransactionError) {
        try txn.schedule(self, at: Home(of: user), due: lastUse.advanced(by: Self.delay))
    }

    static func handler(_ secrets: any SecretMaker) -> JobHandler {
        JobHandler.commit(UnusedGuestCheck.self) { job, run in
            guard let user = try await run.snapshot.user(job.user),
                try await !job.hasRecords(run.snapshot)
            else { return { _ in } }
            return { txn in
                // Every new use of the address writes this entry, and so conflicts with the deletion.
                let key = GuestEntry.key(of: user.address)
                guard let entry = try await txn.record(GuestEntry.self, at: key)?.record, entry.user == user.id else {
                    return
                }
                guard entry.usedAt.advanced(by: delay) <= run.now else {
                    return try job.schedule(after: entry.usedAt, in: txn)
                }
                try await txn.removeUnusedGuest(user, secrets)
                txn.delete(NotificationKeys.preferences(of: user.id))
            }
        }
    }

    /// Returns whether the guest user is in use. Tickets from others and sign-in links show up as notifications.
    private func hasRecords(_ snapshot: Snapshot) async throws -> Bool {
        let prefixes = [
            DonationKeys.history(of: user), Reservation.keys(of: user), TicketKeys.waitlist(of: user),
            Notification.keys(of: user),
        ]
        for prefix in prefixes {
            let page = try await snapshot.entries(under: prefix, PageRequest(limit: 1))
            if !page.items.isEmpty || page.next != nil { return true }
        }
        return false
    }
}
