package import KVStore

/// The space that a namespace takes in one replica, before compression.
///
/// A row is either older than the retained history, or was written within it. A background scan measures the former. The
/// nodes count the latter as they write, so a flood is noticed without waiting for a scan.
package struct NamespaceUsage: Hashable, Sendable {
    /// The value of ``written`` at a time.
    struct Mark: Hashable {
        let timestamp: Timestamp
        let written: Int64
        var writtenOutcomes: Int64 = 0
    }

    /// Like the members of the same names, for the outcomes of transactions. Below level 6, those count as data.
    struct Outcomes: Hashable {
        var liveBytes: Int64 = 0
        var settledBytes: Int64 = 0
        var measuredWritten: Int64 = 0
        var written: Int64 = 0
    }

    /// Zero before the first scan.
    package internal(set) var measuredAt = Timestamp.zero
    package internal(set) var keys: Int64 = 0
    /// The current rows, as of the scan.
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
    /// The value of ``written`` at the scan.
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

    /// Past versions, and the rows that were written since the scan.
    package var historyBytes: Int64 { bytes - liveBytes }

    /// The size that counts towards ``Namespace/outcomeQuotaBytes``, including history.
    package var outcomeBytes: Int64 {
        max(outcomes.liveBytes, outcomes.settledBytes + outcomes.written - (marks.first?.writtenOutcomes ?? 0))
    }

    /// Adds a row of the scan. The marks must be set.
    mutating func count(_ item: EntryPage.Entry, of table: NamespaceKeys.Table?, level: FeatureLevel) {
        let bytes = Int64(item.key.count - NamespaceKeys.headerBytes + item.entry.storedBytes + Self.rowBytes)
        let settled = item.entry.version <= marks[0].timestamp ? bytes : 0
        if table == .transactions, level >= .outcomeQuotas {
            outcomes.liveBytes += bytes
            outcomes.settledBytes += settled
            return
        }
        liveBytes += bytes
        settledBytes += settled
        if table == .leases { leases += 1 }
        switch table {
        case .data: keys += 1
        case .locks:
            lockRequests += 1
            lockBytes += bytes
        case .leases, .expiries, .attachments, .attachmentCounts, .marks, .leaseCount: leaseBytes += bytes
        default: break
        }
    }

    /// Completes the marks that were made at the time of a scan.
    mutating func markOutcomes(of scan: NamespaceUsage) {
        for index in marks.indices where marks[index].timestamp == scan.measuredAt {
            marks[index].writtenOutcomes = scan.outcomes.measuredWritten
        }
    }

    func encoded(at level: FeatureLevel) -> [UInt8] {
        var sizes = [keys, liveBytes, leases, lockRequests, settledBytes, measuredWritten]
        if level >= .outcomeQuotas {
            sizes += [leaseBytes, lockBytes, outcomes.liveBytes, outcomes.settledBytes, outcomes.measuredWritten]
            sizes += self.marks.map(\.writtenOutcomes)
            sizes += [compacted.written, compacted.bytes]
        }
        let marks = marks.flatMap { $0.timestamp.rawValue.bytes + UInt64($0.written).bytes }
        return Row([measuredAt.rawValue] + sizes.map { UInt64($0) }, marks).encoded
    }
}

extension NamespaceUsage {
    init(_ entry: StoredEntry) throws(TransactionError) {
        let row = try Row(entry, count: 7)
        measuredAt = Timestamp(row.numbers[0])
        (keys, liveBytes, leases, lockRequests) = (row.integer(1), row.integer(2), row.integer(3), row.integer(4))
        (settledBytes, measuredWritten) = (row.integer(5), row.integer(6))
        marks = stride(from: 16, through: row.bytes.count, by: 16).map { end in
            Mark(
                timestamp: Timestamp(UInt64(bytes: row.bytes[end - 16..<end - 8])),
                written: Int64(clamping: UInt64(bytes: row.bytes[end - 8..<end]))
            )
        }
        guard row.numbers.count >= 14 + marks.count else { return }
        (leaseBytes, lockBytes) = (row.integer(7), row.integer(8))
        outcomes = Outcomes(liveBytes: row.integer(9), settledBytes: row.integer(10), measuredWritten: row.integer(11))
        for index in marks.indices { marks[index].writtenOutcomes = row.integer(12 + index) }
        compacted = CompactedUsage(written: row.integer(12 + marks.count), bytes: row.integer(13 + marks.count))
    }
}
