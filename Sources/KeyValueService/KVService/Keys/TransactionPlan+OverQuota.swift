import KVStore

/// Requests that are admitted over the quota, because they add no data. Each commit still leaves a record in the store,
/// under one of its keys, so those that free nothing need a limit.
extension TransactionPlan {
    private var isOverQuota: Bool { store.view?.namespace.isOverQuota == true }

    /// Over the quota, returns the result of a request that only deletes absent keys, without a commit.
    func resultWithoutCommit() async throws -> TransactionResult? {
        guard isOverQuota, request.identity == nil, !request.addsData, !request.hasReads, !request.hasRanges,
            request.lockChecks.isEmpty, request.checks.allSatisfy({ $0.condition == .isAbsent })
        else { return nil }
        let snapshot = try await store.snapshot(at: nil)
        guard try await snapshot.versions(of: writes + checks).allSatisfy({ $0 == nil }) else { return nil }
        return TransactionResult(timestamp: snapshot.timestamp, reads: TransactionResult.Reads())
    }

    /// A transaction with an id must commit. Over the quota, the key of its record counts as part of its outcome.
    var recordKeyBytes: Int {
        guard isOverQuota else { return 0 }
        let ranges = rangeReads + rangeChecks + rangeDeletions
        return (reads + checks + writes + ranges.map(\.lower)).map(\.count).max() ?? 0
    }
}
