/// A part of a key as numbers, which are ordered as the keys are. Keys are seldom in the processor's caches, and are read only
/// where their marks are equal.
struct KeyMark {
    fileprivate let high: UInt128
    /// Its last four bytes are zeros.
    fileprivate let low: UInt128
    /// True if the mark has the whole key, and the key does not end in a zero, which would look like padding. Two such keys
    /// with equal marks are equal, so neither has to be read.
    fileprivate let isWhole: Bool

    /// Takes the 28 bytes behind the first eight. Most keys of a table begin with the same eight; one that does not is before or
    /// behind all that do.
    init(_ key: UnsafeRawBufferPointer, behind prefix: UInt64) {
        let first = KeyOrder.prefix(of: key)
        if first == prefix {
            high = UInt128(KeyOrder.number(of: key, at: 8)) &<< 64 | UInt128(KeyOrder.number(of: key, at: 16))
            low =
                UInt128(KeyOrder.number(of: key, at: 24)) &<< 64
                | UInt128(KeyOrder.number(of: key, at: 32) & ~Self.lastBytes)
            isWhole = key.count <= Self.markedBytes && key.last != 0
        } else {
            isWhole = false
            high = first < prefix ? 0 : .max
            low = high & ~UInt128(Self.lastBytes)
        }
    }

    private static let markedBytes = 36
    private static let lastBytes = UInt64(UInt32.max)
}

/// A key that is looked for.
struct MarkedKey {
    let bytes: UnsafeRawBufferPointer
    let mark: KeyMark
}

/// An operation on a key, found by the key's order.
struct OrderedRow {
    private let high: UInt128
    /// The rest of the key's mark. In the last four bytes: one bit for ``KeyMark/isWhole``, and where the operation begins.
    private let low: UInt128

    /// The length of the longest table.
    static let mostTableBytes = Int(wholeBit)
    private static let wholeBit: UInt32 = 1 << 31

    init(_ mark: KeyMark, begin: UInt32) {
        high = mark.high
        low = mark.low | UInt128(begin | (mark.isWhole ? Self.wholeBit : 0))
    }

    /// Where the operation begins.
    var begin: UInt32 { lastBytes & ~Self.wholeBit }

    private var lastBytes: UInt32 { UInt32(truncatingIfNeeded: low) }

    /// Negative if the row's key is before the other, zero if they are equal, positive if it is behind it.
    func order(to key: MarkedKey, in bytes: UnsafeRawBufferPointer) -> Int {
        if high != key.mark.high { return high < key.mark.high ? -1 : 1 }
        let rest = low ^ UInt128(lastBytes)
        if rest != key.mark.low { return rest < key.mark.low ? -1 : 1 }
        return KeyOrder.compare(RecentRow.key(at: begin, in: bytes), key.bytes)
    }

    /// The same for two rows whose marks are equal.
    func orderOfKeys(_ other: OrderedRow, in bytes: UnsafeRawBufferPointer) -> Int {
        if lastBytes & other.lastBytes & Self.wholeBit != 0 { return 0 }
        return KeyOrder.compare(RecentRow.key(at: begin, in: bytes), RecentRow.key(at: other.begin, in: bytes))
    }

    /// True if the row's key is before that of another.
    func isBefore(_ other: OrderedRow, in bytes: UnsafeRawBufferPointer) -> Bool {
        hasMark(of: other) ? orderOfKeys(other, in: bytes) < 0 : hasMark(before: other)
    }

    /// True if the marks are equal.
    func hasMark(of other: OrderedRow) -> Bool { (high ^ other.high) | (low ^ other.low) &>> 32 == 0 }

    /// True if the row's mark is before the other's, which is not equal.
    ///
    /// It is the borrow of a subtraction. Comparisons would become a branch, which the processor could not predict.
    func hasMark(before other: OrderedRow) -> Bool {
        let (difference, isBefore) = high.subtractingReportingOverflow(other.high)
        return isBefore != (difference < (low < other.low ? 1 : 0))
    }
}

/// The order of a table's keys, kept as in an LSM tree: in a few runs, the oldest and longest first.
///
/// Rows come many at a time, as a run of their own. When there are four runs of about one length they become one. So a row is
/// moved a few times in all, and a reader has few runs to look into. Long runs stay as they are, because the writer would wait
/// for milliseconds. Of two rows with one key the one in the later run counts.
struct RowOrder {
    private(set) var runs: [[OrderedRow]] = []
    /// How one of the first keys begins. See ``KeyMark``.
    private(set) var prefix: UInt64 = 0

    /// A run that is shorter takes in the next one.
    private static let shortRun = 512
    /// The most rows that are merged at once.
    static let longestRun = 32 << 10

    /// Adds operations on different keys, which are newer than all that are there.
    mutating func add(_ operations: [RowIndex.Entry], in bytes: UnsafeRawBufferPointer) {
        guard let first = operations.first else { return }
        if runs.isEmpty { prefix = KeyOrder.prefix(of: RecentRow.key(at: first.begin, in: bytes)) }
        var run = operations.map { operation in
            let key = RecentRow.key(at: operation.begin, in: bytes)
            return OrderedRow(KeyMark(key, behind: prefix), begin: operation.begin)
        }
        withUnsafeTemporaryAllocation(of: OrderedRow.self, capacity: run.count / 2) { spare in
            run.withUnsafeMutableBufferPointer { $0.sort(with: spare, in: bytes) }
        }
        if let last = runs.last, last.count < Self.shortRun {
            runs.removeLast()
            run = Self.merged(last[...], run[...], in: bytes)
        }
        runs.append(run)
        while areLastFourDue {
            let merged = Self.merged(runs.suffix(4).map { $0[...] }[...], in: bytes)
            runs.removeLast(4)
            runs.append(Array(merged))
        }
    }

