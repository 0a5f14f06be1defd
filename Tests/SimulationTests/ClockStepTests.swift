import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

@Suite struct ClockStepTests {
    /// Transfers and list appends run under the seed's faults, while an operator confirms one jump after another.
    @Test(arguments: UInt64(1)...4) func confirmedStepsBreakNoTransaction(seed: UInt64) {
        let world = World(seed: seed, faultSeconds: 4, timelineLength: nil) { options in
            var mix = TransactionMix(forServices: Chance(seed: seed))
            mix.hasLedger = true
            mix.hasLists = true
            mix.clients = 2
            mix.calendarJump = nil
            mix.garbageCollection.waitTicks = 20
            options.take(mix)
            options.upgrade = nil
        }
        defer { world.end() }
        world.begin()
        var confirmed = 0
        for round in 0..<12 {
            if round % 4 == 0 { for machine in world.machines { machine.calendarStart += 3 * 86_400_000 } }
            world.scheduler.run(until: world.scheduler.now + .milliseconds(500)) { world.violation != nil }
            guard let process = world.machines[round % world.machines.count].process else { continue }
            process.run {
                process.loop?.orderClockConfirmation(within: 0 ... .max, timeoutTicks: 100) {
                    if $0 == .done { confirmed += 1 }
                }
            }
        }
        world.finish()
        expectNil(world.violation)
        expectComparison(confirmed, >, 0)
        expectComparison(world.counts.committed, >, 0)
    }
}
