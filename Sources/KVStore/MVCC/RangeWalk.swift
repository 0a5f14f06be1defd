/// Visits the latest versions of a range in either direction, within a budget. It jumps over the known gaps, and finds
/// new ones; see ``DeletedRanges``. Its reader must not change meanwhile.
///
/// Each stretch between two gaps has an iterator of its own, whose bounds keep the engine out of them.
struct RangeWalk {
    typealias Gap = DeletedRanges.Gap

    /// What can be known of a row without copying it.
    struct Row {
        let timestamp: Timestamp
        let isTombstone: Bool
        let keyBytes: Int
        let valueBytes: Int
    }

    /// Gets a row and the iterator that is on it. Returns false to end the walk before that row.
    typealias Visitor = (Row, any EngineIterator, inout ReadBudget) throws -> Bool

    /// Adjacent deleted keys, from `start` to the walk's position.
    private struct Run {
        let start: [UInt8]
        var newest = Timestamp.zero
        var rows = 0
    }

    let keys: PartitionKeys
    /// The keys that it leaves out have no value at this timestamp, and were not written after it.
    let timestamp: Timestamp
    private let range: KeyRange
    private let isReversed: Bool
    private(set) var budget: ReadBudget
    /// The gaps that overlap the range.
    var known: ArraySlice<Gap> = []
    /// The writes after the timestamp. Without them, a gap with later deletions has to be walked.
    var laterWrites: ChangeJournal.Excerpt?
    /// Whether the engine is known to have many deleted rows before the first one that it shows.
    var beginsWithGap = false
    /// Whether a miss of the cache is an interruption instead of an error.
    var stopsAtMiss = false

    /// The boundary between the keys that it has passed and the rest.
    private var position: [UInt8]
    private var run: Run?
    /// The new gaps, and the known ones that it has used.
    private(set) var found: [Gap] = []
    private(set) var hasSeenRows = false
    private(set) var interruption: ScanInterruption?

    /// Beyond so many later writes, the rest of a gap is walked.
    private static var maxLaterKeys: Int { 1_024 }
    private static var journalBytesPerRow: Int { 256 }

    init(_ keys: PartitionKeys, over range: KeyRange, at timestamp: Timestamp, isReversed: Bool, budget: ReadBudget) {
        self.keys = keys
        self.range = range
        self.timestamp = timestamp
        self.isReversed = isReversed
        self.budget = budget
        position = isReversed ? range.upper : range.lower
    }

    /// Returns the boundary at which it has stopped, or nil at the end of the range.
    mutating func visit(_ reader: any EngineReader, _ visitor: Visitor) throws -> [UInt8]? {
        // Sharing the cache's storage any longer would make its next change copy it.
        defer { known = [] }
        var isComplete = false
        do {
            isComplete = try passGaps(reader, visitor) && walk(to: end(of: range), reader, visitor)
        } catch let error as EngineError where error == .tooManySkipped {
            interruption = .tooManySkipped
        } catch let error as EngineError where error == .notCached && stopsAtMiss {
            interruption = .notCached
        }
        endRun()
        return isComplete ? nil : position
    }

    // MARK: Known gaps

    private mutating func passGaps(_ reader: any EngineReader, _ visitor: Visitor) throws -> Bool {
        while let gap = isReversed ? known.popLast() : known.popFirst() {
            let part = gap.range.overlap(with: range)
            guard try walk(to: start(of: part), reader, visitor) else { return false }
            if gap.newest > timestamp { budget.rows -= (laterWrites?.sizeBytes ?? 0) / Self.journalBytesPerRow }
            // The walk then stops at the next row, because callers decode the key at which a page ends.
            if budget.isSpent { break }
            for empty in gap.newest > timestamp ? unwrittenParts(of: part) : [part] {
                guard try walk(to: start(of: empty), reader, visitor) else { return false }
                extendRun(by: DeletedRanges.minRows, newest: min(gap.newest, timestamp))
                position = end(of: empty)
                budget.rows -= ReadBudget.rowsPerSeek
            }
        }
        return true
    }

