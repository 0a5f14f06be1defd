import KVStore
import Raft
import TestAssertions
import Testing

@testable import GalaNode

@Suite struct NodeResourcesTests {
    @Test(arguments: [512 << 20, 1 << 30]) func aSmallNodeStaysSmallOnALargeMachine(memoryBytes: Int) {
        let resources = NodeResources(memoryBytes: memoryBytes, cores: 64, tableDescriptors: 1_000_000)
        expectEqual(resources.blockCacheBytes, 128 << 20)
        expectEqual(resources.compactionThreads, 1)
        expectComparison(resources.openTables, <=, 8_192)
    }

    @Test func aLargeNodeUsesItsMachineWithinTheOpenFileLimit() throws {
        var configuration = try TestCluster(1).configuration(of: .init(1))
        configuration.sizeEngine(for: NodeResources(memoryBytes: 17 << 30, cores: 6, tableDescriptors: 700))
        let options = configuration.engineOptions
        expectEqual(options.blockCacheBytes, 4_224 << 20)
        expectEqual(options.backgroundJobs, 4)
        expectEqual(options.openFiles, 700)
    }

    @Test(
        arguments: [
            ("0::/a/b", ["a/b/memory.max": "max", "a/memory.max": "7"], 7),
            ("0::/", ["memory.max": "7", "memory.high": "5"], 5),
            ("0::/a", ["a/memory.max": "max"], nil),
            ("4:memory:/docker/a", ["memory/memory.limit_in_bytes": "7"], 7),
            ("1:cpu:/a", ["memory/a/memory.limit_in_bytes": "7"], nil),
        ] as [(String, [String: String], Int?)]
    )
    func theLowestLimitOfTheCgroupsApplies(membership: String, files: [String: String], expected: Int?) {
        let limit = MemoryLimit.ofCgroup { path in
            path == "/proc/self/cgroup"
                ? [membership] : files.filter { "/sys/fs/cgroup/\($0.key)" == path }.map(\.value)
        }
        expectEqual(limit, expected)
    }

    @Test func theProcessHasALimit() {
        expect((1 << 26..<1 << 50).contains(MemoryLimit.ofProcess()), "\(MemoryLimit.ofProcess())")
    }
}
