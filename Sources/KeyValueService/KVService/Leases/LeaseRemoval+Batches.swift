import KVStore

/// The deletions that need not be atomic: keys of large leases, outdated attachments, and keys with a TTL.
extension LeaseRemoval {
    struct Pruning {
        /// The snapshot that it was based on.
        let timestamp: Timestamp
        var live = 0
        var outdated = 0
        /// Less than `outdated` if some were written meanwhile.
        var removed = 0
    }

    /// Deletes a closed lease, and returns a timestamp at which it is gone.
    ///
    /// The loop ends, because a row of a closed lease can refuse an attempt only by leaving the lease.
    func drain(_ closed: Lease) async throws -> Timestamp {
        var isPruned = false
        while true {
            let snapshot = try await database.snapshot()
            do {
                let outcome = try await remove([closed], in: snapshot)
                if outcome.large.isEmpty { return outcome.timestamp }
                if outcome.lacksSpace {
                    // Each further attempt at the whole rest would measure all its values again.
                    while try await removeFirstBatch(of: closed.id, in: database.snapshot()) {}
                    continue
                }
            } catch TransactionError.refused {
                continue
            }
            if isPruned {
                try await removeFirstBatch(of: closed.id, in: snapshot)
            } else {
                // Its live keys may still fit into one transaction.
                let pruning = try await prune(closed.id)
                isPruned = pruning.removed == pruning.outdated
            }
        }
    }

    /// Returns false if the lease has no attachments.
    @discardableResult
    private func removeFirstBatch(of id: LeaseID, in snapshot: Snapshot) async throws -> Bool {
        var rows: [EntryPage.Entry] = []
        try await snapshot.scanPages(layout.attachments(of: id), limit: ServiceLimits.atomicAttachments) { page in
            rows = page
            return page.isEmpty
        }
        // Keys sort before locks. The next holder of a lock must find none of them.
        let keys = rows.filter { layout.table(of: layout.target(of: $0)) == .data }
        _ = try await removeSome(of: Attachment.read(keys.isEmpty ? rows : keys, layout, snapshot), from: id)
        return !rows.isEmpty
    }

    /// Removes the attachments of a lease whose rows were deleted or written again. It does not conflict with new ones.
    func prune(_ id: LeaseID) async throws -> Pruning {
        let snapshot = try await database.snapshot()
        var pruning = Pruning(timestamp: snapshot.timestamp)
        try await snapshot.scanPages(layout.attachments(of: id), limit: 2 * ServiceLimits.atomicAttachments) { page in
            let outdated = try await Attachment.read(page, layout, snapshot).filter { !$0.isLive }
            pruning.live += page.count - outdated.count
            pruning.outdated += outdated.count
            for batch in outdated.batches(of: ServiceLimits.atomicAttachments) {
                pruning.removed += try await removeSome(of: batch, from: id).count
            }
            return true
        }
        return pruning
    }

    /// Deletes a page of the keys whose TTL has ended.
    ///
    /// - Parameter earliest: No key is due before it.
    /// - Returns: The new value for `earliest`, or nil if no key has a TTL; and the number of deleted keys.
    func expireKeys(from earliest: Timestamp) async throws -> (earliest: Timestamp?, deleted: Int) {
        let snapshot = try await database.snapshot()
        let range = layout.range(.expiries).clamped(from: layout.key(.expiries, earliest.rawValue.bytes), upTo: nil)
        let page = try await snapshot.scan(range, limit: ServiceLimits.atomicAttachments)
        func due(_ key: [UInt8]) -> Timestamp {
            Timestamp(NamespaceKeys.number(in: key + [UInt8](repeating: 0, count: 8)))
        }
        let rows = Array(page.entries.prefix { due($0.key) <= snapshot.timestamp })
        let removed = try await removeSome(of: Attachment.read(rows, layout, snapshot), from: nil)
        let removedKeys = Set(removed.map(\.key))
        let next = page.entries.first { !removedKeys.contains($0.key) }?.key ?? page.next
        return (next.map(due), removed.count(where: \.isLive))
    }

    /// Returns those that it has removed. It goes on until a batch fails, because reading them again would read their
    /// values from the disk.
    func removeSome(of attachments: [Attachment], from lease: LeaseID?) async throws -> [Attachment] {
        var removed: [Attachment] = []
        while removed.count < attachments.count {
            do {
                let batch = try await removeBatch(of: Array(attachments[removed.count...]), from: lease)
                removed += batch.removed
                if !batch.isWhole { break }
            } catch  where !removed.isEmpty {
                // The next attempt meets the error again.
                break
            }
        }
        return removed
    }

    /// A row that was written meanwhile holds up only a few of its neighbours.
    private func removeBatch(
        of attachments: [Attachment],
        from lease: LeaseID?
    ) async throws -> (removed: [Attachment], isWhole: Bool) {
        var isRemoved = false
        let batch = try await attachments.deleteFirstBatch(sizedBy: \.valueBytes) {
            isRemoved = try await removeAll($0, from: lease)
        }
        if isRemoved { return (batch, true) }
        if batch.count == 1 { return ([], false) }
        return try await withThrowingTaskGroup(of: [Attachment].self) { group in
            for part in batch.smallerBatches { group.addTask { try await removeAll(part, from: lease) ? part : [] } }
            var removed: [Attachment] = []
            for try await part in group { removed += part }
            return (removed, false)
        }
    }

    private func removeAll(_ attachments: [Attachment], from lease: LeaseID?) async throws -> Bool {
        do {
            _ = try await database.transact { transaction in
                for attachment in attachments { attachment.remove(in: transaction) }
                if let lease {
                    try transaction.add(-Int64(attachments.count), to: layout.key(.attachmentCounts, lease))
                }
                // The parts of one lease must not use up the space in which others could end whole.
                if lease != nil, attachments.allSatisfy({ $0.valueBytes <= Attachment.smallValueBytes }) {
                    transaction.allowExpiryReserve()
                } else {
                    transaction.allowDiskReserve()
                }
            }
            return true
        } catch TransactionError.refused {
            return false
        }
    }
}
