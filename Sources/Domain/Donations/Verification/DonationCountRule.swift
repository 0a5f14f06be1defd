import DomainCore
import DomainEvents
import DomainLedger

/// Checks that a cause's donation counter equals the number of donations in its history, in each of its homes.
struct DonationCountRule: VerificationRule {
    private var bucket: Bucket?
    private var counters: [EventID: Int64] = [:]
    private var entries: [EventID: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .giftCounts || item.table == .entries else { return nil }
        if item.bucket != bucket { finish(&report) }
        bucket = item.bucket
        var reader = item.key
        if item.table == .giftCounts {
            counters[try EventKeys.event(&reader)] = try item.counter()
        } else if case .entry(.cause(let event), _, let entry) = try LedgerRecord(item), entry.kind == .donation {
            entries[event, default: 0] += 1
        }
        return []
    }

    mutating func finish(_ report: inout VerificationReport) {
        for event in Set(counters.keys).union(entries.keys).sorted() {
            let counter = counters[event] ?? 0
            let listed = entries[event] ?? 0
            guard counter != listed else { continue }
            report.breach("count-is-history", "event \(event) counts \(counter) donations, its history has \(listed)")
        }
        counters = [:]
        entries = [:]
    }
}
