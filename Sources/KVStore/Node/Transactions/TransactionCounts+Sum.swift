extension TransactionCounts {
    /// All counters at zero.
    public static let none = TransactionCounts()

    /// Adds the counters of another node or incarnation.
    public static func += (total: inout TransactionCounts, other: TransactionCounts) {
        total.attempts += other.attempts
        total.oneRound += other.oneRound
        total.sharedDrafts += other.sharedDrafts
        total.sharedPuts += other.sharedPuts
        total.separatedPuts += other.separatedPuts
        total.committed += other.committed
        total.conflicts += other.conflicts
        total.refused += other.refused
        total.unknown += other.unknown
        total.rounds += other.rounds
        total.retries += other.retries
        total.waits += other.waits
        total.deaths += other.deaths
        total.questions += other.questions
        total.resolutions += other.resolutions
        total.timestampBatches += other.timestampBatches
        total.timestamps += other.timestamps
        total.sharedReads += other.sharedReads
        total.repeatedReads += other.repeatedReads
        total.reroutedReads += other.reroutedReads
        total.readsWithoutTimestamp += other.readsWithoutTimestamp
        total.declinedReads += other.declinedReads
        total.readsWithTimestamp += other.readsWithTimestamp
        total.revisionWaits += other.revisionWaits
        total.changeScans += other.changeScans
        total.collections += other.collections
    }
}
