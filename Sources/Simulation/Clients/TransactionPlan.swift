import KVStore

/// A client's transaction, independent of how many attempts it takes.
struct TransactionPlan {
    /// The kind of access to the store.
    enum Mode {
        /// Reads keys and ranges at a fresh timestamp.
        case snapshot
        /// Reads keys and ranges at an earlier timestamp.
        case historicalRead(Timestamp)
        /// Reads the latest value of the first key. Reads of the other keys only arrive in the same round.
        case latest
        /// Reads, then commits the draft returned by ``TransactionPlan/change``.
        case change
        /// A read-only transaction whose reads are validated at commit.
        case validatedRead
    }

    var mode: Mode
    var reads: [[UInt8]] = []
    var ranges: [KeyRange] = []
    /// Whether it inserts a marker record, so that it commits at most once however often it is retried.
    var isMarked = false
    /// The total time allowed for all attempts.
    var timeout: Duration
    /// Computes the writes from the reads, or returns nil if there is nothing to do.
    var change: (TransactionView) -> TransactionDraft? = { _ in nil }
    /// Called in the turn of each commit, with its timeout, for the requests of other callers that arrive with it.
    var alongside: (StoreLoop, Duration, Scheduler) -> Void = { _, _, _ in }
}

/// The results of a transaction's reads.
struct TransactionView {
    /// The entry of each key, in request order.
    var entries: [StoredEntry?] = []
    /// The entries of each range.
    var pages: [[EntryPage.Entry]] = []
}

/// A transaction's outcome, as far as its client knows.
enum TransactionVerdict {
    /// It committed at this timestamp, after these reads.
    case committed(Timestamp, TransactionView)
    /// It was definitely refused, after these reads.
    case refused(TransactionError.Refusal, key: [UInt8], TransactionView)
    /// It definitely did not commit: it timed out, or there was nothing to do.
    case failed
    /// The outcome is unknown. If there is a marker, it can later identify which of `tries` committed.
    case unknown(marker: [UInt8]?, tries: [TransactionView])
}

extension StoredEntry {
    /// The value of a counter, or the bytes parsed as a decimal number.
    var number: Int64? {
        switch content {
        case .counter(let value): value
        case .bytes(let bytes): Int64(String(decoding: bytes, as: UTF8.self))
        }
    }
}
