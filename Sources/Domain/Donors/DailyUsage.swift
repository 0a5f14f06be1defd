internal import DomainCore
internal import KVStore

/// How much of a daily limit is used. A day begins with the first use.
struct DailyUsage: Record {
    let since: Instant
    var used = 0
    var unknownFields = UnknownFields()

    var resetsAt: Instant { since.advanced(by: .seconds(86_400)) }

    init(since: Instant) { self.since = since }

    init(from reader: inout RecordReader) throws(RecordError) {
        since = try reader.instant(1)
        used = Int(clamping: try reader.number(2))
    }

    func write(to writer: inout RecordWriter) {
        writer.instant(1, since)
        writer.number(2, UInt64(used))
    }
}

extension RecordView {
    func dailyUsage(at key: DomainKey, now: Instant) async throws(TransactionError) -> DailyUsage {
        guard let usage = try await record(DailyUsage.self, at: key)?.record, now < usage.resetsAt else {
            return DailyUsage(since: now)
        }
        return usage
    }
}

extension Transaction {
    /// Counts a use, and returns false instead if it would exceed the limit.
    func use(_ amount: Int, of limit: Int, at key: DomainKey, now: Instant) async throws(TransactionError) -> Bool {
        var usage = try await dailyUsage(at: key, now: now)
        guard usage.used + amount <= limit else { return false }
        usage.used += amount
        put(usage, at: key)
        return true
    }
}

extension DomainError {
    static func dailyLimitReached(_ detail: String) -> DomainError {
        DomainError(.conflict, "daily-limit-reached", detail)
    }
}
