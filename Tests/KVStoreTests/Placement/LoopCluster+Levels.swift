import Raft
import TestAssertions

@testable import KVStore
@testable import KVStoreHarness

extension FeatureLevel {
    /// The level to which a cluster of the oldest one is upgraded one node at a time.
    static let next = FeatureLevel(oldest.rawValue + 1)
}

extension StoreLoopOptions {
    /// The options of a node with two partitions, whose program supports the levels up to `program`.
    init(program: FeatureLevel) {
        self.init()
        placement = PlacementOptions()
        placement?.partitions = 2
        log.newestLevel = program
    }
}

/// The steps of upgrades and migrations.
extension LoopCluster {
    /// Returns a cluster that programs of these levels have bootstrapped.
    static func started(_ programs: [FeatureLevel]) throws -> LoopCluster {
        let cluster = LoopCluster(programs.count)
        for (id, program) in zip(cluster.ids, programs) {
            try cluster.node(id.rawValue).start(StoreLoopOptions(program: program))
        }
        cluster.create(StoreLoop.metaPartition)
        expect(cluster.run(milliseconds: 20_000) { cluster.hasAllLeaders })
        return cluster
    }

    var hasAllLeaders: Bool {
        ids.allSatisfy { id in
            let loop = loop(id.rawValue)
            return loop.routing.isComplete && loop.store.partitions.count == 3
                && loop.store.partitions.allSatisfy { loop.store.leader(of: $0) != nil }
        }
    }

    var levels: [FeatureLevel] { ids.map { loop($0.rawValue).level } }

    func restart(_ id: UInt64, _ program: FeatureLevel) throws {
        node(id).kill()
        try node(id).start(StoreLoopOptions(program: program))
        run(milliseconds: 3_000)
    }

    func finalize(at id: UInt64) -> AdminOutcome? {
        var outcome: AdminOutcome?
        loop(id).orderUpgrade(patienceTicks: 1_000) { outcome = $0 }
        run(milliseconds: 15_000) { outcome != nil }
        return outcome
    }

    /// Returns the reason for rejecting the upgrade; empty if it is accepted.
    func refusal(at id: UInt64) -> String {
        if case .refused(let why)? = finalize(at: id) { why } else { "" }
    }
}
