import KVStore
import NIOCore

/// The part of its machine that a node may use, and the engine's limits that follow from it.
package struct NodeResources: Hashable, Sendable {
    /// A node with the default ``RocksOptions`` fits into it.
    package static let minMemoryBytes = 1 << 30

    package let memoryBytes: Int
    private let cores: Int
    private let tableDescriptors: Int

    /// - Parameters:
    ///   - memoryBytes: Nil for the limit of the process's cgroup, or else the machine's memory.
    ///   - cores: Nil for those that the process may use.
    ///   - tableDescriptors: The file descriptors that are left for the engine.
    package init(memoryBytes: Int?, cores: Int? = nil, tableDescriptors: Int) {
        self.memoryBytes = memoryBytes ?? MemoryLimit.ofProcess()
        self.cores = cores ?? System.coreCount
        self.tableDescriptors = tableDescriptors
    }

    /// A quarter of the memory beyond the minimum. The kernel's page cache uses the rest, and holds blocks compressed.
    package var blockCacheBytes: Int {
        min(1 << 40, (128 << 20) + max(0, memoryBytes - Self.minMemoryBytes) / 4)
    }

    /// At most four, because each compaction needs free disk space for its output.
    package var compactionThreads: Int { max(1, min(4, cores / 2, memoryBytes / Self.minMemoryBytes)) }

    /// An open table takes some memory outside the cache. The minimum memory allows the tables of 512 GiB.
    package var openTables: Int { max(64, min(1 << 20, tableDescriptors, memoryBytes / (128 << 10))) }
}

extension NodeConfiguration {
    /// Sets the engine's cache, threads and open tables.
    package mutating func sizeEngine(for resources: NodeResources) {
        var options = engineOptions
        options.blockCacheBytes = resources.blockCacheBytes
        options.backgroundJobs = resources.compactionThreads + 1
        options.openFiles = resources.openTables
        engine = options
    }
}
