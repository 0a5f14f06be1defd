/// Merges the rows of unflushed memtables over a base iterator.
///
/// Every source is sorted. A move takes the first of the sources' next keys, and the newest source wins a tie. Changing
/// direction seeks again.
final class OverlaidIterator: EngineIterator {
    /// A sorted run and the iterator's position in it.
    private struct Source {
        /// The index of the run's memtable. Lower is newer.
        let table: Int
        let memory: RowArena
        let rows: [OrderedRow]
        let prefix: UInt64
        /// The rows within the iterator's range.
        let range: Range<Int>
        /// The next row when moving forward. When moving backward, the row before it is next.
        var next: Int

        func key(of row: Int) -> UnsafeRawBufferPointer { MemtableRow.key(at: rows[row].begin, in: memory.all) }

        /// Returns the first row with a key greater than or equal to `key`.
        func first(atOrAfter key: [UInt8]) -> Int {
            key.withUnsafeBytes { key in
                let marked = SearchKey(bytes: key, mark: AbbreviatedKey(key, after: prefix))
                return min(max(rows.first(atOrAfter: marked, in: memory.all), range.lowerBound), range.upperBound)
            }
        }
    }

    private enum Position {
        case nowhere
        case base
        case row(Int, of: Int)
    }

    private enum Direction {
        case none
        case up
        case down
    }

    private let base: any EngineIterator
    /// Newest first.
    private var sources: [Source]
    /// The range deletions of each memtable. Empty if no memtable has any.
    private let deletions: [[RangeDeletion]]
    /// See ``SkipLimitingReader``.
    private let maxSkipped: Int
    private var position = Position.nowhere
    private var direction = Direction.none
    /// Whether the base iterator is positioned on an unconsumed entry.
    private var isBaseValid = false

    /// Overlays memtables, newest first, on an iterator over the same range. Returns `base` itself if they have no rows
    /// in the range and no range deletions.
    static func overlaying(
        _ tables: [MemtableSnapshot],
        over base: any EngineIterator,
        in range: KeyRange?,
        maxSkipped: Int? = nil
    ) -> any EngineIterator {
        var sources: [Source] = []
        var hasDeletions = false
        for (number, table) in tables.enumerated() {
            if !table.deletions.isEmpty { hasDeletions = true }
            for run in table.runs.reversed() {
                let part = table.part(of: run, in: range)
                if part.isEmpty { continue }
                sources.append(
                    Source(
                        table: number,
                        memory: table.memory,
                        rows: run,
                        prefix: table.prefix,
                        range: part,
                        next: part.lowerBound
                    )
                )
            }
        }
        if sources.isEmpty, !hasDeletions { return base }
        return OverlaidIterator(
            base,
            sources,
            hasDeletions ? tables.map(\.deletions) : [],
            maxSkipped: maxSkipped ?? .max
        )
    }

    private init(_ base: any EngineIterator, _ sources: [Source], _ deletions: [[RangeDeletion]], maxSkipped: Int) {
        self.maxSkipped = maxSkipped
        self.base = base
        self.sources = sources
        self.deletions = deletions
    }

    // MARK: Movement

    func seekToFirst() throws(EngineError) -> Bool {
        for number in sources.indices { sources[number].next = sources[number].range.lowerBound }
        isBaseValid = try base.seekToFirst()
        return try advanceForward()
    }

    func seekToLast() throws(EngineError) -> Bool {
        for number in sources.indices { sources[number].next = sources[number].range.upperBound }
        isBaseValid = try base.seekToLast()
        return try advanceBackward()
    }

    func seek(atOrAfter key: [UInt8]) throws(EngineError) -> Bool {
        for number in sources.indices { sources[number].next = sources[number].first(atOrAfter: key) }
        isBaseValid = try base.seek(atOrAfter: key)
        return try advanceForward()
    }

    func seek(atOrBefore key: [UInt8]) throws(EngineError) -> Bool {
        // A key's immediate successor is the key plus a zero byte.
        let end = key + [0]
        for number in sources.indices { sources[number].next = sources[number].first(atOrAfter: end) }
        isBaseValid = try base.seek(atOrBefore: key)
        return try advanceBackward()
    }

    func next() throws(EngineError) -> Bool {
        guard case .up = direction else { return try seek(atOrAfter: key + [0]) }
        if case .base = position { isBaseValid = try base.next() }
        return try advanceForward()
    }

    func previous() throws(EngineError) -> Bool {
        if case .down = direction {
            if case .base = position { isBaseValid = try base.previous() }
            return try advanceBackward()
        }
        let key = key
        for number in sources.indices { sources[number].next = sources[number].first(atOrAfter: key) }
        try moveBase(before: key)
        return try advanceBackward()
    }

    // MARK: Entries

    func withKey<R>(_ body: (Span<UInt8>) -> R) -> R {
        guard case .row(let row, let number) = position else { return base.withKey(body) }
        return sources[number].key(of: row).withMemoryRebound(to: UInt8.self) { body($0.span) }
    }

    func withValue<R>(_ body: (Span<UInt8>) -> R) -> R {
        guard case .row(let row, let number) = position else { return base.withValue(body) }
        let bytes = sources[number].memory.all
        guard let value = MemtableRow(at: Int(sources[number].rows[row].begin), in: bytes).value else {
            preconditionFailure("the iterator is positioned on a tombstone")
        }
        return UnsafeRawBufferPointer(rebasing: bytes[value]).withMemoryRebound(to: UInt8.self) { body($0.span) }
    }

