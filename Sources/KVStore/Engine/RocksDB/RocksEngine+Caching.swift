import CRocksChecks

/// The reads of tables by all engines of the process.
package struct TableReadCounts: Hashable, Sendable {
    /// Cache-only lookups that the block cache or the page cache has served.
    package let cacheHits: Int
    /// Cache-only lookups that needed the disk.
    package let cacheMisses: Int
    /// Reads that have waited for the disk, including those of compactions.
    package let diskReads: Int
    /// The part of ``diskReads`` for which a store loop has waited.
    package let loopDiskReads: Int
}

extension RocksEngine: CachingEngine {
    package func setCacheOnly(_ isCacheOnly: Bool) -> Bool { gala_set_cache_only(isCacheOnly) }

    /// Counts the calling thread's reads in ``TableReadCounts/loopDiskReads``.
    package static func markLoopThread() { gala_mark_loop_thread() }

    package static var readCounts: TableReadCounts {
        let counts = gala_read_counts()
        return TableReadCounts(
            cacheHits: Int(counts.cache_hits),
            cacheMisses: Int(counts.cache_misses),
            diskReads: Int(counts.disk_reads),
            loopDiskReads: Int(counts.loop_disk_reads)
        )
    }
}
