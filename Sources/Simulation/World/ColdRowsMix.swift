/// How cold the engines of a run are.
struct ColdRowsMix {
    /// The probability that a row was evicted just before a cache-only read of it.
    var evictionPercent = 0
    var readMicroseconds = 500...1_500
    var outliersPerMillion = 0
    var readers = 64
    /// For so long after a restart, a node's disk completes only 50 reads a second, so its replicas apply the entries
    /// that they have missed long after their logs have caught up.
    var slowRestart = Duration.zero

    /// This seed and all later ones have cold rows. A third of the others do.
    static let firstColdSeed: UInt64 = 1_000_000

    /// Draws the mix without affecting the seed's other choices.
    static func draw(seed: UInt64) -> ColdRowsMix? {
        var chance = Chance(seed: seed ^ 0x636F_6C64_726F_7773)
        guard chance.percent(33) || seed >= firstColdSeed else { return nil }
        return ColdRowsMix(
            evictionPercent: chance.pick([2, 10, 40]),
            readMicroseconds: chance.pick([20...200, 500...1_500, 100...5_000]),
            outliersPerMillion: chance.pick([0, 2_000, 10_000]),
            readers: chance.pick([4, 16, 64]),
            slowRestart: .seconds(chance.pick([0, 0, 2, 8]))
        )
    }
}
