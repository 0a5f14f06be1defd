import Glibc

/// Keeps the nodes' tables out of the page cache, and delays each read that misses it; see `cold_disk.c`.
struct ColdDisk {
    private let directory: String

    /// Relative to the repository's root, like the default of `--binaries`.
    private static let source = "Tests/EndToEnd/harness/cold_disk.c"
    private static let evictionInterval = Duration.milliseconds(100)

    /// Compiles the preload library into the run's directory.
    init(directory: String) throws {
        self.directory = directory
        guard Files.exists(Self.source) else { throw HarnessError("run --cold-rows in the repository's root") }
        try Program.run(["cc", "-O2", "-shared", "-fPIC", "-o", library, Self.source])
    }

    var library: String { "\(directory)/cold_disk.so" }

    var environment: [String] { ["COLD_DISK_COUNTERS=\(countersFile)"] }

    private var countersFile: String { "\(directory)/delayed-reads" }

    /// The reads that were delayed so far, on all nodes.
    var delayedReads: (random: Int, sequential: Int, onLoop: Int) {
        guard let bytes = Files.read(countersFile), bytes.count == 3 * MemoryLayout<Int>.size else { return (0, 0, 0) }
        return bytes.withUnsafeBytes { $0.loadUnaligned(as: (Int, Int, Int).self) }
    }

    /// Runs until its task is cancelled.
    func keepEvicting(nodes: [Int]) async {
        while !Task.isCancelled {
            for node in nodes { evictTables(in: "\(directory)/data\(node)/engine") }
            try? await Task.sleep(for: Self.evictionInterval)
        }
    }

    private func evictTables(in engine: String) {
        for name in Files.names(in: engine) where name.hasSuffix(".sst") {
            let file = open("\(engine)/\(name)", O_RDONLY | O_CLOEXEC)
            // A compaction may have removed it.
            guard file >= 0 else { continue }
            posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED)
            close(file)
        }
    }
}
