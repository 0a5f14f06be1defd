package import KVStore

extension FeatureLevel {
    /// The level of the simulator's newer program. It is above ``oldest`` even while no release has such a level, so
    /// that the protocol of rolling upgrades, and backfills beside writers, are always tested.
    package static let simulatedNewest = max(newest, FeatureLevel(oldest.rawValue + 1))
}

/// A rolling upgrade from ``FeatureLevel/oldest``, concurrent with all other faults. Drawn independently of the seed's
/// other choices.
struct UpgradeMix {
    /// The mean interval between restarts of a node with the other binary.
    var change: Duration
    /// The mean interval between requests to finalize the upgrade, whether or not the cluster is ready.
    var finalize: Duration
    /// The percentage of binary changes that are rollbacks.
    var rollbackPercent: Int

    /// Returns nil if the seed has no upgrade. Its cluster then starts at the newest feature level.
    init?(_ drawn: Chance) {
        var chance = drawn
        guard chance.percent(40) else { return nil }
        change = .milliseconds(chance.from(200...2000))
        finalize = .milliseconds(chance.from(100...1500))
        rollbackPercent = chance.pick([10, 30, 50])
    }

    /// An upgrade that usually finishes early in the fault phase.
    init() {
        change = .milliseconds(300)
        finalize = .milliseconds(300)
        rollbackPercent = 0
    }
}

/// A workload about the work that follows an upgrade. Each of its runs has one, and a fault phase of twice the length.
package protocol UpgradeWorkload: ServiceWorkload {}
