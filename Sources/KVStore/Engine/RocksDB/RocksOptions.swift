import CRocksDB

/// The configuration of a ``RocksEngine``. The defaults suit a node with a few gigabytes of memory.
public struct RocksOptions: Hashable, Sendable {
    /// The data directory. It is created if missing, but its parent must exist.
    public var directory: String
    /// The size of a write buffer (memtable), which is flushed to an SST file when full.
    public var writeBufferBytes = 32 << 20
    /// The size of the first buffer, as a percentage of ``writeBufferBytes``. Different values stagger the flushes of
    /// nodes that apply the same writes, so that a majority is always fast.
    public var firstBufferPercent = 100
    /// The maximum number of write buffers, including the active one. Writes block when all are full.
    public var writeBufferCount = 4
    /// The size of the block cache, including indexes and filters.
    public var blockCacheBytes = 128 << 20
    /// The size of a block, the unit of reading, caching and compression.
    public var blockBytes = 8 << 10
    /// Bloom filter bits per key. 16 gives a false positive rate of about one in a thousand.
    public var bloomBitsPerKey = 16
    /// The target size of an SST file.
    public var tableFileBytes = 64 << 20
    /// The maximum number of open file descriptors.
    public var openFiles = 1024
    /// The number of RocksDB background threads. One is reserved for flushes and is unused. The others compact.
    public var backgroundJobs = 2
    /// The free space that compactions leave on the disk. One that reaches it is stopped.
    package var reservedDiskBytes = 0

    public init(directory: String) { self.directory = directory }

    /// Throws for the first invalid field, naming the rule it breaks.
    func validate() throws(EngineError) {
        try require(!directory.isEmpty, "directory", "must not be empty")
        try require(!directory.utf8.contains(0), "directory", "must not contain a zero byte")
        try require(writeBufferBytes, "writeBufferBytes", in: 4 << 10...1 << 30)
        try require(firstBufferPercent, "firstBufferPercent", in: 1...100)
        try require(writeBufferCount, "writeBufferCount", in: 2...64)
        try require(blockCacheBytes, "blockCacheBytes", in: 1 << 20...1 << 40)
        try require(blockBytes, "blockBytes", in: 1 << 10...1 << 20)
        try require(bloomBitsPerKey, "bloomBitsPerKey", in: 1...32)
        try require(tableFileBytes, "tableFileBytes", in: 64 << 10...4 << 30)
        try require(openFiles, "openFiles", in: 64...1 << 20)
        try require(backgroundJobs, "backgroundJobs", in: 2...64)
    }

    private func require(_ value: Int, _ field: String, in range: ClosedRange<Int>) throws(EngineError) {
        try require(range.contains(value), field, "must be in \(range.lowerBound)...\(range.upperBound), is \(value)")
    }

    private func require(_ holds: Bool, _ field: String, _ rule: String) throws(EngineError) {
        guard holds else { throw .invalidOption(field: field, rule: rule) }
    }
}
