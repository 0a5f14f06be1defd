/// One version of a ``MemoryEngine``.
final class MemorySnapshot: EngineSnapshot {
    private let state: SortedTree
    private let lease: MemoryLease
    private let cache: SimulatedCache?

    init(_ state: SortedTree, _ lease: MemoryLease, _ cache: SimulatedCache?) {
        self.state = state
        self.lease = lease
        self.cache = cache
    }

    func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try cache?.read(key)
        return state.value(of: key).map { body($0.span) }
    }

    func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        let iterator = MemoryIterator(state, range: range, lease)
        return cache.map { ColdIterator(iterator, $0) } ?? iterator
    }
}
