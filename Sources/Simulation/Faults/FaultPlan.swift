import KVStore

/// The faults of one run. Each seed draws its own mix, so that rare faults occur in all combinations (swarm testing,
/// Groce et al. 2012). Each duration is the mean interval between faults of that kind; nil disables it.
///
/// Four in ten of the services' seeds have no faults, because otherwise few requests would reach late steps such as
/// refunds. In a third of the seeds, and in all from 1,000,000 on, rows leave the cache at random, and some reads take
/// up to 400 ms. In half of those seeds, a restarted node's disk completes only 50 reads a second for up to eight
/// seconds.
struct FaultPlan {
    var kill: Duration?
    var powerLoss: Duration?
    /// Power loss during one of a disk's next operations.
    var crashPoint: Duration?
    /// A process crash in the middle of sending messages.
    var deathWhileSending: Duration?
    var blackout: Duration?
    var pause: Duration?
    var orderlyRestart: Duration?
    var partition: Duration?
    var clog: Duration?
    var reset: Duration?
    var slowDisk: Duration?
    var fullDisk: Duration?
    var failingSync: Duration?
    var transfer: Duration?
    var membership: Duration?
    var conditions = SimulatedNetwork.Conditions()

    /// No faults.
    init() {}

    init(_ chance: inout Chance, nodes: Int) {
        func sometimes(_ share: Int, _ seconds: ClosedRange<Int>) -> Duration? {
            guard chance.percent(share) else { return nil }
            return .milliseconds(chance.from(seconds.lowerBound * 1000...seconds.upperBound * 1000))
        }
        kill = sometimes(50, 1...8)
        powerLoss = sometimes(50, 1...8)
        crashPoint = sometimes(60, 1...5)
        deathWhileSending = sometimes(30, 1...8)
        blackout = sometimes(20, 4...20)
        pause = sometimes(40, 1...6)
        orderlyRestart = sometimes(25, 2...8)
        partition = sometimes(50, 1...5)
        clog = sometimes(25, 1...5)
        reset = sometimes(25, 1...5)
        slowDisk = sometimes(25, 2...6)
        fullDisk = sometimes(20, 3...8)
        failingSync = sometimes(20, 3...10)
        transfer = sometimes(40, 1...4)
        membership = nodes > 3 ? sometimes(70, 1...4) : nil
        if chance.percent(40) { conditions.lossPercent = chance.from(1...8) }
        if chance.percent(40) { conditions.duplicatePercent = chance.from(1...8) }
        if chance.percent(40) { conditions.reorderPercent = chance.from(1...30) }
        if chance.percent(30) { conditions.latePercent = chance.from(1...5) }
        if chance.percent(20) { conditions.delayMicroseconds = 500...20_000 }
    }
}
