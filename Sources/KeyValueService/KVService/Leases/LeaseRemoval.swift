import KVStore

/// The transactions that end leases. They may use the disk reserve, and any number of nodes may run them at once.
///
///     open ──close──▶ closed ──remove──▶ ended
///                       └── batches of keys, while more remain than one transaction deletes, or the disks can copy
///
/// A removal must know all attachments, so it fails if one is added after its read, and busy writers can make it fail
/// forever. Closing reads nothing, so it only has to wait for its turn. It moves the lease to another key, which fails
/// the check of every later renewal and attachment.
///
/// Every use of a lease already checks that its row exists, so closing adds no check to a put. A flag in the row would
/// make puts conflict with renewals. A revocation first tries to remove the lease without closing it, because its
/// holder has usually stopped writing.
struct LeaseRemoval {
    /// The result of an attempt. The leases that it does not mention were renewed, closed or ended by others.
    struct Outcome {
        var ended = 0
        /// The commit, or else the snapshot.
        var timestamp: Timestamp
        /// Those that did not fit into the same transaction.
        var remaining: [Lease] = []
        /// Those that do not fit into any transaction, or whose values the disks cannot copy at once.
        var large: [Lease] = []
        /// Whether the disks have refused one of them.
        var lacksSpace = false
    }

    private struct Candidate {
        let lease: Lease
        let counter: StoredEntry?
        var attachments: [Attachment] = []

        var count: Int { Int(counter?.sum ?? 0) }
        var isLarge: Bool { count > ServiceLimits.atomicAttachments }
        var operations: Int { 4 + Attachment.operations * count }
        var valueBytes: Int { attachments.reduce(0) { $0 + $1.valueBytes } }
    }

    /// The most leases that one call takes.
    static let batchSize = 240
    /// Short, so that an expiry which an outage has held up does not take effect during the grace period.
    static let timeout = Duration.seconds(2)

    let database: Database
    let layout: NamespaceKeys

    init(_ database: Database, _ layout: NamespaceKeys) {
        self.database = database
        self.layout = layout
    }

    // MARK: Expiry and revocation

    /// Closes the leases that were not renewed since their versions, and returns all that are ready for removal.
    func close(_ due: [Lease]) async throws -> [Lease] {
        var open = due.filter { !$0.isClosed }
        while true {
            do {
                return try await close(open) { .hasVersion($0.renewedAt) } + due.filter(\.isClosed)
            } catch TransactionError.refused {
                let versions = try await database.snapshot().versions(of: open.map { layout.key(of: $0) })
                open = zip(open, versions).filter { $0.version == $1 }.map(\.0)
            }
        }
    }

    /// Deletes as many of the closed leases as one transaction can.
    func expire(_ closed: [Lease]) async throws -> Outcome { try await remove(closed, in: database.snapshot()) }

    /// Ends a lease of the snapshot, even if it is renewed meanwhile. Returns nil if another caller closes it first.
    func revoke(_ lease: Lease, in snapshot: Snapshot) async throws -> Timestamp? {
        do {
            // Most holders have stopped writing, so one commit is enough.
            let outcome = try await remove([lease], in: snapshot)
            if outcome.ended > 0 { return outcome.timestamp }
        } catch TransactionError.refused, TransactionError.conflict {
            // A writer has come between, so the lease must be closed first.
        }
        return try await closeAndDrain(lease, if: .exists)
    }

    /// Ends a lease of any size. Returns nil if it is open and the condition on its row fails.
    func closeAndDrain(_ lease: Lease, if condition: TransactionDraft.Condition) async throws -> Timestamp? {
        let closed: Lease
        do {
            closed = lease.isClosed ? lease : try await close([lease]) { _ in condition }[0]
        } catch TransactionError.refused {
            return nil
        }
        do {
            return try await drain(closed)
        } catch let error as TransactionError where !lease.isClosed && error != .diskFull {
            // Other errors would tell the caller that nothing has changed. A full disk must be named, because
            // repeating the request does not help.
            throw TransactionError.unknown
        }
    }

