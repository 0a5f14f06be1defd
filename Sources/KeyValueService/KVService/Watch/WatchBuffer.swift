import DequeModule
import KVStore

/// All writes to a namespace in `(floor, through]`.
struct WatchBuffer {
    private var writes: Deque<Changes.Change> = []
    private var bytes = 0
    private(set) var floor: Timestamp
    private(set) var through: Timestamp

    private static let maxBytes = 4 << 20
    /// Long enough for a client to come back with its next request.
    private static let maxAge = Duration.seconds(10)
    /// The limit of one page, unless its first commit is larger.
    private static let pageWrites = 1_000
    private static let pageBytes = 1 << 20

    init(after timestamp: Timestamp) {
        floor = timestamp
        through = timestamp
    }

    /// Adds the writes after ``through``. They stay at least until the next call.
    mutating func append(_ changes: Changes) {
        let oldest = through.retreated(by: Self.maxAge)
        while let first = writes.first, bytes > Self.maxBytes || first.timestamp <= max(floor, oldest) {
            floor = first.timestamp
            bytes -= writes.removeFirst().bytes
        }
        // A commit is never kept in part.
        while writes.first?.timestamp == floor { bytes -= writes.removeFirst().bytes }
        writes.append(contentsOf: changes.entries)
        bytes += changes.entries.reduce(0) { $0 + $1.bytes }
        through = changes.next
    }

    /// Returns the first writes to a range after a cursor, which must not be below the floor.
    func changes(in range: KeyRange, after cursor: Timestamp) -> Changes {
        precondition(cursor >= floor, "the buffer must have all writes after the cursor")
        var first = 0
        var end = writes.count
        while first < end {
            let middle = (first + end) / 2
            if writes[middle].timestamp > cursor { end = middle } else { first = middle + 1 }
        }
        var found: [Changes.Change] = []
        var bytes = 0
        for write in writes[first...] where range.contains(write.key) {
            if let last = found.last, last.timestamp < write.timestamp,
                found.count >= Self.pageWrites || bytes >= Self.pageBytes
            {
                return Changes(entries: found, next: last.timestamp, isComplete: false)
            }
            found.append(write)
            bytes += write.bytes
        }
        return Changes(entries: found, next: max(cursor, through), isComplete: true)
    }
}

extension Changes.Change {
    fileprivate var bytes: Int { 96 + key.count + (entry?.valueBytes ?? 0) }
}
