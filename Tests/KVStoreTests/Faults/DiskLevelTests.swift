import FoundationEssentials
import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The thresholds of `FaultCluster` are 8 MiB, 4 MiB, 1 MiB, 640 KiB and 256 KiB.
@Suite struct DiskLevelTests {
    private let key = FaultCluster.keys[0]
    private var put: [TransactionDraft.Change] { [.init(key: key, .put([1]))] }

    private func isTight(_ nodes: FaultCluster) -> [Bool] {
        nodes.loops.map { $0.view.pressure.isDiskTight(in: KeyRange(key, key + [0])) }
    }

    private func lastIndex(on node: UInt64, _ nodes: FaultCluster) throws -> LogIndex {
        try require(nodes.cluster.loop(node).store.status(of: nodes.partition(of: key))).last.index
    }

    private func clusterWithFirstDiskSpent() throws -> FaultCluster {
        let nodes = try FaultCluster()
        nodes.leave(600 << 10, on: [1])
        nodes.run(seconds: 3)
        return nodes
    }

    @Test(arguments: DiskLevel.allCases)
    func theManualHasTheThresholdOf(level: DiskLevel) throws {
        let root = #filePath.split(separator: "/", omittingEmptySubsequences: false).dropLast(4)
        let path = (root + ["docs/operating/troubleshooting.md"]).joined(separator: "/")
        let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
        let row = try require(lines.first { $0.hasPrefix("| `\(level)` | \(level.rawValue) |") })
        if level == .ample { return }
        let words = row.split(separator: "|")[2].split(separator: " ")
        let compactionBytes = 100 << 20
        let threshold = try require(Int(words[1])) << 20 + (words.last == "*C*" ? compactionBytes : 0)
        let budgets = [threshold - 1, threshold + 2].map {
            DiskBudget(freeBytes: $0, engineBytes: compactionBytes, options: StoreLoopOptions())
        }
        if level == .collecting { return expectEqual(budgets.map(\.copyBytes), [0, 1]) }
        expectEqual(budgets[0].level, level)
        expectComparison(budgets[1].level, <, level)
    }

    @Test func oneFillingDiskIsKnownToAllAndRefusesNothing() throws {
        let nodes = try FaultCluster()
        let filling = try require(nodes.loops[0].leader(of: nodes.partition(of: key)))
        let steps: [(kibibytes: Int, level: DiskLevel)] = [
            (7_000, .low), (3_000, .tight), (1_000, .reserve), (600, .spent), (200, .full), (20_000, .ample),
        ]
        for step in steps {
            nodes.leave(step.kibibytes << 10, on: [filling.rawValue])
            // The writes meet the leader at the moment at which it begins to hand over.
            try require(
                nodes.cluster.run(milliseconds: 3_000) {
                    nodes.cluster.loop(filling.rawValue).store.diskLevel == step.level
                }
            )
            for node in [filling.rawValue, 1, 2, 3] { try expectNil(nodes.commit(put, at: node)) }
            nodes.run(seconds: 1)
            expectEqual(nodes.loops.map { $0.diskLevel(of: filling) }, [step.level, step.level, step.level])
            expectEqual(isTight(nodes), [false, false, false])
        }
    }

    @Test func aTightMajorityRefusesOnlyApplications() throws {
        let nodes = try FaultCluster()
        nodes.leave(3 << 20, on: [2, 3])
        nodes.run(seconds: 3)
        expectEqual(isTight(nodes), [true, true, true])
        try expectNil(nodes.commit(put))
        nodes.leave(nil, on: [2])
        nodes.run(seconds: 3)
        expectEqual(isTight(nodes), [false, false, false])
    }

    @Test func aSpentNodeHandsOverStopsAppendingAndCatchesUp() throws {
        let nodes = try clusterWithFirstDiskSpent()
        expectNil(nodes.loops[0].leaderships[NodeID(1)])
        let before = try lastIndex(on: 1, nodes)
        for _ in 0..<100 { try expectNil(nodes.commit(put)) }
        try expectEqual(lastIndex(on: 1, nodes), before)
        nodes.leave(nil)
        nodes.run(seconds: 4)
        try expectEqual(lastIndex(on: 1, nodes), lastIndex(on: 2, nodes))
    }

    /// With 41 ticks, every tenth quorum check coincides with the leader's review of its followers.
    @Test func aQuorumCheckDoesNotResumeASpentNode() throws {
        let nodes = try FaultCluster { $0.store.raft.electionTicks = 41 }
        nodes.leave(600 << 10, on: [1])
        nodes.run(seconds: 3)
        let before = try lastIndex(on: 1, nodes)
        for _ in 0..<100 {
            try expectNil(nodes.commit(put))
            nodes.cluster.run(milliseconds: 50)
        }
        try expectEqual(lastIndex(on: 1, nodes), before)
    }

    @Test(arguments: [2, 3] as [UInt64])

    func aSpentNodeAppendsAgainWhenItsQuorumNeedsIt(lost: UInt64) throws {
        let nodes = try clusterWithFirstDiskSpent()
        try expectNil(nodes.commit(put))
        nodes.cluster.node(lost).kill()
        nodes.run(seconds: 4)
        try expectEqual(lastIndex(on: 1, nodes), lastIndex(on: 5 - lost, nodes))
        let entry = try nodes.ask { nodes.loops[0].latest(of: key, patience: .seconds(5), reply: $0) }.get()
        expectEqual(entry?.content, .bytes([1]))
    }

    @Test func aNodeThatIsFarBehindStillServesWrites() throws {
        let nodes = try clusterWithFirstDiskSpent()
        let loop = nodes.loops[0]
        var finished = 0
        var committed = 0
        while finished <= CommandLimits.rememberedCommands + 256 {
            let goal = finished + 256
            for _ in 0..<256 {
                loop.commit(TransactionDraft(changes: put), loop.transactionAttempt(age: nil), patience: .seconds(5)) {
                    finished += 1
                    if case .success = $0 { committed += 1 }
                }
            }
            try require(nodes.cluster.run(milliseconds: 10_000) { finished == goal })
        }
        expectEqual(committed, finished)
    }
}
