import API
import KVStore

extension MetricFamily {
    static func ofTransactions(_ counts: TransactionCounts) -> [MetricFamily] {
        let all: [(name: String, help: String, value: Int)] = [
            ("attempts", "Transaction attempts started on this node.", counts.attempts),
            ("one_round", "Attempts whose keys were all in one partition.", counts.oneRound),
            ("shared_entries", "Log entries requested for several unconditional puts at once.", counts.sharedDrafts),
            ("shared_puts", "Puts that committed in a shared log entry.", counts.sharedPuts),
            ("committed", "Attempts that committed.", counts.committed),
            ("conflicts", "Attempts aborted by a conflict.", counts.conflicts),
            ("refused", "Attempts whose conditions failed.", counts.refused),
            ("unknown", "Attempts whose outcome was unknown to this node.", counts.unknown),
            ("rounds", "Replication rounds that attempts waited for.", counts.rounds),
            ("retries", "Peer requests that were retried.", counts.retries),
            ("waits", "Requests that waited for a latch, an intent or an older request.", counts.waits),
            ("deaths", "Requests aborted in favour of an older transaction (wait-die).", counts.deaths),
            ("questions", "Status queries to primaries about blocking transactions.", counts.questions),
            ("resolutions", "Transactions resolved by a party other than their coordinator.", counts.resolutions),
            ("timestamp_batches", "Timestamp batch requests sent.", counts.timestampBatches),
            ("timestamps", "Timestamps requested.", counts.timestamps),
            ("read_trips", "Round trips that read keys or scan ranges.", counts.readTrips),
            ("collections", "Garbage-collection batches applied.", counts.collections),
            ("draft_checks", "Checks of drafts against transaction limits.", DraftChecks.count),
        ]
        return all.map {
            MetricFamily("gala_transactions_\($0.name)_total", .counter, help: $0.help, value: Double($0.value))
        }
    }
}
