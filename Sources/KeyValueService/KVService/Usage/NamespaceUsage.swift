package import KVStore

/// The space that a namespace takes in one replica, before compression.
///
/// A row is either older than the retained history, or was written within it. A measurement counts the former. The
/// nodes count the latter as they write, so a flood is noticed without waiting for a measurement.
package struct NamespaceUsage: Hashable, Sendable {
    /// The value of ``written`` at a time.
    struct Mark: Hashable {
        let timestamp: Timestamp
        let written: Int64
        var writtenOutcomes: Int64 = 0
    }

    /// Like the members of the same names, for the outcomes of transactions.
    struct Outcomes: Hashable {
        var liveBytes: Int64 = 0
        var settledBytes: Int64 = 0
        var measuredWritten: Int64 = 0
        var written: Int64 = 0
    }

    /// Zero before the first measurement.
    package internal(set) var measuredAt = Timestamp.zero
    package internal(set) var keys: Int64 = 0
    /// The current rows, as of the measurement.
    package internal(set) var liveBytes: Int64 = 0
    /// The part of ``liveBytes`` for leases, and for the rows that end keys and locks.
    package internal(set) var leaseBytes: Int64 = 0
    /// The part of ``liveBytes`` for holders and waiters of locks.
    package internal(set) var lockBytes: Int64 = 0
    package internal(set) var leases: Int64 = 0
    /// Holders and waiters.
    package internal(set) var lockRequests: Int64 = 0
    /// The current rows that are not newer than the first mark.
    var settledBytes: Int64 = 0
    /// The value of ``written`` at the measurement.
    var measuredWritten: Int64 = 0
    /// Oldest first. Only the first one is older than the retained history.
    var marks: [Mark] = []
    /// The size of all writes ever. It is a counter of its own.
    var written: Int64 = 0
    var outcomes = Outcomes()
    var compacted = CompactedUsage()

    /// A row's overhead beyond the application's key and value.
    package static let rowBytes = 32

    /// The size that counts towards the quota: the current rows and their history above the compaction floor.
    package var bytes: Int64 { max(liveBytes, settledBytes + written - (marks.first?.written ?? 0) - compacted.bytes) }

    package var keyBytes: Int64 { liveBytes - leaseBytes - lockBytes }

    /// Past versions, and the rows that were written since the measurement.
    package var historyBytes: Int64 { bytes - liveBytes }

    /// The size that counts towards ``Namespace/outcomeQuotaBytes``, including history.
    package var outcomeBytes: Int64 {
        max(outcomes.liveBytes, outcomes.settledBytes + outcomes.written - (marks.first?.writtenOutcomes ?? 0))
    }

    /// The times that can become the first mark of the next measurement.
    var boundaries: [Timestamp] { marks.map(\.timestamp) + [measuredAt] }

    /// Sets the sizes of the current rows. The first mark must be one of the boundaries.
    mutating func count(_ sizes: TableSizes) {
        func rows(_ table: NamespaceKeys.Table) -> Int64 { Int64(sizes.size(ofTable: table.rawValue).keys) }
        func bytes(_ tables: [NamespaceKeys.Table], upTo boundary: Timestamp = .max) -> Int64 {
            tables.reduce(0) { sum, table in
                let size = sizes.size(ofTable: table.rawValue, upTo: boundary)
                let overhead = size.keys * (Self.rowBytes - NamespaceKeys.headerBytes)
                return sum + Int64(size.keyBytes + size.valueBytes + overhead)
            }
        }
        let dataTables = NamespaceKeys.Table.allCases.filter {
            ![.transactions, .quietRanges, .leaseAges].contains($0)
        }
        keys = rows(.data)
        leases = rows(.leases)
        lockRequests = rows(.locks)
        liveBytes = bytes(dataTables)
        settledBytes = bytes(dataTables, upTo: marks[0].timestamp)
        leaseBytes = bytes([.leases, .expiries, .attachments, .attachmentCounts, .marks, .leaseCount])
        lockBytes = bytes([.locks])
        outcomes.liveBytes = bytes([.transactions])
        outcomes.settledBytes = bytes([.transactions], upTo: marks[0].timestamp)
    }

    /// Completes the marks that were made at the time of a measurement.
    mutating func markOutcomes(of measurement: NamespaceUsage) {
        for index in marks.indices where marks[index].timestamp == measurement.measuredAt {
            marks[index].writtenOutcomes = measurement.outcomes.measuredWritten
        }
    }

    var encoded: [UInt8] {
        var sizes = [keys, liveBytes, leases, lockRequests, settledBytes, measuredWritten]
        sizes += [leaseBytes, lockBytes, outcomes.liveBytes, outcomes.settledBytes, outcomes.measuredWritten]
        sizes += self.marks.map(\.writtenOutcomes)
        sizes += [compacted.written, compacted.bytes]
        let marks = marks.flatMap { $0.timestamp.rawValue.bytes + UInt64($0.written).bytes }
        return Row([measuredAt.rawValue] + sizes.map { UInt64(clamping: $0) }, marks).encoded
    }
}

extension NamespaceUsage {
    init(_ entry: StoredEntry) throws(TransactionError) {
        let row = try Row(entry, count: 7)
        measuredAt = Timestamp(row.numbers[0])
        keys = row.integer(1)
        liveBytes = row.integer(2)
        leases = row.integer(3)
        lockRequests = row.integer(4)
        settledBytes = row.integer(5)
        measuredWritten = row.integer(6)
        marks = stride(from: 16, through: row.bytes.count, by: 16).map { end in
            Mark(
                timestamp: Timestamp(UInt64(bytes: row.bytes[end - 16..<end - 8])),
                written: Int64(clamping: UInt64(bytes: row.bytes[end - 8..<end]))
            )
        }
        // A row that was stored below level 6 ends here, and counts the outcomes as data.
        guard row.numbers.count >= 14 + marks.count else { return }
        leaseBytes = row.integer(7)
        lockBytes = row.integer(8)
        outcomes = Outcomes(liveBytes: row.integer(9), settledBytes: row.integer(10), measuredWritten: row.integer(11))
        for index in marks.indices { marks[index].writtenOutcomes = row.integer(12 + index) }
        compacted = CompactedUsage(written: row.integer(12 + marks.count), bytes: row.integer(13 + marks.count))
    }
}
