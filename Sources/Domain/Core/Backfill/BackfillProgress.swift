/// The position of a running backfill.
struct BackfillProgress: Record, Hashable {
    /// The number of complete scans.
    var scan = 0
    var cursor: [UInt8]?
    var rows: UInt64 = 0
    var lastError: String?
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        scan = Int(clamping: try reader.number(1))
        cursor = try reader.bytes(ifPresent: 2)
        rows = try reader.number(3)
        lastError = try reader.text(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(scan))
        writer.bytes(2, cursor)
        writer.number(3, rows)
        writer.text(4, lastError)
    }

    func precedes(_ other: Self) -> Bool {
        scan == other.scan ? (cursor ?? []).lexicographicallyPrecedes(other.cursor ?? []) : scan < other.scan
    }

    func percent(ofScans count: Int) -> Int {
        let buckets = Int(cursor.map(TableScan.bucket)?.rawValue ?? 0)
        return (100 * min(scan, count) + 100 * buckets / (Home.count * Home.bucketCount)) / count
    }
}

/// A backfill as operators see it.
package struct BackfillStatus: Hashable, Sendable {
    package let backfill: Backfill
    package let state: Backfill.State
    /// The share of the buckets that were scanned.
    package let percent: Int
    /// The records scanned, while the backfill runs.
    package let rows: UInt64?
    /// The error of the last step, if that failed.
    package let lastError: String?
}

package struct BackfillError: Error, CustomStringConvertible {
    package let name: String
    package let cause: any Error

    package var description: String { "backfill \(name): \(cause)" }
}
