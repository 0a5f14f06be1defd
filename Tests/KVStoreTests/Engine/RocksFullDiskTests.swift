import Glibc
import KVStore
import Synchronization
import TestAssertions
import Testing

@testable import KVStoreHarness

/// The RocksDB engine on a disk that is really full.
@Suite struct RocksFullDiskTests {
    /// In a process of its own, because the disk is mounted for that one only.
    @Test(.enabled(if: SmallDisk.canBeMade))
    func writesAreRejectedReadsSucceedAndWritesResumeOnceSpaceIsFree() async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .success) { [root = root as String] in
            try SmallDisk.mount(at: root, megabytes: 32)
            let filler = "\(root)/filler"
            try SmallDisk.fill(filler, megabytes: 12)
            var options = RocksOptions(directory: "\(root)/data")
            options.writeBufferBytes = 256 << 10
            options.tableFileBytes = 1 << 20
            let engine = try RocksEngine(options)
            var random = SplitMix(seed: 1)
            var taken: [Pair] = []
            func put() throws {
                let value = (0..<128).flatMap { _ in withUnsafeBytes(of: random.next()) { Array($0) } }
                let pair = Pair(bytes("k\(1_000_000 + taken.count)"), value)
                try engine.put([pair])
                taken.append(pair)
            }
            func expectAllRows(of engine: RocksEngine) throws {
                guard try engine.contents() == taken, try engine.snapshot().contents() == taken else {
                    fatalError("not everything is there that was taken")
                }
            }
            func isRefused() throws -> Bool {
                do {
                    try put()
                    return false
                } catch EngineError.noSpace {
                    return true
                }
            }
            while try !isRefused() { guard taken.count < 100_000 else { fatalError("the disk does not fill up") } }
            try expectAllRows(of: engine)
            unlink(filler)
            let start = ContinuousClock.now
            while try isRefused() {
                guard ContinuousClock.now - start < .seconds(60) else {
                    fatalError("the freed space was not detected")
                }
                usleep(100_000)
            }
            for _ in 0..<2_000 { try put() }
            try engine.flush()
            try expectAllRows(of: engine)
            try engine.close()
            try expectAllRows(of: try RocksEngine(options))
        }
    }

    @Test(.enabled(if: SmallDisk.canBeMade))
    func compactionsWaitForTheSpaceThatIsNotReservedAndFlushesGoOn() async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .success) { [root = root as String] in
            try SmallDisk.mount(at: root, megabytes: 48)
            try SmallDisk.fill("\(root)/filler", megabytes: 16)
            var options = RocksOptions(directory: "\(root)/data")
            options.reservedDiskBytes = 32 << 20
            let reports = Atomic(0)
            let engine = try RocksEngine.open(options) { reports.add(1, ordering: .relaxed) }
            var random = SplitMix(seed: 1)
            // Each table replaces the value of the one before. There are more than would stall a flush.
            for _ in 0..<21 {
                try engine.put([Pair([1], (0..<12_500).flatMap { _ in withUnsafeBytes(of: random.next(), Array.init) })]
                )
                try engine.flush()
            }
            let range = KeyRange([1], [2])
            try engine.reclaim(range)
            sleep(3)
            guard try engine.tables().count >= 21 else { fatalError("a compaction has used the reserved space") }
            guard reports.load(ordering: .relaxed) == 1 else { fatalError("the refusals were not reported once") }
            unlink("\(root)/filler")
            let start = ContinuousClock.now
            while try engine.fileBytes(in: range) > 200_000 {
                guard ContinuousClock.now - start < .seconds(60) else { fatalError("the compactions did not resume") }
                usleep(100_000)
            }
            try engine.close()
        }
    }

    @Test(.enabled(if: SmallDisk.canBeMade))
    func aCompactionRunsIfItsOutputFitsAlthoughItsInputDoesNot() async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .success) { [root = root as String] in
            try SmallDisk.mount(at: root, megabytes: 48)
            var options = RocksOptions(directory: "\(root)/data")
            options.reservedDiskBytes = 32 << 20
            let engine = try RocksEngine(options)
            var random = SplitMix(seed: 1)
            // Six versions of 2 MB leave 4 MB above the reserve.
            for _ in 0..<6 {
                let value = (0..<250_000).flatMap { _ in withUnsafeBytes(of: random.next(), Array.init) }
                try engine.put([Pair([1], value)])
                try engine.flush()
            }
            let range = KeyRange([1], [2])
            try engine.reclaim(range)
            let start = ContinuousClock.now
            while try engine.fileBytes(in: range) > 3_000_000 {
                guard ContinuousClock.now - start < .seconds(60) else { fatalError("the compaction was refused") }
                usleep(100_000)
            }
            try engine.close()
        }
    }

    @Test(.enabled(if: SmallDisk.canBeMade))
    func openingWithoutAnySpaceIsAnErrorAlthoughTheInfoLogFailsFirst() async throws {
        let root = try TemporaryDirectory.make()
        await #expect(processExitsWith: .success) { [root = root as String] in
            try SmallDisk.mount(at: root, megabytes: 8)
            try SmallDisk.fill("\(root)/filler", megabytes: 8)
            let options = RocksOptions(directory: "\(root)/data")
            do {
                _ = try RocksEngine(options)
                fatalError("the engine was opened")
            } catch EngineError.noSpace {
                unlink("\(root)/filler")
            }
            try RocksEngine(options).close()
        }
    }
}

/// A file system in memory that only this process sees.
private enum SmallDisk {
    /// Whether the system permits the mount.
    static let canBeMade = run(["unshare", "-m", "mount", "-t", "tmpfs", "none", "/mnt"])

    /// The mount is visible to the calling thread and the threads it starts.
    static func mount(at path: String, megabytes: Int) throws {
        // Swift's Glibc module does not export `unshare`.
        typealias Unshare = @convention(c) (Int32) -> Int32
        let unshare = unsafeBitCast(try require(dlsym(nil, "unshare")), to: Unshare.self)
        let newMounts: Int32 = 0x20000
        try requireComparison(unshare(newMounts), ==, 0)
        try require(run(["mount", "--make-rprivate", "/"]))
        try require(run(["mount", "-t", "tmpfs", "-o", "size=\(megabytes)m", "none", path]))
    }

    static func fill(_ path: String, megabytes: Int) throws {
        let file = open(path, O_CREAT | O_WRONLY, 0o600)
        try requireComparison(file, >=, 0)
        try requireComparison(posix_fallocate(file, 0, off_t(megabytes << 20)), ==, 0)
        close(file)
    }

    private static func run(_ arguments: [String]) -> Bool {
        var child = pid_t()
        var pointers = arguments.map { strdup($0) } + [nil]
        defer { for pointer in pointers { free(pointer) } }
        guard posix_spawnp(&child, arguments[0], nil, nil, &pointers, nil) == 0 else { return false }
        var status: Int32 = 0
        return waitpid(child, &status, 0) == child && status == 0
    }
}
