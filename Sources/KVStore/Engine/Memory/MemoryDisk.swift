/// The durable state of a simulated node's engines, by directory. It survives crashes.
///
/// Unflushed writes and sorted files that were not ingested live in the engines and are lost with them.
public final class MemoryDisk: @unchecked Sendable {
    private let lock = ReadWriteLock()
    /// Never iterated, because dictionary order would make runs nondeterministic.
    private var durable: [String: SortedTree] = [:]
    private var leases: [String: UInt64] = [:]
    private var leaseCount: UInt64 = 0

    public init() {}

    /// Removes a directory and its contents, if it exists. No engine may have it open.
    public func remove(_ directory: String) {
        lock.withExclusive {
            precondition(leases[directory] == nil, "the directory of an open engine was removed")
            durable[directory] = nil
        }
    }

    /// Returns an independent disk with the durable state of one directory.
    package func copy(_ directory: String) -> MemoryDisk {
        let twin = MemoryDisk()
        twin.replaceState(of: directory, by: state(of: directory))
        return twin
    }

    /// Leases a directory to one engine, creating it if necessary.
    func open(_ directory: String) throws(EngineError) -> (lease: UInt64, state: SortedTree) {
        try lock.withExclusive { () throws(EngineError) in
            guard leases[directory] == nil else { throw .locked(directory) }
            leaseCount += 1
            leases[directory] = leaseCount
            let state = durable[directory] ?? SortedTree()
            durable[directory] = state
            return (leaseCount, state)
        }
    }

    /// Ends a lease. Does nothing if a crash already ended it, because another lease may have been granted since.
    func release(_ directory: String, lease: UInt64) {
        lock.withExclusive {
            if leases[directory] == lease { leases[directory] = nil }
        }
    }

    func state(of directory: String) -> SortedTree {
        lock.withShared { durable[directory] ?? SortedTree() }
    }

    func replaceState(of directory: String, by state: SortedTree) {
        lock.withExclusive { durable[directory] = state }
    }

    func create(_ directory: String, with state: SortedTree) throws(EngineError) {
        try lock.withExclusive { () throws(EngineError) in
            guard durable[directory] == nil else { throw .exists(directory) }
            durable[directory] = state
        }
    }
}

/// An engine's exclusive use of its directory. Snapshots, iterators and sorted files share the lease, so the directory
/// stays locked until the last of them is released, as with a real engine.
final class MemoryLease: Sendable {
    let disk: MemoryDisk
    let directory: String
    private let number: UInt64

    init(_ disk: MemoryDisk, _ directory: String, number: UInt64) {
        self.disk = disk
        self.directory = directory
        self.number = number
    }

    deinit { end() }

    /// Releases the directory even if the lease is still referenced.
    func end() { disk.release(directory, lease: number) }
}
