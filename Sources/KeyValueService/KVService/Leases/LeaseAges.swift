import KVStore

/// Lower bounds for how long a namespace's leases have gone without a renewal. They are stored, so that a node that
/// restarts does not begin each TTL again.
///
/// A mark says that each renewal up to a version was sent at least so long ago. That stays true for ever, so any node may
/// write the row, and a stale row only delays an expiry. The ages are sums of intervals that nodes have measured on
/// their monotonic clocks, and exclude the time in which all nodes were down.
struct LeaseAges: Equatable {
    struct Mark: Equatable {
        let version: Timestamp
        let age: Duration
    }

    /// A ``Row`` has at most 255 numbers.
    private static let maxMarks = 127

    /// Newest first, and so with rising ages.
    private var marks: [Mark] = []

    /// Keeps the marks that are an eighth older than the previous one.
    init(_ all: [Mark]) {
        for mark in all.sorted(by: { $0.version > $1.version }) where marks.count < Self.maxMarks {
            if mark.age >= (marks.last?.age ?? .zero) * 9 / 8 + .milliseconds(250) { marks.append(mark) }
        }
    }

    init(_ entry: StoredEntry?) throws(TransactionError) {
        guard let entry else { return }
        let row = try Row(entry, count: 0)
        marks = stride(from: 0, to: row.numbers.count - 1, by: 2).map {
            Mark(version: Timestamp(row.numbers[$0]), age: .milliseconds(row.integer($0 + 1)))
        }
    }

    var encoded: [UInt8] {
        Row(marks.flatMap { [$0.version.rawValue, UInt64($0.age.nanoseconds / 1_000_000)] }).encoded
    }

    func age(of lease: Lease) -> Duration { marks.last { $0.version >= lease.version }?.age ?? .zero }
}
