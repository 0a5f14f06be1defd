import DomainCore
import KVStore

/// Writes the listings for the tickets of a ``PendingListing``, and then removes that record. The job is stored in the
/// event's home.
struct ListPendingTickets: Job {
    static let kind = JobKind(41, "list-pending-tickets")
    /// The maximum number of jobs whose own operations fit in one transaction together with a batch of listings.
    private static let maxSharingJobs = 40

    let event: EventID
    let holder: UserID
    /// The first ticket of the pending listing, which is part of its key.
    let first: TicketID
    var subject: UInt64 { first.rawValue }
    var revision: UInt64 { holder.rawValue }
    var unknownFields = UnknownFields()

    init(_ pending: PendingListing) {
        event = pending.event
        holder = pending.holder
        first = pending.tickets[0]
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        holder = try reader.id(2)
        first = try reader.id(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.id(2, holder)
        writer.id(3, first)
    }

    static func handler() -> JobHandler {
        JobHandler.together(ListPendingTickets.self) { jobs, group in
            let keys = jobs.map { PendingListing.key($0.first, of: $0.event, holder: $0.holder) }
            let pending = try zip(keys, await group.snapshot.entries(at: keys)).compactMap { key, entry in
                try entry.map { try Stored<PendingListing>($0, at: key.bytes) }
            }
            let writer = ListingWriter(group.database)
            var batches = try await writer.plan(pending.flatMap(\.record.references), group.snapshot)
            let shared = jobs.count <= maxSharingJobs ? batches.popLast() : nil
            try await writer.commit(batches)
            return { txn in
                try await shared?.write(in: txn)
                for stored in pending {
                    txn.check(PendingListing.table.key(stored.record).bytes, .hasVersion(stored.version))
                    try await txn.remove(stored.record)
                    try txn.add(-1, to: PendingListing.counter(of: stored.record.event).bytes)
                }
            }
        }
    }
}