    private var areLastFourDue: Bool {
        runs.count >= 4 && runs[runs.count - 4].count < 2 * runs[runs.count - 1].count
            && runs.suffix(4).reduce(0) { $0 + $1.count } <= Self.longestRun
    }

    /// Makes one run of several, the oldest of which is first.
    static func merged(
        _ runs: ArraySlice<ArraySlice<OrderedRow>>,
        in bytes: UnsafeRawBufferPointer
    ) -> ArraySlice<OrderedRow> {
        guard runs.count > 1 else { return runs.first ?? [] }
        let middle = runs.startIndex + runs.count / 2
        return merged(merged(runs[..<middle], in: bytes), merged(runs[middle...], in: bytes), in: bytes)[...]
    }

    private static func merged(
        _ older: ArraySlice<OrderedRow>,
        _ newer: ArraySlice<OrderedRow>,
        in bytes: UnsafeRawBufferPointer
    ) -> [OrderedRow] {
        [OrderedRow](unsafeUninitializedCapacity: older.count + newer.count) { merged, count in
            count = older.withUnsafeBufferPointer { older in
                newer.withUnsafeBufferPointer { newer in merged.merge(older, newer, in: bytes) }
            }
        }
    }
}

extension UnsafeMutableBufferPointer<OrderedRow> {
    /// Sorts rows with different keys.
    ///
    /// - Parameter spare: Has room for half of them.
    fileprivate func sort(with spare: Self, in bytes: UnsafeRawBufferPointer) {
        if count <= 8 { return insertEach(in: bytes) }
        let lower = Self(rebasing: self[..<(count / 2)])
        let upper = Self(rebasing: self[(count / 2)...])
        lower.sort(with: spare, in: bytes)
        upper.sort(with: spare, in: bytes)
        // With the lower half out of the way, what is merged never reaches what is still to be read of the upper one.
        let moved = Self(rebasing: spare[..<lower.count])
        _ = moved.initialize(fromContentsOf: lower)
        _ = merge(UnsafeBufferPointer(moved), UnsafeBufferPointer(upper), in: bytes)
    }

    private func insertEach(in bytes: UnsafeRawBufferPointer) {
        for number in indices.dropFirst() {
            let row = self[number]
            var place = number
            while place > 0, row.isBefore(self[place - 1], in: bytes) {
                self[place] = self[place - 1]
                place -= 1
            }
            self[place] = row
        }
    }

    /// Puts the rows of two runs here, in order. Returns how many there are: of two with one key the newer one is kept.
    fileprivate func merge(
        _ older: UnsafeBufferPointer<OrderedRow>,
        _ newer: UnsafeBufferPointer<OrderedRow>,
        in bytes: UnsafeRawBufferPointer
    ) -> Int {
        precondition(older.count + newer.count <= count, "two runs are merged where there is room for both")
        var end = 0
        var old = 0
        var new = 0
        while old < older.count, new < newer.count {
            // Selected without a branch, which the processor could not predict.
            var isOlder = older[old].hasMark(before: newer[new])
            if older[old].hasMark(of: newer[new]) {
                older.prefetchKeys(after: old, in: bytes)
                newer.prefetchKeys(after: new, in: bytes)
                let order = older[old].orderOfKeys(newer[new], in: bytes)
                if order == 0 {
                    old += 1
                    continue
                }
                isOlder = order < 0
            }
            self[end] = (isOlder ? older : newer)[isOlder ? old : new]
            old += isOlder ? 1 : 0
            new += isOlder ? 0 : 1
            end += 1
        }
        while old < older.count {
            self[end] = older[old]
            old += 1
            end += 1
        }
        while new < newer.count {
            self[end] = newer[new]
            new += 1
            end += 1
        }
        return end
    }
}

extension UnsafeBufferPointer<OrderedRow> {
    /// Prefetches the first 64 bytes of up to four next rows with the same mark, since the merge will compare their keys too.
    /// Long keys that begin alike, such as those of one key's transaction records, have equal marks.
    fileprivate func prefetchKeys(after place: Int, in bytes: UnsafeRawBufferPointer) {
        for next in place + 1..<Swift.min(count, place + 5) {
            guard self[next].hasMark(of: self[place]) else { return }
            bytes.prefetch(Int(self[next].begin)..<Int(self[next].begin) + 64)
        }
    }
}

extension [OrderedRow] {
    /// The first place, from a given one on, whose key is not before another.
    func first(from start: Int = 0, atOrAfter key: MarkedKey, in bytes: UnsafeRawBufferPointer) -> Int {
        withUnsafeBufferPointer { rows in
            var lower = start
            var upper = rows.count
            while lower < upper {
                let middle = (lower + upper) / 2
                if rows[middle].order(to: key, in: bytes) < 0 { lower = middle + 1 } else { upper = middle }
            }
            return lower
        }
    }
}
