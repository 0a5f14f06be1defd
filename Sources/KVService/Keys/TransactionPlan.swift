internal import KVStore

/// A validated ``TransactionRequest`` with the store's keys.
struct TransactionPlan {
    let request: TransactionRequest
    private let store: KeyStore
    private let reads: [[UInt8]]
    private let rangeReads: [KeyRange]
    private let checks: [[UInt8]]
    private let rangeChecks: [KeyRange]
    private let rangeDeletions: [KeyRange]
    private let writes: [[UInt8]]

    /// Every replica validates a range by reading all of its rows, so deleted keys are limited too.
    static let maxScans = 16

    init(_ request: TransactionRequest, _ store: KeyStore) throws {
        let scope = store.scope
        (self.request, self.store) = (request, store)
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
        if request.hasRanges, store.database.level < .namespaces { throw ServiceError.upgradeNotFinished }
        let isPlain = request.lockChecks.isEmpty && request.writes.allSatisfy { $0.lifetime == .permanent }
        precondition(isPlain || store.view != nil, "only a namespace has leases and locks")
    }

    /// About how many rows a commit adds, apart from its outcome.
    var rows: Int {
        request.writes.reduce(0) { $0 + ($1.lifetime == .permanent ? 1 : 4) }
    }

    func run(in transaction: Transaction) async throws -> TransactionResult.Reads {
        let (found, deletions) = try await read(from: transaction)
        for (range, check) in zip(rangeChecks, request.rangeChecks) {
            try await self.check(range, check.condition, in: transaction)
        }
        for check in request.lockChecks { try await store.view?.require(check.token, holds: check.name, transaction) }
        for (key, check) in zip(checks, request.checks) { transaction.check(key, check.condition) }
        let written = Set(deletions.isEmpty ? [] : writes)
        for key in deletions where !written.contains(key) { transaction.delete(key) }
        for (key, write) in zip(writes, request.writes) {
            let change = try await store.scope.stored(write.kind, at: key, lifetime: write.lifetime, in: transaction)
            try Self.apply(change, to: key, in: transaction)
        }
        try await store.view?.setLifetimes(Array(zip(writes, request.writes.map(\.lifetime))), in: transaction)
        if request.hasWrites, !request.addsData { transaction.allowDiskReserve() }
        // One operation is reserved for the record.
        guard transaction.operationCount < TransactionLimits.operations else { throw Self.tooManyOperations }
        if let identity = request.identity {
            let record = TransactionRecord(rejection: nil, of: identity, level: transaction.level)
            try transaction.insert(record.encoded, at: store.recordKey(of: identity.id))
        }
        return found
    }

    static func apply(_ kind: TransactionDraft.Change.Kind, to key: [UInt8], in transaction: Transaction) throws {
        switch kind {
        case .put(let value): transaction.put(value, at: key)
        case .insert(let value): try transaction.insert(value, at: key)
        case .delete: transaction.delete(key)
        case .add(let addition):
            try transaction.add(addition.delta, to: key, floor: addition.floor, ceiling: addition.ceiling)
        }
    }

    // MARK: Reading

    /// Returns the results of the reads, and the keys of the ranges to delete.
    func read(from source: some EntrySource) async throws -> (reads: TransactionResult.Reads, deletions: [[UInt8]]) {
        var found = TransactionResult.Reads()
        func count(_ key: [UInt8], _ entry: StoredEntry?) throws {
            found.bytes += key.count + (entry?.valueBytes ?? 0)
            guard found.bytes <= ServiceLimits.readBytes else { throw ServiceError(.tooMuchRead) }
        }
        for key in reads {
            let entry = try await source.get(key).map(store.scope.plain)
            try count(key, entry)
            found.entries.append(entry)
        }
        for (range, read) in zip(rangeReads, request.rangeReads) {
            var items: [EntryPage.Entry] = []
            var hasMore = false
            try await Self.scan(range, in: source, limit: read.limit + 1) { item in
                hasMore = items.count == read.limit
                if hasMore { return }
                try count(item.key, item.entry)
                items.append(item)
            }
            found.ranges.append((store.scope.items(items), hasMore))
        }
        var deletions: [[UInt8]] = []
        for range in rangeDeletions {
            let keys = try await Self.versions(in: range, of: source).map(\.key)
            found.deleted.append(keys.count)
            deletions += keys
            guard deletions.count <= ServiceLimits.rangeKeys else { throw Self.tooManyKeys }
        }
        return (found, deletions)
    }

