package import KVStore

/// Keeps the numbers of documents unique across a ``DataGap``, in which an unknown number of them may have been issued.
///
///     … 41, 42 │ gap: 43, 44, … │ 100001, 100002, …
package enum NumberSeries {
    /// A new series begins after a multiple of this. At least half as many numbers are skipped.
    package static let length: UInt64 = 100_000
    /// A restore and a recovery both take longer than this, so a series in constant use need not read the gaps.
    private static let shortestGap = Duration.seconds(30)

    /// Returns whether `number` can be the first of a series, so that it needs no predecessor.
    package static func isFirst(_ number: UInt64) -> Bool { number % length == 1 }

    /// Returns the number after which to continue: `last`, unless there has been a gap since it was stored.
    ///
    /// - Parameter storedAt: When `last` was stored or, if there is no number yet, when the first could have been given.
    package static func resume(
        after last: UInt64,
        storedAt: Instant,
        in txn: Transaction
    ) async throws(TransactionError) -> UInt64 {
        guard try await txn.now().duration(since: storedAt) > shortestGap else { return last }
        let gaps = UInt64(try await txn.dataGaps().recent.count { storedAt < $0.until })
        return gaps == 0 ? last : ((last + length / 2) / length + gaps) * length
    }
}
