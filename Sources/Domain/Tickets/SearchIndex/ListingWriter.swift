import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

/// Rebuilds ``TicketListing`` records from a snapshot.
///
/// The writer locks none of the records that it copies, because every change to them is followed by another rebuild.
/// Each rebuild checks the listing's version and writes the listing even if it is unchanged, so data from an older
/// snapshot never overwrites data from a newer one.
struct ListingWriter {
    /// The maximum number of operations per batch. It leaves capacity for the jobs that share the transaction. One
    /// listing takes at most about 500 operations.
    private static let maxOperations = 700
    private static let ticketsPerRead = 500

    private let database: Database

    init(_ database: Database) { self.database = database }

    /// The listings of one transaction.
    struct Batch: Sendable {
        fileprivate var changes: [(old: Stored<TicketListing>?, new: TicketListing)] = []
        fileprivate var operations = 0

        func write(in txn: Transaction) async throws(TransactionError) {
            for (old, new) in changes {
                txn.check(TicketListing.table.key(new).bytes, old.map { .hasVersion($0.version) } ?? .isAbsent)
                try await txn.save(new, replacing: old?.record)
            }
        }
    }

    /// Rebuilds the listings of the given tickets. On return, they reflect every commit before the call.
    func refresh(_ tickets: [TicketIndexEntry]) async throws {
        if !tickets.isEmpty { try await commit(plan(tickets, database.snapshot())) }
    }

    func commit(_ batches: [Batch]) async throws {
        for batch in batches {
            do {
                _ = try await database.transact { try await batch.write(in: $0) }
            } catch TransactionError.refused(.checkFailed, _) {
                // Another rebuild came first, possibly from an older snapshot.
                try await refresh(batch.changes.map { TicketIndexEntry($0.new.date.ticket, of: $0.new.date.event) })
            }
        }
    }

    func plan(_ tickets: [TicketIndexEntry], _ snapshot: Snapshot) async throws -> [Batch] {
        let tickets = Set(tickets).sorted { $0.ticket < $1.ticket }
        var batches: [Batch] = []
        for start in stride(from: 0, to: tickets.count, by: Self.ticketsPerRead) {
            for (old, new) in try await read(tickets[start...].prefix(Self.ticketsPerRead), snapshot) {
                let count = Self.operations(from: old?.record, to: new)
                if batches.last.map({ $0.operations + count > Self.maxOperations }) ?? true { batches.append(Batch()) }
                batches[batches.count - 1].changes.append((old, new))
                batches[batches.count - 1].operations += count
            }
        }
        return batches
    }

    private func read(
        _ references: ArraySlice<TicketIndexEntry>,
        _ uncached: Snapshot
    ) async throws -> [(old: Stored<TicketListing>?, new: TicketListing)] {
        let snapshot = uncached.remembering()
        let keys = references.map { TicketListing.key($0.ticket, of: $0.event) }
        snapshot.expect(keys + references.map { EventKeys.event($0.event) })
        let tickets: [Ticket] = try await snapshot.records(at: references.map(\.ticketKey)).map(\.record)
        snapshot.expect(tickets.map { DomainKey.user($0.holder) })
        let old = try await snapshot.entries(at: keys)
        let names = try await snapshot.names(on: tickets)
        let events = try await snapshot.events(ofTickets: Array(references))
        return try tickets.indices.map { index in
            let stored = try old[index].map { try Stored<TicketListing>($0, at: keys[index].bytes) }
            return (stored, TicketListing(tickets[index], names[index], events[index], level: database.level))
        }
    }

    private static func operations(from old: TicketListing?, to new: TicketListing) -> Int {
        TicketListing.indexes.reduce(2) {
            $0 + Set($1.entries(new)).symmetricDifference(old.map($1.entries) ?? []).count
        }
    }
}

extension Snapshot {
    /// Returns the event of each ticket, and reads each event once.
    func events(ofTickets tickets: [TicketIndexEntry]) async throws(TransactionError) -> [Event] {
        let ids = Set(tickets.map(\.event)).sorted()
        let events = Dictionary(uniqueKeysWithValues: zip(ids, try await requiredEvents(ids)))
        return tickets.compactMap { events[$0.event] }
    }
}
