package import KVStore

/// One key of a namespace with key metadata, and the present revision.
package struct CurrentRecord: Sendable {
    /// Nil if the key is absent.
    package let record: KeyRecord?
    package let revision: Timestamp

    fileprivate init(key: [UInt8], _ latest: LatestEntry) throws {
        record = try latest.entry.map { try KeyRecord(key: key, $0) }
        revision = latest.revision
    }
}

/// Linearizable reads of one key with its metadata. The store batches them, and finds the revision.
extension NamespaceView {
    /// Reads one key of the present revision.
    package func record(of key: [UInt8]) async throws -> (record: KeyRecord?, revision: Timestamp) {
        let row = try scope.stored(key)
        let current = try await keys.admitted(reading: 1) { try await CurrentRecord(key: key, latest(of: row)) }
        return (current.record, current.revision)
    }

    /// Starts ``record(of:)`` without a task. Returns nil, without calling `reply`, unless the request can be admitted
    /// at once and this node knows where the namespace's history starts.
    package func beginRecordRead(
        of key: [UInt8],
        trace: String? = nil,
        reply: @escaping @Sendable (Result<CurrentRecord, any Error>) -> Void
    ) -> Permit? {
        guard let direct = runtime.shared.direct, let floor = revisionFloor, let row = try? scope.stored(key),
            let permit = admitReadNow()
        else { return nil }
        direct.latest(of: row, revisionFloor: floor, trace: trace) { [self] latest in
            let result = Result { try CurrentRecord(key: key, latest.get()) }
            guard case .success = result else { return reply(result) }
            runtime.noteSuccess()
            if isKnownToExist { return reply(result) }
            confirmExists(with: direct) { reply($0.flatMap { result }) }
        }
        return permit
    }

    private func latest(of row: [UInt8]) async throws -> LatestEntry {
        guard let floor = revisionFloor else {
            // This also reads the start of the history, if there is one.
            let present = try await present()
            return LatestEntry(try await present.snapshot.get(row), revision: present.revision)
        }
        let latest = try await database.latest(of: row, revisionFloor: floor)
        try await confirmExists()
        return latest
    }

    /// The least revision of the present; nil until this node has read the ``HistoryRecord``. See ``revision(at:)``.
    private var revisionFloor: Timestamp? { runtime.revisions.since.map { max($0, namespace.epoch) } }
}
