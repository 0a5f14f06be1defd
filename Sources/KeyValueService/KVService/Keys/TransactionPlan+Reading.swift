import KVStore

/// The reads of a transaction. Those of one kind travel together, and only values that it returns are read.
extension TransactionPlan {
    private static let tooManyKeys = ServiceError(
        .limitExceeded,
        "A transaction checks or deletes at most \(ServiceLimits.rangeKeys) keys of a range. Use smaller ranges."
    )

    /// Waits for the memory of one attempt's reads. A commit can wait for long, so release it before that.
    func reserveRead() async -> Share? {
        let values = rangeReads.isEmpty ? reads.count + rangeChecks.count + rangeDeletions.count : .max
        return values == 0 ? nil : await store.view?.shares.reserveRead(values: values)
    }

    /// Returns the results of the reads, and the keys of the ranges to delete, without their values.
    func read(
        from source: some EntrySource
    ) async throws -> (reads: TransactionResult.Reads, deletions: [EntryPage.Entry]) {
        var found = TransactionResult.Reads()
        if !reads.isEmpty { try await readKeys(from: source, into: &found) }
        if !rangeReads.isEmpty { try await readRanges(from: source, into: &found) }
        if rangeDeletions.isEmpty { return (found, []) }
        let batch = try await allKeys(of: rangeDeletions, in: source)
        var deletions: [EntryPage.Entry] = []
        for index in rangeDeletions.indices {
            let items = try await batch.entries(at: index)
            found.deleted.append(items.count)
            deletions += items
            guard deletions.count <= ServiceLimits.rangeKeys else { throw Self.tooManyKeys }
        }
        return (found, deletions)
    }

    /// The first round trip returns the small values and the sizes of the others, so no more than the limit is ever read.
    private func readKeys(from source: some EntrySource, into found: inout TransactionResult.Reads) async throws {
        let whole = TransactionLimits.largeValueBytes
        var entries = try await source.get(reads, valueBytes: min(whole, ServiceLimits.readBytes / reads.count))
        for (key, entry) in zip(reads, entries) { try count(key, entry, in: &found) }
        let large = reads.indices.filter { entries[$0]?.omittedBytes ?? 0 > 0 }
        for (index, entry) in zip(large, try await source.get(large.map { reads[$0] }, valueBytes: whole)) {
            entries[index] = entry
        }
        found.entries = entries.map { $0.map(store.scope.plain) }
    }

    private func readRanges(from source: some EntrySource, into found: inout TransactionResult.Reads) async throws {
        found.ranges = rangeReads.map { _ in ([], false) }
        // By limit, because the commit conflicts with a write to any key that a scan has passed.
        for limit in Set(request.rangeReads.map(\.limit)).sorted() {
            let indexes = rangeReads.indices.filter { request.rangeReads[$0].limit == limit }
            let batch = try await RangeBatch(
                indexes.map { rangeReads[$0] },
                in: source,
                limit: limit + 1,
                valueBytes: nil
            )
            for (number, index) in indexes.enumerated() {
                let items = try await batch.entries(at: number) { item, position in
                    if position < limit { try count(item.key, item.entry, in: &found) }
                }
                found.ranges[index] = (store.scope.items(Array(items.prefix(limit))), items.count > limit)
            }
        }
    }

    private func count(_ key: [UInt8], _ entry: StoredEntry?, in found: inout TransactionResult.Reads) throws {
        let envelopeBytes = store.scope.hasEnvelopes ? KeyRecord.envelopeBytes : 0
        found.bytes += key.count + (entry.map { $0.storedBytes - envelopeBytes } ?? 0)
        guard found.bytes <= ServiceLimits.readBytes else { throw ServiceError(.tooMuchRead) }
    }

    // MARK: Checks

    func checkRanges(in transaction: Transaction) async throws {
        var done: Set<TransactionRequest.RangeCondition> = []
        for (_, condition) in request.rangeChecks where done.insert(condition).inserted {
            let ranges = zip(rangeChecks, request.rangeChecks).filter { $1.condition == condition }.map(\.0)
            let offender =
                switch condition {
                case .isEmpty: try await firstKey(of: ranges, in: transaction)
                case .isUnchanged(let since): try await firstKey(of: ranges, changedSince: since, in: transaction)
                }
            if let offender { throw TransactionError.refused(.checkFailed, key: offender) }
        }
    }

    private func firstKey(of ranges: [KeyRange], in transaction: Transaction) async throws -> [UInt8]? {
        let batch = try await RangeBatch(ranges, in: transaction, limit: 1, valueBytes: 0)
        for index in ranges.indices {
            if let first = try await batch.entries(at: index).first { return first.key }
        }
        return nil
    }

    private func firstKey(
        of ranges: [KeyRange],
        changedSince since: Timestamp,
        in transaction: Transaction
    ) async throws -> [UInt8]? {
        let past = try await allKeys(of: ranges, in: store.snapshot(at: since, field: "unchangedSince"))
        let present = try await allKeys(of: ranges, in: transaction)
        for index in ranges.indices {
            let then = try await past.entries(at: index)
            let now = try await present.entries(at: index)
            guard max(then.count, now.count) <= ServiceLimits.rangeKeys else { throw Self.tooManyKeys }
            let changed = Set(then).symmetricDifference(now).map(\.key)
            if let first = changed.min(by: { KeyOrder.compare($0, $1) < 0 }) { return first }
        }
        return nil
    }

    /// Reads one key more than the limit, to tell whether a range exceeds it.
    private func allKeys<Source: EntrySource>(
        of ranges: [KeyRange],
        in source: Source
    ) async throws -> RangeBatch<Source> {
        try await RangeBatch(ranges, in: source, limit: ServiceLimits.rangeKeys + 1, valueBytes: 0)
    }
}
