package import DomainCore
package import KVStore

/// Readers of the entries of an event's lists, for a caller that scans the lists itself. They check no permission.
extension Snapshot {
    /// Returns the reservations of some entries of an event's list of reservations, in order.
    package func reservations(listedIn entries: [EntryPage.Entry]) async throws -> [Reservation] {
        let keys = try entries.map { try Stored<ReservationHolder>($0.entry, at: $0.key).record.reservationKey }
        return try await records(at: keys).map(\.record)
    }

    /// Returns the scans of some entries of an event's list of scans, in order.
    package func checkIns(listedIn entries: [EntryPage.Entry], at event: EventID) async throws -> [CheckIn] {
        let listed = try entries.map { try Stored<CheckInIndexEntry>($0.entry, at: $0.key).record }
        return try await records(at: listed.map { TicketKeys.scan($0.nonce, of: $0.ticket, at: event) }).map(\.record)
    }
}

extension TicketID {
    /// Reads the ticket of an entry of an event's list of scans.
    package init(scannedIn entry: EntryPage.Entry) throws {
        self = try Stored<CheckInIndexEntry>(entry.entry, at: entry.key).record.ticket
    }
}
