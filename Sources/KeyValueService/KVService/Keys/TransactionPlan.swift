import KVStore

/// A validated ``TransactionRequest`` with the store's keys.
struct TransactionPlan {
    let request: TransactionRequest
    let store: KeyStore
    let reads: [[UInt8]]
    let rangeReads: [KeyRange]
    let checks: [[UInt8]]
    let rangeChecks: [KeyRange]
    let rangeDeletions: [KeyRange]
    let writes: [[UInt8]]

    init(_ request: TransactionRequest, _ store: KeyStore) throws {
        let scope = store.scope
        self.request = request
        self.store = store
        reads = try request.reads.map { try scope.stored($0) }
        rangeReads = try request.rangeReads.map { try scope.stored($0.keys) }
        checks = try request.checks.map { try scope.stored($0.key) }
        rangeChecks = try request.rangeChecks.map { try scope.stored(whole: $0.keys) }
        rangeDeletions = try request.rangeDeletions.map { try scope.stored($0) }
        writes = try request.writes.map { try scope.stored($0.key) }
        guard request.writes.allSatisfy({ $0.bytes - $0.key.count <= store.maxValueBytes }) else {
            throw ServiceError.invalid("value", "must be at most \(store.maxValueBytes) bytes")
        }
        for check in request.lockChecks { try scope.check(lockName: check.name) }
        for case .seconds(let seconds) in request.writes.map(\.lifetime) {
            try seconds.check("ttlSeconds", in: ServiceLimits.keySeconds)
        }
        try request.identity?.keptSeconds?.check("idSeconds", in: ServiceLimits.idSeconds)
        let isPlain = request.lockChecks.isEmpty && request.writes.allSatisfy { $0.lifetime == .permanent }
        precondition(isPlain || store.view != nil, "only a namespace has leases and locks")
    }

    /// About how many rows a commit adds, apart from its outcome.
    var rows: Int {
        request.writes.reduce(0) { $0 + ($1.lifetime == .permanent ? 1 : 4) }
    }

    func run(in transaction: Transaction) async throws -> TransactionResult.Reads {
        let share = await reserveRead()
        defer { withExtendedLifetime(share) {} }
        let (found, deletions) = try await read(from: transaction)
        if !rangeChecks.isEmpty { try await checkRanges(in: transaction) }
        for check in request.lockChecks { try await store.view?.require(check.token, holds: check.name, transaction) }
        for (key, check) in zip(checks, request.checks) { transaction.check(key, check.condition) }
        try write(after: deletions, in: transaction)
        try await store.view?.setLifetimes(Array(zip(writes, request.writes.map(\.lifetime))), in: transaction)
        if request.hasWrites, !request.addsData { transaction.allowDiskReserve() }
        // One operation is reserved for the record.
        guard transaction.operationCount < TransactionLimits.operations else { throw Self.tooManyOperations }
        if let identity = request.identity {
            let record = TransactionRecord(rejection: nil, of: identity)
            try transaction.insert(record.encoded, at: store.recordKey(of: identity.id))
        }
        try await store.view?.removeExpiries(replacedBy: request.writes, in: transaction)
        return found
    }

    private func write(after deletions: [EntryPage.Entry], in transaction: Transaction) throws {
        // A put after the transaction's own deletion is a first write, but an addition after it would be refused.
        var counters: Set<[UInt8]> = []
        for case (let key, .add) in zip(writes, request.writes.lazy.map(\.kind)) { counters.insert(key) }
        var replaced: [[UInt8]: StoredEntry] = [:]
        for item in deletions {
            if counters.contains(item.key) { replaced[item.key] = item.entry } else { transaction.delete(item.key) }
        }
        for (key, write) in zip(writes, request.writes) {
            var change = write.kind
            if case .add(let addition) = change, let old = replaced[key] {
                change = .add(try Self.combine(deletionOf: old, with: addition))
            }
            try store.scope.write(change, at: key, lifetime: write.lifetime, in: transaction)
        }
    }

    /// Returns one change with the effect of both, because a commit changes a key only once. The commit validates the
    /// deleted range, and so the old entry. It refuses a change between bytes and a counter.
    private static func combine(
        deletionOf old: StoredEntry,
        with addition: TransactionDraft.Addition
    ) throws -> TransactionDraft.Addition {
        let (delta, overflows) = addition.delta.subtractingReportingOverflow(old.sum ?? 0)
        guard !overflows else {
            throw ServiceError(.limitExceeded, "A transaction changes a counter by less than 2^63. Delete it first.")
        }
        return TransactionDraft.Addition(delta, floor: addition.floor, ceiling: addition.ceiling)
    }

    // MARK: Errors

    static let tooManyOperations = ServiceError(
        .limitExceeded,
        """
        A transaction has at most \(TransactionLimits.operations - 1) operations. A range counts as one, and so does \
        each of its keys that is deleted. A write with a lease counts as four, and one with a TTL as three.
        """
    )

    /// Converts a final rejection by the store. Other errors are returned as they are.
    func mapped(_ error: TransactionError) -> any Error {
        switch error {
        case .conflict(key: []): TransactionError.overloaded
        case .conflict(let key): ServiceError(.conflict, key: store.scope.known(key) ?? [])
        case .refused(_, let key) where key == request.identity.map({ store.recordKey(of: $0.id) }):
            ServiceError(.idReused)
        case .refused(let refusal, let key): rejection(refusal, at: key)
        case .invalid(let error): ServiceError(.limitExceeded, "The \(error.field) \(error.rule).")
        case .snapshotTooOld where request.rangeChecks.contains(where: { $0.condition != .isEmpty }):
            ServiceError(.cursorExpired, "The time of unchangedSince is older than the retained history.")
        default: error
        }
    }

    private func rejection(_ refusal: TransactionError.Refusal, at key: [UInt8]) -> ServiceError {
        if let rejection = store.view?.rejection(at: key) { return rejection }
        let code: ServiceError.Code =
            switch refusal {
            case .checkFailed: .checkFailed
            case .boundReached: .boundReached
            case .wrongType: .wrongType
            }
        return ServiceError(code, key: store.scope.known(key) ?? [])
    }
}
