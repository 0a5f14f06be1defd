internal import DomainCore
package import KVStore

extension Table {
    /// organization │ newest event first → listing.
    static let eventsOfOrganizations = Table(0xC8)
    /// The progress of the backfill of the indexes.
    static let eventIndexProgress = Table(0xCA)
}

/// The indexes of events by organization, by word (``EventWords``) and for the start page (``OpenEvents``).
///
///     no progress record    nothing is indexed
///     in progress           every write updates the indexes, and the backfill adds older events
///     complete              readers use the indexes instead of the list of all events
///
/// Writers follow the progress record, which they read in their transaction, and not the feature level. A node learns
/// of a new level late, and could otherwise skip the indexes after the backfill has passed.
enum EventIndex {
    private static let backfillPage = 100
    /// The maximum number of checks and writes in one commit of the backfill.
    private static let backfillOperations = TransactionLimits.operations - 10
    static let bucket = Bucket(of: "events")

    /// Has the same cursors as the list of all events.
    static func events(of organization: OrganizationID) -> DomainKey {
        DomainKey(.eventsOfOrganizations, in: Bucket(of: organization)).appending(organization)
    }

    static func organizationKey(of event: Event) -> DomainKey {
        events(of: event.organizationID).appendingNewestFirst(event.id)
    }

    static func keys(of event: Event) -> [DomainKey] {
        [organizationKey(of: event)] + OpenEvents.keys(of: event) + EventWords(event.details).keys(of: event.id)
    }

    /// Updates the indexes. Every transaction that writes an event must call it.
    static func update(from old: Event?, to new: Event, in txn: Transaction) async throws(TransactionError) {
        guard try await txn.indexesEvents() else { return }
        let (before, after) = (old.map(keys) ?? [], keys(of: new))
        let kept = Set(before).intersection(after)
        for key in before where !kept.contains(key) { txn.delete(key) }
        for key in after where !kept.contains(key) { put(key, of: new.id, in: txn) }
    }

    private static func put(_ key: DomainKey, of event: EventID, in txn: Transaction) {
        let isWord = key.bytes.starts(with: EventWords.table.bytes)
        txn.put(isWord ? EventWords.value : EventListing(event).encoded, at: key.bytes)
    }

    static func isComplete(in snapshot: Snapshot) async throws(TransactionError) -> Bool {
        try await snapshot.record(Progress.self, at: Progress.key)?.record.isComplete ?? false
    }

    struct Progress: Record {
        /// The cursor in the list of all events.
        var after: [UInt8]?
        var isComplete = false
        var unknownFields = UnknownFields()

        static let key = DomainKey(.eventIndexProgress, in: EventIndex.bucket)

        init() {}

        init(from reader: inout RecordReader) throws(RecordError) {
            after = try reader.bytes(ifPresent: 1)
            isComplete = try reader.flag(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.bytes(1, after)
            writer.flag(2, isComplete)
        }
    }

    /// Does one step of the backfill, and returns whether the indexes are complete.
    static func backfill(_ database: Database) async throws -> Bool {
        let snapshot = try await database.snapshot()
        let stored = try await snapshot.record(Progress.self, at: Progress.key)
        var progress = stored?.record ?? Progress()
        if progress.isComplete { return true }
        var events: [Stored<Event>] = []
        // The first step only creates the record, so that the list is read after all writers have begun to index.
        if stored != nil {
            let page = try await snapshot.allEvents(PageRequest(limit: backfillPage, after: progress.after))
            events = page.items
            progress.after = page.next
            progress.isComplete = page.next == nil
        }
        var batches: [[(event: Stored<Event>, keys: [DomainKey])]] = [[]]
        var operations = 0
        for event in events {
            let keys = keys(of: event.record)
            if operations + keys.count + 1 > backfillOperations {
                batches.append([])
                operations = 0
            }
            batches[batches.count - 1].append((event, keys))
            operations += keys.count + 1
        }
        do {
            for (number, batch) in batches.enumerated() {
                _ = try await database.transact { txn in
                    txn.check(Progress.key.bytes, stored.map { .hasVersion($0.version) } ?? .isAbsent)
                    if number == batches.count - 1 { txn.put(progress, at: Progress.key) }
                    for (event, keys) in batch {
                        txn.check(EventKeys.event(event.record.id).bytes, .hasVersion(event.version))
                        for key in keys { put(key, of: event.record.id, in: txn) }
                    }
                }
            }
        } catch TransactionError.refused(.checkFailed, _) {
            // An event has changed, or another node has done this step.
            return false
        }
        return progress.isComplete
    }
}

extension Transaction {
    /// Whether the backfill has begun. From then on, every writer keeps up what feature level 3 derives from events.
    package func indexesEvents() async throws(TransactionError) -> Bool {
        try await get(EventIndex.Progress.key.bytes) != nil
    }
}
