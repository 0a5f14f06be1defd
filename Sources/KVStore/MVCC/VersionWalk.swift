/// Reads the history of one key at a timestamp. Its reader must not change meanwhile.
final class VersionWalk {
    private let keys: PartitionKeys
    private let reader: any EngineReader
    private let timestamp: Timestamp
    /// Created lazily.
    private var past: (any EngineIterator)?
    /// The number of rows visited.
    private(set) var steps = 0

    init(_ keys: PartitionKeys, _ reader: any EngineReader, at timestamp: Timestamp) {
        self.keys = keys
        self.reader = reader
        self.timestamp = timestamp
    }

    /// Returns what was added to a counter at exactly the timestamp, if anything.
    func addition(to key: [UInt8]) throws -> Int64? {
        let history = keys.escapedRange(PartitionKeys.Space.history, of: key)
        guard let entry = try first(atOrAfter: HistoryEntry.seekKey(history.lower, at: timestamp), in: history),
            entry.timestamp == timestamp, case .addition(let addition) = entry.content
        else { return nil }
        return addition.delta
    }

    /// Returns the entry of a key whose latest version is above the timestamp.
    func entry(of key: [UInt8], before current: CurrentVersion) throws -> StoredEntry? {
        precondition(past == nil, "a walk reads one key")
        let history = keys.escapedRange(PartitionKeys.Space.history, of: key)
        if case .counter(let counter) = current.kind, counter.born <= timestamp {
            if Timeline.indexes(key[...]) { return try earlierEntry(history, liveSum: counter.sum) }
            return try counterEntry(counter, history)
        }
        return try earlierEntry(history)
    }

    /// Returns a live counter's value at the timestamp by subtracting later additions.
    private func counterEntry(_ counter: CounterState, _ history: KeyRange) throws -> StoredEntry? {
        var sum = counter.sum
        var entry = try first(atOrAfter: history.lower, in: history)
        while let later = entry, later.timestamp > timestamp {
            sum = try later.subtracted(from: sum)
            entry = try next(in: history)
        }
        guard let entry, case .addition = entry.content else {
            throw FieldError("history", "must have the additions of a counter")
        }
        return StoredEntry(.counter(sum), version: entry.timestamp)
    }

    /// Returns the version at the timestamp of a key that has since been overwritten, or added to.
    private func earlierEntry(_ history: KeyRange, liveSum: Int64? = nil) throws -> StoredEntry? {
        let engineKey = HistoryEntry.seekKey(history.lower, at: timestamp)
        guard let entry = try first(atOrAfter: engineKey, in: history) else { return nil }
        switch entry.content {
        case .tombstone: return nil
        case .bytes(let value): return StoredEntry(.bytes(Array(value)), version: entry.timestamp)
        case .counterEnd(let counter): return StoredEntry(.counter(counter.sum), version: entry.timestamp)
        case .addition: return StoredEntry(.counter(try sum(history, liveSum: liveSum)), version: entry.timestamp)
        }
    }

    /// Returns a counter's value by walking from the current addition to the nearest later sum: a running sum, the
    /// counter's end row, or its present value.
    private func sum(_ history: KeyRange, liveSum: Int64?) throws -> Int64 {
        let past = try pastIterator(history)
        // The difference of two sums need not fit in 64 bits, but the result does.
        var added: Int64 = 0
        while try past.previous(), history.contains(past.key) {
            steps += 1
            let entry = try HistoryEntry(past)
            switch entry.content {
            case .counterEnd(let counter): return counter.sum &- added
            case .addition(let addition): added &+= addition.delta
            case .bytes, .tombstone: throw FieldError("history", "must have the end of a counter")
            }
            if let sum = entry.runningSum { return sum &- added }
        }
        guard let liveSum else { throw FieldError("history", "must have the end of a counter") }
        return liveSum &- added
    }

    private func first(atOrAfter engineKey: [UInt8], in history: KeyRange) throws -> HistoryEntry? {
        steps += 1
        let past = try pastIterator(history)
        guard try past.seek(atOrAfter: engineKey), history.contains(past.key) else { return nil }
        return try HistoryEntry(past)
    }

    private func next(in history: KeyRange) throws -> HistoryEntry? {
        steps += 1
        let past = try pastIterator(history)
        guard try past.next(), history.contains(past.key) else { return nil }
        return try HistoryEntry(past)
    }

    /// Its bounds keep the engine from passing the collected history of other keys.
    private func pastIterator(_ history: KeyRange) throws(EngineError) -> any EngineIterator {
        if let past { return past }
        let made = try reader.iterator(over: history)
        past = made
        return made
    }
}

extension HistoryEntry {
    /// Returns the sum before this addition.
    fileprivate func subtracted(from sum: Int64) throws(FieldError) -> Int64 {
        guard case .addition(let addition) = content else {
            throw FieldError("history", "must contain only additions while the key is a counter")
        }
        let (before, overflow) = sum.subtractingReportingOverflow(addition.delta)
        guard !overflow else { throw FieldError("history", "must have sums that fit in 64 bits") }
        return before
    }
}
