package import Domain
import KVStore
import ModelStore
import Raft

/// Runs concurrent donations and top-ups against a failing store and crashing nodes, sending each request at least
/// twice. Then checks that each took effect at most once, and as reported to its client.
///
/// The seed determines the whole run. The oracle is the sum of the acknowledged requests.
public struct MoneyCampaign: Sendable {
    static let users: [UserID] = (1...3).map { UserID($0) }
    package static let organizer = UserID(99)
    private static let causes = 4

    let seed: UInt64
    let steps: Int

    /// - Parameter steps: The number of requests of each user.
    public init(seed: UInt64, steps: Int = 16) {
        self.seed = seed
        self.steps = steps
    }

    /// Returns the first violation, if any.
    public func run() async -> String? {
        let world = MoneyWorld(seed: seed)
        do {
            // The cluster grows after the events are created, so the first donation from a new partition opens them
            // there.
            world.model.divide(into: 1 + Int(seed % 4))
            let events = try await world.open(Self.causes, by: Self.organizer)
            if seed.isMultiple(of: 7) { world.model.splitHomes(into: 8) } else { world.model.divide(into: 16) }
            var generator = SeededGenerator(seed: seed &* 31 &+ 7)
            let perMille = Int(generator.next() % 60)
            world.model.failures = .each(perMille: perMille)
            let plans = Self.users.map { Plan(of: $0, to: events, steps: steps, &generator) }
            // Two concurrent clients for each user send the same requests with the same keys.
            let scheduler = SeededScheduler(seed: seed, tasks: plans.count * 2)
            await withTaskGroup(of: Void.self) { group in
                for (index, plan) in (plans + plans).enumerated() {
                    let client = MoneyClient(
                        number: index,
                        world: world,
                        scheduler: scheduler,
                        seed: seed &+ UInt64(index)
                    )
                    group.addTask { await client.run(plan) }
                }
            }
            world.model.failures = .none
            world.model.settle()
            try await world.finish(plans)
            try await MoneyAudit(world.node, world.journal, of: Self.users).run(events)
        } catch let failure as CampaignFailure {
            return failure.description
        } catch {
            return "unexpected: \(error)"
        }
        return world.journal.failure
    }
}
