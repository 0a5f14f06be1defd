import KVStore
import Synchronization

/// Publishes the loop's view of the cluster's feature level to other threads.
final class LevelGauge: Sendable {
    private let number = Atomic(FeatureLevel.first.rawValue)

    init() {}

    var level: FeatureLevel { FeatureLevel(number.load(ordering: .relaxed)) }

    /// Called on the loop only.
    func set(_ level: FeatureLevel) { number.store(level.rawValue, ordering: .relaxed) }
}
