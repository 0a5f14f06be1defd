import KVStore
import Raft

/// A workload that checks deadlines. It runs on three nodes with the store's default options, and its fault phase ends as
/// soon as it begins.
package protocol HealthyWorkload: ServiceWorkload {}

extension SimulatedCluster {
    /// Sets the time that each message between two nodes takes. The end of the fault phase resets it.
    package func delayMessages(byMilliseconds milliseconds: Int) {
        world.network.conditions.delayMicroseconds = milliseconds * 1_000...milliseconds * 1_000 + 300
    }

    /// Returns once a partition begins at the key.
    package func split(at key: [UInt8]) async throws {
        while true {
            let machine = world.anyMachine()
            if let owner = machine.process?.loop?.routing.descriptor(of: key) {
                if owner.range.lower == key { return }
                world.order(.split(owner.id, at: key), at: machine)
            }
            try await sleep(.milliseconds(300))
        }
    }
}
