import KVStore

/// Removing the rows of deleted namespaces.
///
/// No request may mistake a purge for deletions within a namespace that exists. So it begins only when every node has
/// stopped trusting a catalog with that namespace, and a request that has lasted longer confirms its namespace.
extension NamespaceService {
    /// The time from when a node sees a deletion until it may purge: ``maxStaleness``, and the timeouts of a request.
    static let purgeDelay = Duration.seconds(10)
    /// Longer than a node with an outdated catalog can still commit to a deleted namespace.
    private static let lateCommitWindow = Duration.seconds(150)

    /// Deletes the rows in ordinary transactions, so that backups see it. The first call that begins after
    /// ``lateCommitWindow`` also removes the namespace's last traces.
    func purge(_ deleted: Catalog.Deleted) async throws {
        let layout = NamespaceKeys(deleted.id)
        // Every grant needs an open lease, so the deletion of a lock's holder cannot pass the lock on.
        try await purge(layout.range(.leases))
        let began = try await database.snapshot().timestamp
        try await purge(layout.all)
        guard deleted.deletedAt.advanced(by: Self.lateCommitWindow) <= began else { return }
        _ = try await database.transact { transaction in
            for table in [Catalog.Table.usage, .written, .outcomes, .ledger, .deleted] {
                transaction.delete(Catalog.key(table, deleted.id))
            }
        }
    }

    /// Each page has its own snapshot, because a purge can take longer than the history is kept.
    private func purge(_ range: KeyRange) async throws {
        var next: [UInt8]? = range.lower
        while let lower = next {
            let limit = ScanLimit(entries: 900, valueBytes: 0)
            let page = try await database.snapshot().scan(KeyRange(lower, range.upper), limit)
            var rest = page.entries
            while !rest.isEmpty {
                try Task.checkCancellation()
                let batch = try await rest.deleteFirstBatch(sizedBy: \.entry.storedBytes) { batch in
                    _ = try await database.transact { transaction in
                        for item in batch { transaction.delete(item.key) }
                    }
                }
                rest.removeFirst(batch.count)
                // The log is shared with gifts.
                try await sleep(shared.throttle.spacing == nil ? .milliseconds(20) : .seconds(1))
            }
            next = page.next
        }
    }
}

extension NamespaceView {
    /// Proves that no purge has begun, so that every timestamp which the caller has obtained precedes it. This needs a
    /// read only if the node's catalog is outdated, as after a pause.
    func confirmExists() async throws {
        if isKnownToExist { return }
        try checkExists(try await database.latest(of: Catalog.key(of: namespace.name)))
    }

    /// Like ``confirmExists()``, without a task.
    func confirmExists(with direct: any DirectBackend, reply: @escaping @Sendable (Result<Void, any Error>) -> Void) {
        direct.latest(of: Catalog.key(of: namespace.name), revisionFloor: nil, trace: nil) { [self] result in
            reply(Result { try checkExists(result.get().entry) })
        }
    }

    /// Whether ``confirmExists()`` would succeed without a read.
    var isKnownToExist: Bool { runtime.shared.isCatalogTrusted && !runtime.isRetired }

    private func checkExists(_ catalogEntry: StoredEntry?) throws {
        guard let catalogEntry, try Namespace(catalogEntry, epoch: namespace.epoch).id == namespace.id
        else { throw ServiceError(.namespaceNotFound) }
    }
}
