internal import KVStore

/// Measuring namespaces.
extension NamespaceService {
    /// So many that the leader reads them off its loop.
    private static let scanEntries = 2_500

    /// Adds the bytes that this node has written to the namespaces' counters.
    package func flushUsage() async throws {
        let pending = lastViews.map { ($0, $0.runtime.takeWrittenBytes(), $0.runtime.takeOutcomeBytes()) }
        do {
            _ = try await database.transact { transaction in
                for (view, data, outcomes) in pending {
                    for (table, bytes) in [(Catalog.Table.written, data), (.outcomes, outcomes)] where bytes > 0 {
                        try transaction.add(Int64(bytes), to: Catalog.key(table, view.namespace.id))
                    }
                }
            }
        } catch {
            guard error as? TransactionError != .unknown else { throw error }
            for (view, data, outcomes) in pending {
                view.runtime.countWritten(rows: 0, bytes: data)
                view.runtime.countOutcomes(bytes: outcomes)
            }
            throw error
        }
    }

    /// Whether a namespace's usage may have changed enough for another scan.
    func needsMeasuring(_ usage: NamespaceUsage, hasRequests: Bool) -> Bool {
        let age =
            Duration.milliseconds(database.estimatedNow.milliseconds) - .milliseconds(usage.measuredAt.milliseconds)
        let hasHistory =
            usage.marks.first?.written != usage.written || usage.marks.first?.writtenOutcomes != usage.outcomes.written
        return hasRequests || usage.written != usage.measuredWritten || age >= options.retention / (hasHistory ? 12 : 1)
    }

    /// Scans a namespace, stores its usage, and removes the expired records of its transactions.
    package func measure(_ id: NamespaceID) async throws {
        let (layout, snapshot) = (NamespaceKeys(id), try await database.snapshot())
        let stored = try await snapshot.get([
            Catalog.key(.usage, id), Catalog.key(.written, id), Catalog.key(.outcomes, id),
        ])
        var usage = NamespaceUsage()
        (usage.measuredAt, usage.measuredWritten) = (snapshot.timestamp, stored[1]?.sum ?? 0)
        usage.marks = marks(try stored[0].map { try NamespaceUsage($0) }, usage, createdAt: id.createdAt)
        usage.outcomes.measuredWritten = stored[2]?.sum ?? 0
        usage.markOutcomes(of: usage)
        if let previous = stored[0] { usage.markOutcomes(of: try NamespaceUsage(previous)) }
        let level = database.level
        try await snapshot.scanPages(layout.all, limit: Self.scanEntries, valueBytes: TransactionRecord.maxHeaderBytes)
        { page in
            try Task.checkCancellation()
            var expired: [EntryPage.Entry] = []
            for item in page {
                let table = layout.table(of: item.key)
                if table == .transactions, hasExpired(outcome: item.entry, at: snapshot.timestamp) {
                    expired.append(item)
                } else {
                    usage.count(item, of: table, level: level)
                }
            }
            try await deleteUnchanged(expired)
            return true
        }
        if let view = lastViews.first(where: { $0.namespace.id == id }) {
            let previous = try stored[0].map { try NamespaceUsage($0) }
            usage.compacted = try await view.compactedUsage(of: usage, after: previous, in: snapshot)
        }
        _ = try await database.transact { transaction in
            transaction.check(Catalog.key(.deleted, id), .isAbsent)
            transaction.check(Catalog.key(.usage, id), stored[0].map { .hasVersion($0.version) } ?? .isAbsent)
            transaction.put(usage.encoded(at: level), at: Catalog.key(.usage, id))
            transaction.allowDiskReserve()
        }
    }

    private func hasExpired(outcome: StoredEntry, at now: Timestamp) -> Bool {
        let asked = TransactionRecord.keptSeconds(of: outcome).map { Duration.seconds($0) }
        return outcome.version < now.retreated(by: min(asked ?? options.outcomeRetention, options.outcomeRetention))
    }

    /// Keeps about a dozen marks for the retained history, and the last one before it.
    private func marks(_ old: NamespaceUsage?, _ new: NamespaceUsage, createdAt: Timestamp) -> [NamespaceUsage.Mark] {
        var marks = old.flatMap { $0.marks.isEmpty ? nil : $0.marks } ?? [.init(timestamp: createdAt, written: 0)]
        let horizon = new.measuredAt.retreated(by: options.retention)
        if let old, old.measuredAt <= horizon, old.measuredWritten == new.measuredWritten {
            marks.append(.init(timestamp: old.measuredAt, written: old.measuredWritten))
        }
        if marks[marks.count - 1].timestamp <= new.measuredAt.retreated(by: options.retention / 12) {
            marks.append(.init(timestamp: new.measuredAt, written: new.measuredWritten))
        }
        return Array(marks[(marks.lastIndex { $0.timestamp <= horizon } ?? 0)...])
    }

    /// An id that another node has collected may have been used again.
    private func deleteUnchanged(_ records: [EntryPage.Entry]) async throws {
        for start in stride(from: 0, to: records.count, by: 500) {
            _ = try await database.transact { transaction in
                for record in records[start...].prefix(500) {
                    transaction.check(record.key, .hasVersion(record.entry.version))
                    transaction.delete(record.key)
                }
                transaction.allowDiskReserve()
            }
        }
    }
}
