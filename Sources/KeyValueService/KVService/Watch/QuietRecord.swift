import KVStore

/// A time in which a range had no write: after ``first``, up to and including ``through``.
struct QuietPeriod: Hashable {
    var first: Timestamp
    var through: Timestamp
    /// The range's keys that were written at ``first``. Go's client resumes at the revision at which its watch was
    /// created, not after it.
    var keys: [[UInt8]] = []

    func contains(_ timestamp: Timestamp) -> Bool { first <= timestamp && timestamp <= through }
}

/// The latest quiet periods of a watched range: a row of table 17.
///
/// Clients of etcd resume a watch at its last event, however old. A period proves that they have missed nothing in the
/// history that has expired since.
///
///     first ──── start of the watch ──── safe point ──── through ──── present
///                                                        ▲ it continues here
///
/// By default etcd never compacts, and a client such as vip-manager answers "compacted" by watching from the present,
/// which misses a change. A single key that exists needs no record, because its version proves the same. A compaction,
/// a restore and a recovery still end all earlier revisions. A record is deleted a retention after its last period, so
/// a range that nobody watches for that long cannot be resumed.
///
/// Progress reports that the client has not requested cannot replace these records, because clients do not expect them:
/// etcd-client-py ends a watch at a response without events, and Go's client passes it to the application. Keeping
/// every deletion would grow without bound.
struct QuietRecord {
    /// Of ``QuietPeriod/keys``.
    static let maxKeyBytes = 64 << 10
    private static let maxPeriods = 2 * QuietRanges.roundsPerRetention

    let range: KeyRange
    /// In order, and disjoint. A client that is disconnected needs an earlier one after a write has ended it.
    private(set) var periods: [QuietPeriod] = []

    init(of range: KeyRange) { self.range = range }

    /// A range may be too long for a key, so the key has its FNV-1a hash. After a collision, one record is lost.
    static func key(of range: KeyRange, _ layout: NamespaceKeys) -> [UInt8] {
        let hash = pack([range.lower, range.upper]).reduce(UInt64(0xCBF2_9CE4_8422_2325)) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return layout.key(.quietRanges, hash.bytes)
    }

    func period(containing timestamp: Timestamp) -> QuietPeriod? { periods.first { $0.contains(timestamp) } }

    mutating func add(_ new: QuietPeriod) {
        var merged: [QuietPeriod] = []
        for period in (periods + [new]).sorted(by: { $0.first < $1.first }) {
            if let last = merged.last, last.contains(period.first) {
                merged[merged.count - 1].through = max(last.through, period.through)
            } else {
                merged.append(period)
            }
        }
        periods = merged.suffix(Self.maxPeriods)
    }

    mutating func removePeriods(endingBefore horizon: Timestamp) { periods.removeAll { $0.through < horizon } }
}

/// The numbers are `first │ through │ number of keys` for each period. The bytes are the range's bounds and then the
/// periods' keys, each after its length in two bytes.
extension QuietRecord {
    private static let unreadable = TransactionError.unreadable("the record of a quiet range has an unknown format")

    var encoded: [UInt8] {
        let numbers = periods.flatMap { [$0.first.rawValue, $0.through.rawValue, UInt64($0.keys.count)] }
        return Row(numbers, Self.pack([range.lower, range.upper] + periods.flatMap(\.keys))).encoded
    }

    /// The record is empty if the row is missing, or belongs to another range.
    init(of range: KeyRange, _ entry: StoredEntry?) throws {
        self.init(of: range)
        if let entry, case let stored = try QuietRecord(entry), stored.range == range { periods = stored.periods }
    }

    init(_ entry: StoredEntry) throws {
        let row = try Row(entry, count: 0)
        var bytes = row.bytes[...]
        self.init(of: KeyRange(try Self.takeKey(from: &bytes), try Self.takeKey(from: &bytes)))
        for numbers in row.numbers.batches(of: 3) {
            guard numbers.count == 3, numbers[2] <= bytes.count else { throw Self.unreadable }
            let keys = try (0..<numbers[2]).map { _ in try Self.takeKey(from: &bytes) }
            periods.append(QuietPeriod(first: Timestamp(numbers[0]), through: Timestamp(numbers[1]), keys: keys))
        }
    }

    private static func pack(_ keys: [[UInt8]]) -> [UInt8] {
        keys.flatMap { Array(UInt64($0.count).bytes.suffix(2)) + $0 }
    }

    private static func takeKey(from bytes: inout ArraySlice<UInt8>) throws -> [UInt8] {
        let end = 2 + Int(UInt64(bytes: bytes.prefix(2)))
        guard bytes.count >= end else { throw unreadable }
        defer { bytes = bytes.dropFirst(end) }
        return Array(bytes.prefix(end).dropFirst(2))
    }
}