    /// Returns parts of a gap that were empty at the timestamp already, in the order of the walk.
    private func unwrittenParts(of gap: KeyRange) -> [KeyRange] {
        guard let laterWrites else { return [] }
        var written: [[UInt8]] = []
        var covered = gap
        func keepNearest() {
            written = Set(written).sorted { KeyOrder.compare($0, $1) < 0 }
            guard written.count > Self.maxLaterKeys else { return }
            written = Array(isReversed ? written.suffix(Self.maxLaterKeys) : written.prefix(Self.maxLaterKeys))
            let farthest = written[isReversed ? 0 : written.count - 1]
            covered = isReversed ? KeyRange(farthest, gap.upper) : KeyRange(gap.lower, farthest + [0])
        }
        laterWrites.forEachWrite(in: gap) { key, _ in
            if covered.contains(key) { written.append(key) }
            if written.count == 2 * Self.maxLaterKeys { keepNearest() }
        }
        keepNearest()
        let parts = covered.excluding(written)
        return isReversed ? parts.reversed() : parts
    }

    // MARK: Rows

    /// Returns false if it has stopped before the target.
    private mutating func walk(to target: [UInt8], _ reader: any EngineReader, _ visitor: Visitor) throws -> Bool {
        if position == target { return true }
        let iterator = try iterator(over: between(position, target), reader)
        var hasRow = try isReversed ? iterator.seekToLast() : iterator.seekToFirst()
        if beginsWithGap {
            beginsWithGap = false
            extendRun(by: DeletedRanges.minRows, newest: .zero)
            if hasRow { move(to: iterator, isPassed: false) } else { position = target }
        }
        while hasRow {
            guard try pass(iterator, visitor) else { return false }
            hasRow = try isReversed ? iterator.previous() : iterator.next()
        }
        // A gap ends at its last deleted key, so that keys which are appended to a queue do not cut it.
        if target == end(of: range) { endRun() }
        position = target
        return true
    }

    private mutating func pass(_ iterator: any EngineIterator, _ visitor: Visitor) throws -> Bool {
        hasSeenRows = true
        let row = try Row(iterator)
        guard checkBudget(), try visitor(row, iterator, &budget) else {
            endRun()
            move(to: iterator, isPassed: false)
            return false
        }
        budget.rows -= 1
        budget.bytes -= row.valueBytes
        if row.isTombstone { extendRun(by: 1, newest: row.timestamp) } else { endRun() }
        move(to: iterator, isPassed: true)
        return true
    }

    private mutating func checkBudget() -> Bool {
        if budget.isSpent { interruption = .budgetSpent }
        return !budget.isSpent
    }

    private func iterator(over part: KeyRange, _ reader: any EngineReader) throws(EngineError) -> any EngineIterator {
        let rows = KeyRange(keys.current(part.lower), keys.current(part.upper))
        guard let maxSkipped = budget.maxSkipped else {
            return try reader.iterator(over: rows, caching: budget.caching)
        }
        return try reader.limitedIterator(over: rows, maxSkipped: maxSkipped)
    }

    /// Moves the position to one side of the iterator's row, without allocating.
    private mutating func move(to iterator: any EngineIterator, isPassed: Bool) {
        position.removeAll(keepingCapacity: true)
        iterator.withKey { key in
            key.extracting(droppingFirst: PartitionKeys.prefixBytes).withUnsafeBufferPointer {
                position.append(contentsOf: $0)
            }
        }
        if isPassed != isReversed { position.append(0) }
    }

    // MARK: New gaps

    private mutating func extendRun(by rows: Int, newest: Timestamp) {
        var extended = run.take() ?? Run(start: position)
        extended.rows += rows
        extended.newest = max(extended.newest, newest)
        run = extended
    }

    private mutating func endRun() {
        guard let ended = run.take(), ended.rows >= DeletedRanges.minRows else { return }
        found.append(Gap(range: between(ended.start, position), newest: ended.newest))
    }

    // MARK: Direction

    private func start(of part: KeyRange) -> [UInt8] { isReversed ? part.upper : part.lower }

    private func end(of part: KeyRange) -> [UInt8] { isReversed ? part.lower : part.upper }

    private func between(_ start: [UInt8], _ end: [UInt8]) -> KeyRange {
        isReversed ? KeyRange(end, start) : KeyRange(start, end)
    }
}

extension RangeWalk.Row {
    fileprivate init(_ iterator: any EngineIterator) throws(FieldError) {
        let keyBytes = iterator.withKey { $0.count } - PartitionKeys.prefixBytes
        let decoded = iterator.withValue { row -> Self? in
            guard let timestamp = try? CurrentVersion.timestamp(of: row),
                let valueBytes = CurrentVersion.valueBytes(of: row)
            else { return nil }
            let isTombstone = CurrentVersion.isTombstone(row)
            return Self(timestamp: timestamp, isTombstone: isTombstone, keyBytes: keyBytes, valueBytes: valueBytes)
        }
        guard let decoded else { throw FieldError("version", "must be complete, and of a known kind") }
        self = decoded
    }
}
