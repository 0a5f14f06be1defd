package import KVStore

/// A caller can use the leases that were granted to its own prefix, or to a longer one.
extension NamespaceView {
    package func grantLease(ttlSeconds: Int64) async throws -> Lease {
        try ttlSeconds.check("ttlSeconds", in: 1...namespace.maxLeaseSeconds)
        try checkNotWaiting()
        try checkSpace()
        return try await keys.admitted {
            let id = LeaseID(rawValue: try await database.snapshot().timestamp.rawValue)
            var lease = Lease(id: id, ttlSeconds: ttlSeconds, prefix: scope.prefix, renewedAt: .zero)
            do {
                lease.renewedAt = try await database.transact { transaction in
                    transaction.put(lease.encoded, at: layout.key(.leases, id))
                    try transaction.add(1, to: layout.key(.leaseCount), ceiling: Int64(ServiceLimits.leases))
                }.timestamp
            } catch TransactionError.refused {
                throw ServiceError(.limitExceeded, "A namespace has at most \(ServiceLimits.leases) leases.")
            }
            runtime.leases.insert(lease)
            runtime.countWritten(rows: 2, bytes: lease.encoded.count)
            return lease
        }
    }

    /// Restarts a lease's TTL. It works over the quota, and does not wait for admission.
    package func renewLease(_ id: LeaseID) async throws -> Lease {
        guard id.isValid(in: namespace.epoch) else { throw ServiceError.leaseNotFound }
        let lease = try await runtime.renewals.renew(id, for: scope.prefix)
        try runtime.checkCurrent(epoch: namespace.epoch, or: .leaseNotFound)
        runtime.countWritten(rows: 1, bytes: lease.encoded.count)
        return lease
    }

    /// Returns a lease, and the keys that will end with it. A closed lease is returned until its keys are gone.
    package func lease(_ id: LeaseID) async throws -> (lease: Lease, keys: [[UInt8]]) {
        try await keys.admitted {
            let snapshot = try await database.snapshot()
            let lease = try await self.lease(id, in: snapshot)
            var names: [[UInt8]] = []
            var memory: [Share] = []
            defer { withExtendedLifetime(memory) {} }
            try await snapshot.scanPages(layout.attachments(of: id), limit: 500) { page in
                // The row, its target and its mark each have the name.
                memory.append(try shares.reserve(bytes: page.reduce(0) { $0 + 3 * $1.key.count }))
                let attachments = try await Attachment.read(page, layout, snapshot)
                names += attachments.filter(\.isLive).compactMap { scope.known($0.target) }
                return true
            }
            return (lease, names)
        }
    }

    /// Returns a page of the leases, oldest first, and the last id that it covers if there are more.
    package func leases(after last: LeaseID?, limit: Int) async throws -> (leases: [Lease], next: LeaseID?) {
        try await keys.admitted {
            let range = layout.range(.leases).clamped(from: last.map { layout.key(.leases, $0) + [1] }, upTo: nil)
            var leases: [Lease] = []
            try await database.snapshot().scanPages(range, expecting: limit + 1) { page in
                leases += try page.map { try Lease($0) }.filter { $0.prefix.starts(with: scope.prefix) }
                return leases.count <= limit
            }
            return (Array(leases.prefix(limit)), leases.count > limit ? leases[limit - 1].id : nil)
        }
    }

    /// Ends a lease, and returns the timestamp by which it is gone with all its keys and locks.
    @discardableResult
    package func revokeLease(_ id: LeaseID) async throws -> Timestamp {
        try await keys.admitted {
            // If another caller closes the lease first, the second round helps to remove it.
            while true {
                let snapshot = try await database.snapshot()
                let lease = try await self.lease(id, in: snapshot)
                defer { runtime.leases.remove(id) }
                if let end = try await LeaseRemoval(database, layout).revoke(lease, in: snapshot) { return end }
            }
        }
    }

    /// Returns a lease that is open or closed.
    private func lease(_ id: LeaseID, in snapshot: Snapshot) async throws -> Lease {
        let found = try await snapshot.get([layout.key(.leases, id), layout.closedLease(id)])
        guard let closed = found[1] else { return try lease(id, stored: found[0]) }
        return try usable(Lease(EntryPage.Entry(key: layout.closedLease(id), entry: closed)))
    }

    /// - Throws: `leaseNotFound` unless the lease is open and the caller may use it.
    func lease(_ id: LeaseID, stored entry: StoredEntry?) throws -> Lease {
        guard let entry else { throw ServiceError.leaseNotFound }
        let lease = try usable(Lease(id, entry))
        runtime.leases.insert(lease)
        return lease
    }

    /// Returns a lease without a read, if the node knows it. The caller's commit must check that it is still open.
    func cachedLease(_ id: LeaseID) throws -> Lease? { try runtime.leases[id].map(usable) }

    private func usable(_ lease: Lease) throws -> Lease {
        guard lease.id.isValid(in: namespace.epoch), lease.prefix.starts(with: scope.prefix) else {
            throw ServiceError.leaseNotFound
        }
        // The request may have waited for a leader until after a recovery.
        try runtime.checkCurrent(epoch: namespace.epoch, or: .leaseNotFound)
        return lease
    }
}
