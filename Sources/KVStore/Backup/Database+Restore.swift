extension Database {
    /// Writes entries of a backup with their original versions. The call is not atomic, but it can be repeated.
    ///
    /// The writes are dated in the past, so no other reader or writer may use these keys until the restore is complete.
    ///
    /// - Parameters:
    ///   - entries: In key order.
    ///   - origin: The backup's timestamp.
    ///   - start: A timestamp at which the restore was known to be incomplete. It keeps a delayed call from reviving a
    ///     key that was deleted since: either the tombstone is still there, or `start` is below the safe point.
    /// - Throws: `refused` if a key has another version, or if `origin` is not in this cluster's past.
    package func restore(_ entries: [EntryPage.Entry], from origin: Timestamp, start: Timestamp) async throws {
        while true {
            let drafts = drafts(of: entries, from: origin, start: start)
            let ranges = drafts.map { partitionRange(of: $0.primary) }
            do {
                return try await commit(drafts)
            } catch {
                // A partition that was split meanwhile no longer takes its transaction.
                guard drafts.map({ partitionRange(of: $0.primary) }) != ranges else { throw error }
            }
        }
    }

    private func commit(_ drafts: [TransactionDraft]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (index, draft) in drafts.enumerated() {
                if index >= Self.concurrentRestores { try await group.next() }
                group.addTask { [backend] in
                    _ = try await backend.commit(draft, backend.attempt(age: nil), patience: .seconds(10))
                }
            }
            try await group.waitForAll()
        }
    }

    private static let concurrentRestores = 8
    /// Leaves space in a command for one more entry of the greatest size.
    private static let restoreBatchBytes = 1 << 20

    /// Divides entries into transactions of one partition each.
    private func drafts(of entries: [EntryPage.Entry], from origin: Timestamp, start: Timestamp) -> [TransactionDraft] {
        var drafts: [TransactionDraft] = []
        var rest = entries[...]
        while let first = rest.first {
            let partition = partitionRange(of: first.key)
            var bytes = 0
            let part = rest.prefix(TransactionLimits.operations).prefix { entry in
                defer { bytes += entry.sizeBytes }
                return bytes < Self.restoreBatchBytes && partition?.contains(entry.key) != false
            }
            rest = rest.dropFirst(part.count)
            var draft = TransactionDraft(
                start: start,
                changes: part.map { item in
                    switch item.entry.content {
                    case .bytes(let value): TransactionDraft.Change(key: item.key, .insert(value))
                    case .counter(let sum): TransactionDraft.Change(key: item.key, .add(TransactionDraft.Addition(sum)))
                    }
                }
            )
            draft.origin = DraftOrigin(timestamp: origin, versions: part.map(\.entry.version))
            drafts.append(draft)
        }
        return drafts
    }
}