    private func check(
        _ range: KeyRange,
        _ condition: TransactionRequest.RangeCondition,
        in transaction: Transaction
    ) async throws {
        var offender: [UInt8]?
        switch condition {
        case .isEmpty: try await Self.scan(range, in: transaction, limit: 1) { offender = $0.key }
        case .isUnchanged(let since):
            let snapshot = try await store.snapshot(at: since, field: "unchangedSince")
            let (then, now) = try await (
                Self.versions(in: range, of: snapshot), Self.versions(in: range, of: transaction)
            )
            let changed = Set(then).symmetricDifference(now).map(\.key)
            offender = changed.min { KeyOrder.compare($0, $1) < 0 }
        }
        if let offender { throw TransactionError.refused(.checkFailed, key: offender) }
    }

    private struct Version: Hashable {
        let key: [UInt8]
        let timestamp: Timestamp
    }

    private static func versions(in range: KeyRange, of source: some EntrySource) async throws -> [Version] {
        var versions: [Version] = []
        try await scan(range, in: source, limit: ServiceLimits.rangeKeys + 1) { item in
            versions.append(Version(key: item.key, timestamp: item.entry.version))
        }
        guard versions.count <= ServiceLimits.rangeKeys else { throw tooManyKeys }
        return versions
    }

    /// Passes the first `limit` entries of a range to `body`.
    private static func scan(
        _ range: KeyRange,
        in source: some EntrySource,
        limit: Int,
        _ body: (EntryPage.Entry) throws -> Void
    ) async throws {
        var (rest, left) = (range, limit)
        for scans in 0..<maxScans {
            // Past deleted keys, longer scans make more progress.
            let page = try await source.scan(rest, limit: scans == 0 ? left : ServiceLimits.rangeKeys + 1)
            for item in page.entries.prefix(left) { try body(item) }
            left -= page.entries.count
            guard left > 0, let next = page.next else { return }
            rest = KeyRange(next, range.upper)
        }
        throw ServiceError(
            .limitExceeded,
            "A range of a transaction has at most about 60,000 recently deleted keys, and 48 MiB of values."
        )
    }

    // MARK: Errors

    private static let tooManyKeys = ServiceError(
        .limitExceeded,
        "A transaction checks or deletes at most \(ServiceLimits.rangeKeys) keys of a range. Use smaller ranges."
    )

    static let tooManyOperations = ServiceError(
        .limitExceeded,
        """
        A transaction has at most \(TransactionLimits.operations - 1) operations. A range counts as one, and so does \
        each of its keys that is deleted. A write with a lease counts as four, and one with a TTL as three. \
        With keyMetadata, a put counts as one more.
        """
    )

    /// Converts a final rejection by the store. Other errors are returned as they are.
    func mapped(_ error: TransactionError) -> any Error {
        switch error {
        case .conflict(let key): ServiceError(.conflict, key: store.scope.known(key) ?? [])
        case .refused(_, let key) where key == request.identity.map({ store.recordKey(of: $0.id) }):
            ServiceError(.idReused)
        case .refused(let refusal, let key): rejection(refusal, at: key)
        case .invalid(let error): ServiceError(.limitExceeded, "The \(error.field) \(error.rule).")
        case .snapshotTooOld where !rangeChecks.isEmpty:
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
