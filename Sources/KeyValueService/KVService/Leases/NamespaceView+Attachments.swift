import KVStore

/// Making keys and locks end with a lease or a TTL.
///
/// The attachments of a lease's former keys are pruned in the background. Pruning only at the limit could leave a lease
/// with one key thousands of rows to delete before its lock is free.
extension NamespaceView {
    /// Adds the rows that delete keys which the transaction writes.
    func setLifetimes(_ writes: [(key: [UInt8], lifetime: KeyLifetime)], in transaction: Transaction) async throws {
        var leased: [(key: [UInt8], id: LeaseID)] = []
        for (key, lifetime) in writes {
            switch lifetime {
            case .permanent: continue
            case .lease(let id): leased.append((key, id))
            case .seconds(let seconds): try await setExpiry(of: key, seconds: seconds, in: transaction)
            }
        }
        if leased.isEmpty { return }
        transaction.expect(leased.map { layout.attachment(of: $0.key, to: $0.id) })
        for lease in try await require(Set(leased.map(\.id)).sorted(), in: transaction) {
            for (key, id) in leased where id == lease.id { try await attach(key: key, to: lease, in: transaction) }
        }
    }

    /// Returns a lease, and makes the transaction commit only if it is still open.
    func require(_ id: LeaseID, in transaction: Transaction) async throws -> Lease {
        try await require([id], in: transaction)[0]
    }

    /// Reads those of the leases that the node does not know, in one round trip. Returns all in any order.
    private func require(_ ids: [LeaseID], in transaction: Transaction) async throws -> [Lease] {
        var leases = [Lease]()
        var unknown = [LeaseID]()
        for id in ids {
            if let lease = try cachedLease(id) { leases.append(lease) } else { unknown.append(id) }
        }
        if !unknown.isEmpty {
            // Outside the transaction, so that renewals do not conflict with it.
            let snapshot = try await database.snapshot(at: transaction.startTimestamp())
            let entries = try await snapshot.get(unknown.map { layout.key(.leases, $0) })
            leases += try zip(unknown, entries).map { try lease($0, stored: $1) }
        }
        for id in ids { transaction.check(layout.key(.leases, id), .exists) }
        return leases
    }

    /// Makes a key that the transaction writes end with a lease that it requires.
    func attach(key row: [UInt8], to lease: Lease, in transaction: Transaction) async throws {
        let isNew = try await transaction.get(layout.attachment(of: row, to: lease.id)) == nil
        try attach(key: row, to: lease, isNew: isNew, in: transaction)
    }

    /// Like ``attach(key:to:in:)``, for a caller that knows whether the attachment exists at the commit.
    func attach(key row: [UInt8], to lease: Lease, isNew: Bool, in transaction: Transaction) throws {
        try attach(row, to: lease, isNew: isNew, in: transaction)
        transaction.put([], at: layout.key(.marks, row[NamespaceKeys.headerBytes...]))
    }

    /// Makes a row that the transaction writes end with a lease. The caller checks that the lease exists at the commit.
    ///
    /// - Parameters:
    ///   - suffix: The rest of the row's key. A lease has one attachment for all rows that differ only in it.
    ///   - isNew: Whether the attachment does not exist at the commit.
    func attach(_ row: [UInt8], suffix: [UInt8] = [], to lease: Lease, isNew: Bool, in transaction: Transaction) throws
    {
        // Otherwise the lease's owner could see and delete keys outside its prefix.
        try KeyScope(base: scope.base, prefix: lease.prefix).check(Array(row[NamespaceKeys.headerBytes...]))
        transaction.put(suffix, at: layout.attachment(of: row, to: lease.id))
        // Even adding zero changes the counter's version, which is how a removal notices every new attachment.
        let counter = layout.key(.attachmentCounts, lease.id)
        try transaction.add(isNew ? 1 : 0, to: counter, ceiling: Int64(ServiceLimits.attachments))
        if isNew { runtime.leases.noteNewAttachment(to: lease.id) }
    }

    /// Runs a transaction again for each lease that refuses it for being full, after pruning that lease.
    func pruningFullLeases<Value>(_ transact: () async throws -> Value) async throws -> Value {
        var pruned: Set<LeaseID> = []
        while true {
            do {
                return try await transact()
            } catch TransactionError.refused(.boundReached, let key) where layout.table(of: key) == .attachmentCounts {
                let id = LeaseID(rawValue: NamespaceKeys.number(in: key))
                guard pruned.insert(id).inserted else { throw Self.leaseIsFull }
                try await pruneAttachments(of: id)
            }
        }
    }

    private static let leaseIsFull = ServiceError(
        .limitExceeded,
        "A lease has at most \(ServiceLimits.attachments) keys and locks. Use another lease."
    )

    /// Removes the attachments whose rows were deleted or written again before the call.
    func pruneAttachments(of id: LeaseID) async throws {
        do {
            try await runtime.leases.prune(id, through: database.snapshot().timestamp) {
                while true {
                    let pruning = try await LeaseRemoval(database, layout).prune(id)
                    if pruning.outdated == 0 || pruning.removed > 0 { return pruning }
                }
            }
        } catch TransactionError.unknown, TransactionError.conflict, TransactionError.snapshotTooOld {
            // The caller's own request has had no effect.
            throw TransactionError.overloaded
        }
    }

    /// Explains a refusal at one of the service's own rows.
    func rejection(at key: [UInt8]) -> ServiceError? {
        switch layout.table(of: key) {
        case .leases:
            runtime.leases.remove(LeaseID(rawValue: NamespaceKeys.number(in: key)))
            return .leaseNotFound
        case .locks: return .staleToken
        default: return nil
        }
    }
}
