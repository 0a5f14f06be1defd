/// A cache of *gaps*: ranges in which scans found many deleted keys, and no other. Later scans jump over them, so the
/// head of a queue costs the same however many jobs it has had.
///
///     rows   · · · · · x x x x x x  k  k  x  k       x tombstone    · collected, but not yet compacted    k live
///     gap    ├───────────────────┤
///
/// Invariant: every latest version in a gap is a tombstone at or below the gap's `newest`. A write cuts its key out of
/// the gap. Garbage collection only removes tombstones, so a gap outlives them, and then hides the engine's own.
///
/// The cache is not replicated, and may evict a gap at any time.
///
/// A new leader therefore passes the deleted keys once. A reader from before a gap's last deletion finds the keys to
/// visit in the ``ChangeJournal``, and passes all of them if the journal does not reach back that far.
///
/// The alternatives cost more. Stored gaps would make every write read its neighbours, and splits, merges and backups
/// would have to carry them. Moving tombstones to a key space of their own would leave RocksDB's tombstones in the same
/// place, and reads of the past would need both spaces. Frequent compactions cannot remove what is within the
/// retention.
struct DeletedRanges {
    struct Gap: Hashable {
        var range: KeyRange
        /// The range is empty at this timestamp and all later ones.
        var newest: Timestamp
    }

    /// Collects the keys that are written while a scan reads an engine snapshot, whose gaps they outdate.
    final class Survey {
        fileprivate let range: KeyRange
        fileprivate var written: [[UInt8]] = []

        fileprivate init(_ range: KeyRange) { self.range = range }
    }

    /// Fewer deleted keys are cheaper to pass than to jump over.
    static let minRows = 32
    /// The maximum number of gaps. Beyond it, the least recently used one is evicted.
    static let limit = 1_024
    private static let maxSurveyWrites = 32_768

    /// Sorted. They neither overlap nor touch.
    private(set) var gaps: [Gap] = []
    /// For each gap, the value of `uses` when a scan last reported it; zero if a write has cut it since.
    private var lastUses: [Int] = []
    private var uses = 0
    /// The lower bounds of the gaps that writes have left since the last pruning.
    private var fragments: [[UInt8]] = []
    private var surveys: [Survey] = []

    var needsPruning: Bool { !fragments.isEmpty }

    /// Returns the gaps that overlap a range.
    func gaps(in range: KeyRange) -> ArraySlice<Gap> {
        if gaps.isEmpty || range.isEmpty { return [] }
        let start = firstIndex { KeyOrder.compare($0.upper, range.lower) > 0 }
        return gaps[start..<firstIndex { KeyOrder.compare($0.lower, range.upper) >= 0 }]
    }

    /// Adds a gap of the present state, and joins it with those that it overlaps or touches.
    mutating func insert(_ gap: Gap) {
        if gap.range.isEmpty { return }
        let start = firstIndex { KeyOrder.compare($0.upper, gap.range.lower) >= 0 }
        let end = firstIndex { KeyOrder.compare($0.lower, gap.range.upper) > 0 }
        let joined = gaps[start..<end].reduce(gap) {
            Gap(range: $0.range.hull(with: $1.range), newest: max($0.newest, $1.newest))
        }
        uses += 1
        replace(start..<end, with: [joined], lastUse: uses)
    }

    mutating func noteWrite(of key: ArraySlice<UInt8>) {
        for survey in surveys where key.withUnsafeBytes({ survey.range.contains($0) }) {
            survey.written.append(Array(key))
            if survey.written.count > Self.maxSurveyWrites { surveys.removeAll { $0 === survey } }
        }
        guard let index = index(containing: key) else { return }
        let gap = gaps[index]
        let parts = gap.range.excluding([Array(key)])
        fragments += parts.map(\.lower)
        replace(index..<index + 1, with: parts.map { Gap(range: $0, newest: gap.newest) }, lastUse: 0)
    }

    /// Drops the useless fragments that writes have left. Otherwise a range that is filled again would have a gap
    /// between every two keys.
    mutating func prune(keeping hasManyRows: (KeyRange) -> Bool) {
        for index in Set(fragments.compactMap { index(containing: $0[...]) }).sorted(by: >)
        where !hasManyRows(gaps[index].range) {
            remove(at: index)
        }
        fragments = []
    }

    // MARK: Scans on another thread

    /// Starts to collect the writes to a range.
    mutating func beginSurvey(of range: KeyRange) -> Survey {
        let begun = Survey(range)
        surveys.append(begun)
        return begun
    }

    /// Adds the gaps of the state in which the survey began, unless some writes since then are unknown.
    mutating func finish(_ finished: Survey, found: [Gap]) {
        guard let index = surveys.firstIndex(where: { $0 === finished }) else { return }
        surveys.remove(at: index)
        if found.isEmpty { return }
        for gap in found.prefix(Self.limit) { insert(gap) }
        for key in finished.written { noteWrite(of: key[...]) }
    }

    // MARK: Storage

    private mutating func replace(_ indices: Range<Int>, with new: [Gap], lastUse: Int) {
        gaps.replaceSubrange(indices, with: new)
        lastUses.replaceSubrange(indices, with: repeatElement(lastUse, count: new.count))
        guard gaps.count > Self.limit, let oldest = lastUses.min(), let index = lastUses.lastIndex(of: oldest) else {
            return
        }
        remove(at: index)
    }

    private mutating func remove(at index: Int) {
        gaps.remove(at: index)
        lastUses.remove(at: index)
    }

    private func index(containing key: ArraySlice<UInt8>) -> Int? {
        if gaps.isEmpty { return nil }
        return key.withUnsafeBytes { key in
            let index = firstIndex { range in range.upper.withUnsafeBytes { KeyOrder.compare($0, key) > 0 } }
            return index < gaps.count && gaps[index].range.contains(key) ? index : nil
        }
    }

    /// Returns the first gap that meets a condition which all later ones meet too.
    private func firstIndex(where holds: (KeyRange) -> Bool) -> Int {
        var low = 0
        var high = gaps.count
        while low < high {
            let middle = (low + high) / 2
            if holds(gaps[middle].range) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

extension KeyRange {
    /// Returns the smallest range that contains both.
    func hull(with other: KeyRange) -> KeyRange {
        KeyRange(
            KeyOrder.compare(lower, other.lower) < 0 ? lower : other.lower,
            KeyOrder.compare(upper, other.upper) > 0 ? upper : other.upper
        )
    }

    /// Returns the common part of two ranges that overlap.
    func overlap(with other: KeyRange) -> KeyRange {
        KeyRange(
            KeyOrder.compare(lower, other.lower) > 0 ? lower : other.lower,
            KeyOrder.compare(upper, other.upper) < 0 ? upper : other.upper
        )
    }

    /// Returns the parts around some of its keys, which are distinct and sorted.
    func excluding(_ keys: [[UInt8]]) -> [KeyRange] {
        zip([lower] + keys.map { $0 + [0] }, keys + [upper]).map { KeyRange($0, $1) }.filter { !$0.isEmpty }
    }
}