    // MARK: Merging

    /// Moves forward to the first unconsumed entry that is not deleted.
    private func advanceForward() throws(EngineError) -> Bool {
        direction = .up
        for _ in 0...maxSkipped {
            let (found, key) = leastRow()
            let order = orderToBase(found, key) ?? -1
            if found == nil || order > 0 {
                guard isBaseValid else { return land(on: .nowhere) }
                guard let deletion = deletionCoveringBase() else { return land(on: .base) }
                isBaseValid = try base.seek(atOrAfter: deletion.range.upper)
                continue
            }
            if order == 0 { isBaseValid = try base.next() }
            guard let found else { continue }
            let row = sources[found].next
            sources[found].next += 1
            if isLive(row, of: found, key) { return land(on: .row(row, of: found)) }
        }
        throw .tooManySkipped
    }

    /// Moves backward to the last unconsumed entry that is not deleted.
    private func advanceBackward() throws(EngineError) -> Bool {
        direction = .down
        for _ in 0...maxSkipped {
            let (found, key) = greatestRow()
            let order = orderToBase(found, key) ?? 1
            if found == nil || order < 0 {
                guard isBaseValid else { return land(on: .nowhere) }
                guard let deletion = deletionCoveringBase() else { return land(on: .base) }
                try moveBase(before: deletion.range.lower)
                continue
            }
            if order == 0 { isBaseValid = try base.previous() }
            guard let found else { continue }
            let row = sources[found].next - 1
            sources[found].next -= 1
            if isLive(row, of: found, key) { return land(on: .row(row, of: found)) }
        }
        throw .tooManySkipped
    }

    /// Returns the newest source with the smallest next key. Older sources skip that key.
    private func leastRow() -> (source: Int?, key: UnsafeRawBufferPointer) {
        var found: Int?
        var least = UnsafeRawBufferPointer(start: nil, count: 0)
        for number in sources.indices where sources[number].next < sources[number].range.upperBound {
            let key = sources[number].key(of: sources[number].next)
            let order = found == nil ? -1 : KeyOrder.compare(key, least)
            if order < 0 {
                found = number
                least = key
            } else if order == 0 {
                sources[number].next += 1
            }
        }
        return (found, least)
    }

    /// Returns the newest source with the largest previous key. Older sources skip that key.
    private func greatestRow() -> (source: Int?, key: UnsafeRawBufferPointer) {
        var found: Int?
        var greatest = UnsafeRawBufferPointer(start: nil, count: 0)
        for number in sources.indices where sources[number].next > sources[number].range.lowerBound {
            let key = sources[number].key(of: sources[number].next - 1)
            let order = found == nil ? 1 : KeyOrder.compare(key, greatest)
            if order > 0 {
                found = number
                greatest = key
            } else if order == 0 {
                sources[number].next -= 1
            }
        }
        return (found, greatest)
    }

    /// Compares the found key with the base iterator's key. Returns nil if either is missing.
    private func orderToBase(_ found: Int?, _ key: UnsafeRawBufferPointer) -> Int? {
        guard found != nil, isBaseValid else { return nil }
        return base.withKey { other in other.withUnsafeBytes { KeyOrder.compare(key, $0) } }
    }

    /// Moves the base iterator to its last entry before `key`.
    private func moveBase(before key: [UInt8]) throws(EngineError) {
        isBaseValid = try base.seek(atOrBefore: key)
        if isBaseValid, base.key == key { isBaseValid = try base.previous() }
    }

    private func land(on position: Position) -> Bool {
        self.position = position
        if case .nowhere = position { return false }
        return true
    }

    // MARK: Deleted keys

    /// Whether a row, the newest for its key, is neither a tombstone nor covered by a later range deletion.
    private func isLive(_ row: Int, of number: Int, _ key: UnsafeRawBufferPointer) -> Bool {
        let begin = sources[number].rows[row].begin
        if sources[number].memory.all[Int(begin)] == WriteBatch.Tag.delete { return false }
        if deletions.isEmpty { return true }
        let table = sources[number].table
        return deletions[table].removal(of: key, writtenAt: begin) == nil && removal(of: key, by: ..<table) == nil
    }

    /// Returns the range deletion that covers the base iterator's entry, if any.
    private func deletionCoveringBase() -> RangeDeletion? {
        if deletions.isEmpty { return nil }
        return base.withKey { key in key.withUnsafeBytes { removal(of: $0, by: ..<deletions.count) } }
    }

    private func removal(of key: UnsafeRawBufferPointer, by tables: PartialRangeUpTo<Int>) -> RangeDeletion? {
        for deletions in deletions[tables] {
            if let deletion = deletions.removal(of: key, writtenAt: nil) { return deletion }
        }
        return nil
    }
}

extension MemtableSnapshot {
    /// Returns the indices of a run's rows that are within `range`.
    fileprivate func part(of run: [OrderedRow], in range: KeyRange?) -> Range<Int> {
        guard let range else { return run.indices }
        let bytes = memory.all
        let lower = range.lower.withUnsafeBytes { run.first(atOrAfter: marked($0), in: bytes) }
        return range.upper.withUnsafeBytes { key in
            let upper = marked(key)
            // Most ranges are small and match no rows.
            guard lower < run.count, run[lower].order(to: upper, in: bytes) < 0 else { return lower..<lower }
            return lower..<run.first(from: lower, atOrAfter: upper, in: bytes)
        }
    }
}
