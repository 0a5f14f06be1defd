package import DomainCore
internal import DomainEvents
internal import DomainTickets
internal import KVStore

extension Table {
    /// The progress of the backfill of counters.
    static let counterBackfill = Table(0xCD)
}

extension Analytics {
    /// The maximum number of pages of tickets in a step. An event without tickets counts as one.
    private static let backfillPages = 20

    private struct Progress: Record {
        /// The cursor in the list of all events.
        var events: [UInt8]?
        /// The event whose tickets are partly counted, and the cursor in them.
        var event: EventID?
        var tickets: [UInt8]?
        var isComplete = false
        var unknownFields = UnknownFields()

        static let key = DomainKey(.counterBackfill, in: Bucket(0))

        init() {}

        init(from reader: inout RecordReader) throws(RecordError) {
            events = try reader.bytes(ifPresent: 1)
            event = try reader.id(ifPresent: 2)
            tickets = try reader.bytes(ifPresent: 3)
            isComplete = try reader.flag(4)
        }

        func write(to writer: inout RecordWriter) {
            writer.bytes(1, events)
            writer.id(2, event)
            writer.bytes(3, tickets)
            writer.flag(4, isComplete)
        }
    }

    /// Does one step of building the indexes of events, and then their counters and ends of sales, for the data of
    /// earlier releases.
    ///
    /// It is safe to repeat, to interrupt and to run on
    /// several nodes, and does nothing below feature level 3.
    ///
    /// - Returns: Whether the backfill is complete.
    package func backfill() async throws -> Bool {
        let database = services.database
        guard database.level >= .realMoney, try await events.backfillIndex() else { return false }
        let snapshot = try await database.snapshot()
        let stored = try await snapshot.record(Progress.self, at: Progress.key)
        var progress = stored?.record ?? Progress()
        if progress.isComplete { return true }
        do {
            try await advance(&progress, snapshot)
            _ = try await database.transact { txn in
                txn.check(Progress.key.bytes, stored.map { .hasVersion($0.version) } ?? .isAbsent)
                txn.put(progress, at: Progress.key)
            }
        } catch TransactionError.refused(.checkFailed, _) {
            // A ticket has changed, or another node has done this step.
            return false
        }
        return progress.isComplete
    }

    private func advance(_ progress: inout Progress, _ snapshot: Snapshot) async throws {
        let page = try await snapshot.allEvents(PageRequest(limit: Self.backfillPages, after: progress.events))
        var budget = Self.backfillPages
        for (event, cursor) in zip(page.items.map(\.record), page.places) {
            if progress.event != event.id { (progress.event, progress.tickets) = (event.id, nil) }
            repeat {
                guard budget > 0 else { return }
                budget -= 1
                progress.tickets = try await TicketCounts.backfill(
                    event.id,
                    after: progress.tickets,
                    in: services.database
                )
            } while progress.tickets != nil
            try await storeCounters(of: event.id)
            if event.details.ends == nil, event.details.starts != nil {
                try await services.database.backfillEndOfSales(of: event.id)
            }
            progress.events = cursor
        }
        progress.events = page.next
        progress.isComplete = page.next == nil
    }

    /// Brings the stored counters of an event's accounts up to date.
    package func storeCounters(of id: EventID) async throws {
        guard services.database.level >= .realMoney else { throw DomainError.upgradeNotFinished }
        let event = try await events.event(id).record
        let snapshot = try await services.database.snapshot()
        for home in try await accounts(of: event, snapshot) {
            let history = try await AccountHistory(of: event, giftsIn: home, snapshot)
            if history.newEntries > 0 { try await history.store(in: services.database, timeout: .seconds(5)) }
        }
    }
}
