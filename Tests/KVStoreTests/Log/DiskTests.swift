import Glibc
import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Without faults, the real and the simulated disk meet the same contract.
@Suite struct DiskTests {
    private func exercise(_ directory: any DiskDirectory) throws {
        expectThrows(DiskError.notFound(name: "a")) { try directory.open("a") }
        let file = try directory.create("a")
        expectThrows(DiskError.alreadyExists(name: "a")) { try directory.create("a") }
        try file.preallocate(4096)
        try expectEqual(file.size(), 4096)
        try file.write([1, 2, 3], at: 1000)
        try file.synchronize()
        try expectEqual(file.read(5, at: 999), [0, 1, 2, 3, 0])
        try expectEqual(file.read(10, at: 4090).count, 6)
        try expectEqual(file.read(10, at: 5000), [])
        try file.truncate(to: 1002)
        try file.write([9], at: 1010)
        try expectEqual(file.read(20, at: 1000), [1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 9])
        try directory.rename("a", to: "b")
        _ = try directory.create("c")
        try expectEqual(directory.list(), ["b", "c"])
        try directory.rename("b", to: "c")
        try directory.synchronize()
        try expectEqual(directory.list(), ["c"])
        try expectEqual(directory.open("c").size(), 1011)
        try directory.remove("c")
        expectThrows(DiskError.notFound(name: "c")) { try directory.remove("c") }
        try expectEqual(file.size(), 1011)
        let long = (0..<100_000).map { UInt8(truncatingIfNeeded: $0 / 7) }
        try file.write(long, at: 700)
        try expectEqual(file.read(200_000, at: 700), long)
        try expectComparison(directory.freeBytes(), >, 0)
        var lock: (any DiskLock)? = try directory.lock()
        expectThrows(DiskError.locked) { try directory.lock() }
        _ = lock
        lock = nil
        lock = try directory.lock()
        expect(lock != nil)
    }

    @Test func theSimulatedDisk() throws { try exercise(SimulatedDisk(seed: 1).directory("d")) }

    @Test func theRealDisk() throws {
        try withTemporaryDirectory { try exercise(try PosixDirectory(path: $0)) }
    }

    /// A forked process holds such duplicates until it calls `exec`.
    @Test func aLockIsReleasedEvenIfItsDescriptorWasDuplicated() throws {
        try withTemporaryDirectory { path in
            let directory = try PosixDirectory(path: path)
            var copies: [Int32] = []
            defer { for copy in copies { close(copy) } }
            do {
                let lock = try directory.lock()
                copies = try withExtendedLifetime(lock) { try descriptors(of: path).map { dup($0) } }
            }
            expectEqual(copies.count, 2, "the directory's and the lock's")
            _ = try directory.lock()
        }
    }

    @Test func aLogOnTheRealDiskIsRecovered() throws {
        try withTemporaryDirectory { path in
            let log = try WriteAheadLog.create(in: try PosixDirectory(path: path), identity: 5, options: .small)
            var records = RecordGenerator(seed: 2)
            var model = LogModel()
            for _ in 0..<300 {
                let record = records.next(for: model)
                model.apply(record)
                try log.append(record)
                try log.sync()
            }
            _ = try log.reclaim(maxBytes: 1 << 20)
            try log.close()
            let (again, recovery) = try WriteAheadLog.open(in: try PosixDirectory(path: path), options: .small)
            expectEmpty(recovery.damage)
            try expectEqual(LogModel(recovery, again), model)
        }
    }

    @Test func powerLossDiscardsUnsyncedWrites() throws {
        let disk = SimulatedDisk(seed: 1)
        let file = try disk.directory("d").create("kept")
        try disk.directory("d").synchronize()
        try file.write([1, 1], at: 0)
        try file.synchronize()
        try file.write([2, 2], at: 0)
        _ = try disk.directory("d").create("lost")
        disk.losePower(.nothing)
        expectEqual(disk.fileNames("d"), ["kept"])
        expectEqual(disk.contents("d", "kept"), [1, 1])
        expectThrows(DiskError.poweredOff) { try file.size() }
    }

    @Test func aLaterSyncDoesNotRepairAFailedOne() throws {
        let disk = SimulatedDisk(seed: 1)
        let file = try disk.directory("d").create("file")
        try disk.directory("d").synchronize()
        try file.preallocate(512)
        try file.synchronize()
        try file.write([7], at: 0)
        disk.failSynchronization()
        expectThrows(DiskError.synchronization(code: 5)) { try file.synchronize() }
        try file.synchronize()
        try expectEqual(file.read(1, at: 0), [7])
        disk.losePower(.nothing)
        expectEqual(disk.contents("d", "file")?.first, 0)
    }

    /// The open descriptors of a directory.
    private func descriptors(of path: String) throws -> [Int32] {
        try PosixDirectory(path: "/proc/self/fd").list().compactMap { Int32($0) }.filter { descriptor in
            var target = [CChar](repeating: 0, count: path.utf8.count + 1)
            let count = readlink("/proc/self/fd/\(descriptor)", &target, target.count)
            return count == path.utf8.count && target == Array(path.utf8CString)
        }
    }

    private func withTemporaryDirectory(_ body: (String) throws -> Void) throws {
        var template = Array("/tmp/gala-log-XXXXXX".utf8CString)
        let path = try require(mkdtemp(&template).map { String(cString: $0) })
        defer {
            if let directory = try? PosixDirectory(path: path) {
                for name in (try? directory.list()) ?? [] { try? directory.remove(name) }
            }
            rmdir(path)
        }
        try body(path)
    }
}
