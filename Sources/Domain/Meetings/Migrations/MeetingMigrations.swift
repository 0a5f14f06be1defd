package import DomainCore
import KVStore

extension Backfill {
    static let meetingsOfAddresses = Backfill("meetings-of-addresses", since: 4)
    /// Schedules the ``GuestErasure`` of the guests whom no organizer has been able to see since before level 6.
    fileprivate static let removedGuests = Backfill("removed-guests", since: 6)
}

extension MeetingsCapability {
    package static let backfillScans = [
        BackfillScan(.removedGuests, over: MeetingAttendee.table) { rows, snapshot, database in
            for row in rows {
                let guest = try Stored<MeetingAttendee>(row.entry, at: row.key).record
                guard try await GuestErasure.applies(to: guest, in: snapshot) else { continue }
                _ = try await database.transact { try await GuestErasure.schedule(for: guest, in: $0) }
            }
        }
    ]
}