    // MARK: Steps

    private func close(_ leases: [Lease], if condition: (Lease) -> TransactionDraft.Condition) async throws -> [Lease] {
        let isRevocation = leases.allSatisfy { condition($0) == .exists }
        let committed = try await database.transact(patience: isRevocation ? .seconds(5) : Self.timeout) {
            transaction in
            for lease in leases {
                transaction.check(layout.key(of: lease), condition(lease))
                transaction.delete(layout.key(of: lease))
                transaction.put(lease.encodedAsClosed, at: layout.closedLease(lease.id))
            }
            transaction.allowExpiryReserve()
        }
        return leases.map { $0.closed(at: committed.timestamp) }
    }

    /// Deletes as many of the leases as one transaction can, each with all its keys and locks.
    ///
    /// - Throws: `refused` if one of their rows has changed since the snapshot.
    func remove(_ leases: [Lease], in snapshot: Snapshot) async throws -> Outcome {
        let candidates = try await unchanged(leases, in: snapshot)
        let small = candidates.filter { !$0.isLarge }
        var outcome = Outcome(timestamp: snapshot.timestamp, large: candidates.filter(\.isLarge).map(\.lease))
        if small.isEmpty { return outcome }
        let fitting = small.prefix(costing: TransactionLimits.operations - 1, \.operations)
        let batch = try await withAttachments(fitting, in: snapshot).prefix(
            costing: Attachment.batchBytes,
            \.valueBytes
        )
        outcome.remaining = small.dropFirst(batch.count).map(\.lease)
        do {
            outcome.timestamp = try await commitRemoval(of: batch)
            outcome.ended = batch.count
        } catch TransactionError.diskFull where batch.count == 1 && !batch[0].attachments.isEmpty {
            outcome.large.append(batch[0].lease)
            outcome.lacksSpace = true
        }
        return outcome
    }

    private func commitRemoval(of batch: [Candidate]) async throws -> Timestamp {
        try await database.transact { transaction in
            for candidate in batch {
                let lease = candidate.lease
                let counter = layout.key(.attachmentCounts, candidate.lease.id)
                transaction.check(layout.key(of: lease), .hasVersion(lease.version))
                transaction.check(counter, candidate.counter.map { .hasVersion($0.version) } ?? .isAbsent)
                try delete(lease, with: candidate.attachments, in: transaction)
            }
        }.timestamp
    }

    private func unchanged(_ leases: [Lease], in snapshot: Snapshot) async throws -> [Candidate] {
        let found = try await snapshot.get(
            leases.flatMap { [layout.key(of: $0), layout.key(.attachmentCounts, $0.id)] }
        )
        return leases.indices.filter { found[2 * $0]?.version == leases[$0].version }
            .map { Candidate(lease: leases[$0], counter: found[2 * $0 + 1]) }
    }

    private func withAttachments(_ candidates: [Candidate], in snapshot: Snapshot) async throws -> [Candidate] {
        let ranges = candidates.filter { $0.count > 0 }.map { layout.attachments(of: $0.lease.id) }
        if ranges.isEmpty { return candidates }
        var rows: [EntryPage.Entry] = []
        for (range, page) in zip(ranges, try await snapshot.scan(ranges, limit: 1_000)) {
            rows += page.next == nil ? page.entries : try await snapshot.entries(in: range)
        }
        let attachments = try await Attachment.read(rows, layout, snapshot)
        let byLease = Dictionary(grouping: attachments) { NamespaceKeys.number(in: $0.key) }
        return candidates.map {
            Candidate(lease: $0.lease, counter: $0.counter, attachments: byLease[$0.lease.id.rawValue] ?? [])
        }
    }

    private func delete(_ lease: Lease, with attachments: [Attachment], in transaction: Transaction) throws {
        for attachment in attachments { attachment.remove(in: transaction) }
        transaction.delete(layout.key(of: lease))
        transaction.delete(layout.key(.attachmentCounts, lease.id))
        try transaction.add(-1, to: layout.key(.leaseCount))
        transaction.allowExpiryReserve()
    }
}
