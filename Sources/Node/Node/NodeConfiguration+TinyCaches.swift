import KVStore

extension NodeConfiguration {
    /// Shrinks the write buffers and caches, so that a test with little data reads its rows from tables.
    package mutating func useTinyCaches() {
        var options = engineOptions
        options.writeBufferBytes = 256 << 10
        options.blockCacheBytes = 1 << 20
        // Reading one row should not cache all the others.
        options.blockBytes = 1 << 10
        // Keeps the compactions small that the frequent flushes cause.
        options.tableFileBytes = 1 << 20
        engine = options
        loop.store.versionCacheBytes = 2 << 10
    }
}
