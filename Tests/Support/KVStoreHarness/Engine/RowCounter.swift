import KVStore

/// Counts lookups, and the moves of iterators. Used by one thread.
final class RowCounter: @unchecked Sendable {
    var count = 0

    func counting(_ iterator: any EngineIterator) -> any EngineIterator { CountedIterator(iterator, self) }
}

private final class CountedIterator: EngineIterator {
    private let base: any EngineIterator
    private let rows: RowCounter

    init(_ base: any EngineIterator, _ rows: RowCounter) {
        self.base = base
        self.rows = rows
    }

    private func moving() -> any EngineIterator {
        rows.count += 1
        return base
    }

    func seekToFirst() throws(EngineError) -> Bool { try moving().seekToFirst() }
    func seekToLast() throws(EngineError) -> Bool { try moving().seekToLast() }
    func seek(atOrAfter key: [UInt8]) throws(EngineError) -> Bool { try moving().seek(atOrAfter: key) }
    func seek(atOrBefore key: [UInt8]) throws(EngineError) -> Bool { try moving().seek(atOrBefore: key) }
    func next() throws(EngineError) -> Bool { try moving().next() }
    func previous() throws(EngineError) -> Bool { try moving().previous() }
    func withKey<R>(_ body: (Span<UInt8>) -> R) -> R { base.withKey(body) }
    func withValue<R>(_ body: (Span<UInt8>) -> R) -> R { base.withValue(body) }
}
