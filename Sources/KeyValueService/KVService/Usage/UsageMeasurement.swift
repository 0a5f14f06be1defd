import KVStore

/// One step of a namespace's accounting: it updates the ``UsageLedger``, continues its scan and its sweeps, and stores the
/// usage if all rows are counted. Of concurrent steps, one commits.
///
/// A namespace can be far larger than memory, so a step adds only the difference since the ledger's timestamp. It takes
/// that difference from the first of these sources that has it:
///
/// 1. The leader's `ChangeJournal`, which notes the old and new size of each row.
/// 2. After a restart, a split, a merge or an overflow of the journal: the index by time for keys and locks, and a scan
///    of the leases, expiries and outcomes, which have no such index.
/// 3. A scan of all rows: at first, in a new epoch, and if the writes have left the history or are too many to replay.
///
/// The index by time alone would read a bulk load back whole. Replicated statistics in each partition would be written
/// by every commit, and a split would have to count one half before it applies.
struct UsageMeasurement {
    private let service: NamespaceService
    private let id: NamespaceID
    private let layout: NamespaceKeys
    /// The time after which a scan or a sweep reads no further page. Nil for no limit.
    private let timeSlice: Duration?
    private let previous: NamespaceUsage?
    private let versions: [Timestamp?]
    private var ledger: UsageLedger
    private var removedRows = 0
    private var hasSweepFailed = false

    private static let storedTables = [Catalog.Table.usage, .ledger]

    private var database: Database { service.database }

    init(of id: NamespaceID, timeSlice: Duration?, _ service: NamespaceService) async throws {
        let stored = try await service.database.snapshot().get(Self.storedTables.map { Catalog.key($0, id) })
        let previous = try stored[0].map { try NamespaceUsage($0) }
        let boundaries = previous?.boundaries ?? [id.createdAt]
        self.service = service
        self.id = id
        self.previous = previous
        self.timeSlice = timeSlice
        layout = NamespaceKeys(id)
        versions = stored.map { $0?.version }
        ledger = try stored[1].map { try UsageLedger($0) } ?? UsageLedger(NamespaceKeys(id), boundaries: boundaries)
    }

    mutating func run() async throws -> MeasurementBacklog {
        try await count()
        await sweep()
        if removedRows > 0 { try await count() }
        try await store()
        if ledger.isComplete, hasSweepFailed { return .routine }
        if !ledger.isComplete || ledger.outcomes.cursor != nil { return .urgent }
        guard ledger.expiries.cursor != nil else {
            // The count includes expiries that a concurrent step has removed since, or that the pass had gone by.
            let expiries = ledger.rows(in: .expiries)
            return ExpirySweep.isDue(outdated: expiries - ledger.rows(in: .data), of: expiries) ? .routine : .empty
        }
        return removedRows > 0 ? .urgent : .routine
    }

    private mutating func count() async throws {
        let snapshot = try await database.snapshot()
        // A restore or a recovery changes rows without writing them.
        if let epoch = try await snapshot.get(Catalog.epochKey)?.version, ledger.timestamp < epoch {
            ledger = UsageLedger(layout, boundaries: ledger.sizes.boundaries)
        }
        try await ledger.advance(to: snapshot, layout, database)
        let began = database.now
        repeat {
            try await ledger.scanPage(of: snapshot, layout)
        } while !ledger.isComplete && hasTime(since: began)
    }

    /// A sweep that fails does not hold up the usage, and continues in the next step.
    private mutating func sweep() async {
        do {
            try await sweepOutcomes()
            if ledger.isComplete { try await sweepExpiries() }
        } catch {
            hasSweepFailed = true
            service.report(error)
        }
    }

    private mutating func sweepOutcomes() async throws {
        let outcomes = ledger.rows(in: .transactions)
        let retention = service.options.outcomeRetention
        let began = database.now
        ledger.outcomes.beginIfDue(outcomes: outcomes, at: ledger.timestamp, retention: retention, layout)
        repeat {
            removedRows += try await ledger.outcomes.sweepPage(retention: retention, layout, database)
        } while ledger.outcomes.cursor != nil && hasTime(since: began)
    }

    private mutating func sweepExpiries() async throws {
        let began = database.now
        ledger.expiries.beginIfDue(expiries: ledger.rows(in: .expiries), keys: ledger.rows(in: .data), layout)
        repeat {
            removedRows += try await ledger.expiries.sweepPage(layout, database)
        } while ledger.expiries.cursor != nil && hasTime(since: began)
    }

    private func hasTime(since began: MonotonicTime) -> Bool {
        !Task.isCancelled && timeSlice.map { database.now - began < $0 } ?? true
    }

    private func store() async throws {
        let usage = ledger.isComplete ? try await usage() : nil
        var next = ledger
        if let usage { next.sizes = ledger.sizes.regrouped(by: usage.boundaries, at: ledger.timestamp) }
        _ = try await database.transact { transaction in
            transaction.check(Catalog.key(.deleted, id), .isAbsent)
            for (table, version) in zip(Self.storedTables, versions) {
                transaction.check(Catalog.key(table, id), version.map { .hasVersion($0) } ?? .isAbsent)
            }
            if let usage { transaction.put(usage.encoded, at: Catalog.key(.usage, id)) }
            transaction.put(next.encoded, at: Catalog.key(.ledger, id))
            transaction.allowDiskReserve()
        }
    }

    private func usage() async throws -> NamespaceUsage {
        let snapshot = try await database.snapshot(at: ledger.timestamp)
        let counters = try await snapshot.get([Catalog.key(.written, id), Catalog.key(.outcomes, id)])
        var usage = NamespaceUsage()
        usage.measuredAt = snapshot.timestamp
        usage.measuredWritten = counters[0]?.sum ?? 0
        usage.outcomes.measuredWritten = counters[1]?.sum ?? 0
        usage.marks = marks(of: usage)
        usage.markOutcomes(of: usage)
        if let previous { usage.markOutcomes(of: previous) }
        usage.count(ledger.sizes)
        if let view = service.lastView(of: id) {
            usage.compacted = try await view.compactedUsage(of: usage, after: previous, in: snapshot)
        }
        return usage
    }

    /// Keeps about a dozen marks for the retained history, and the last one before it.
    private func marks(of new: NamespaceUsage) -> [NamespaceUsage.Mark] {
        let retention = service.options.retention
        var marks = previous?.marks ?? []
        if marks.isEmpty { marks = [.init(timestamp: id.createdAt, written: 0)] }
        let horizon = new.measuredAt.retreated(by: retention)
        if let previous, previous.measuredAt <= horizon, previous.measuredWritten == new.measuredWritten {
            marks.append(.init(timestamp: previous.measuredAt, written: previous.measuredWritten))
        }
        if marks[marks.count - 1].timestamp <= new.measuredAt.retreated(by: retention / 12) {
            marks.append(.init(timestamp: new.measuredAt, written: new.measuredWritten))
        }
        return Array(marks[(marks.lastIndex { $0.timestamp <= horizon } ?? 0)...])
    }
}

/// The work that a measurement has left for the next one.
package enum MeasurementBacklog: Sendable {
    case empty
    /// A sweep that is finding nothing, or has failed.
    case routine
    /// The usage is outdated or too high until it is done.
    case urgent
}
