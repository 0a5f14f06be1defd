/// How far an engine's flushes and compactions are behind its writers.
///
/// The node reacts before a write would block the loop:
///
///     14 files in level 0          leaders admit 32 MiB/s, half as much with each further file, and at least 2 MiB/s
///     18 files in level 0          the node accepts no new snapshot, except of the meta partition
///     20 files in level 0          flushes wait, unless the loop needs them to install a snapshot
///     two memtables wait           leaders admit at most 16 MiB/s
///     three memtables wait         leaders admit 2 MiB/s; snapshots wait, and so do entries that copy large values
///     last memtable 60 % full      only the meta partition applies entries
///     last memtable 75 % full      no partition applies entries, and committed entries wait in the log
package struct WriteBacklog: Hashable, Sendable {
    package enum Buffers: Comparable, Sendable {
        case available
        /// The remaining space is kept for the meta partition, on which all timestamps depend.
        case reserved
        /// A write may block until a flush ends.
        case full
    }

    package var buffers: Buffers
    /// The rate to which writers must slow down so that the buffers do not fill up; nil for no limit.
    package var maxBytesPerSecond: Int?
    /// Whether all other buffers wait for their flush.
    package var isLastBuffer: Bool

    package init(buffers: Buffers = .available, maxBytesPerSecond: Int? = nil, isLastBuffer: Bool = false) {
        self.buffers = buffers
        self.maxBytesPerSecond = maxBytesPerSecond
        self.isLastBuffer = isLastBuffer
    }
}

/// An engine whose writes block while its buffers are full, which the store loop cannot wait for.
package protocol BufferingEngine: Engine {
    /// Cheap, and never waits for the disk.
    var writeBacklog: WriteBacklog { get }

    /// The disk space that running compactions have taken and will return: their unfinished output, or the input that it
    /// has replaced. May wait for the disk.
    var borrowedBytes: Int { get }

    /// Like ``Engine/ingest(_:)``, but blocks no writer. The file's keys and ranges must not be written meanwhile, so
    /// that its order relative to concurrent writes does not matter.
    func ingestDisjoint(_ file: any SortedFile) throws(EngineError)
}
