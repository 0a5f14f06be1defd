import KVStore

/// Measuring namespaces.
extension NamespaceService {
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

    /// Whether a namespace's usage may have changed enough for another measurement. Even an idle namespace is
    /// measured well within the retention, so that its next writes can be read from the history.
    func needsMeasuring(_ usage: NamespaceUsage, hasRequests: Bool) -> Bool {
        let age =
            Duration.milliseconds(database.estimatedNow.milliseconds) - .milliseconds(usage.measuredAt.milliseconds)
        let hasHistory =
            usage.marks.first?.written != usage.written || usage.marks.first?.writtenOutcomes != usage.outcomes.written
        return hasRequests || usage.written != usage.measuredWritten
            || age >= options.retention / (hasHistory ? 12 : 3)
    }

    /// Updates a namespace's stored usage, and removes its expired outcomes and outdated expiries.
    ///
    /// - Parameter timeSlice: Limits each scan or sweep, which the next call then continues on any node.
    @discardableResult
    package func measure(_ id: NamespaceID, timeSlice: Duration? = nil) async throws -> MeasurementBacklog {
        var measurement = try await UsageMeasurement(of: id, timeSlice: timeSlice, self)
        return try await measurement.run()
    }
}
