import Domain
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import Raft

/// One of a user's two clients. It retries with the same key after an unknown outcome, and with a new key after a
/// rejection.
final class MoneyClient: Sendable {
    private let number: Int
    private let world: MoneyWorld
    private let scheduler: SeededScheduler
    private let generator: NIOLockedValueBox<SeededGenerator>

    init(number: Int, world: MoneyWorld, scheduler: SeededScheduler, seed: UInt64) {
        self.number = number
        self.world = world
        self.scheduler = scheduler
        generator = NIOLockedValueBox(SeededGenerator(seed: seed &* 0x9E37_79B9))
    }

    func run(_ plan: Plan) async {
        for planned in plan.requests { await execute(planned, plan.user) }
        scheduler.leave()
    }

    private func draw(_ count: Int) -> Int { generator.withLockedValue { Int($0.next() % UInt64(count)) } }

    private func execute(_ planned: Plan.Planned, _ user: UserID) async {
        if case .checkWallet = planned.action { return await checkWallet(user) }
        for generation in 0..<3 {
            let key = "\(planned.key)-\(generation)"
            for _ in 0..<4 {
                let calls = draw(4) == 0 ? draw(6) : Int.max
                let backend = CrashingBackend(world.model, scheduler, number, calls: calls)
                var node = MoneyNode(backend, world.ids)
                node.donations.busyCauses = world.busyCauses
                var outcome = await RequestSender.send(planned.action, key: key, user: user, node)
                // A crashed node sends no response.
                if backend.isDead { outcome = .unknown }
                world.journal.note(key, planned, outcome)
                switch outcome {
                case .unknown: continue
                case .concluded:
                    await pollTopUps(of: user)
                    return
                case .noEffect, .unexpected: break
                }
                break
            }
        }
    }

    /// Sometimes polls the user's top-ups, or runs a reconciliation pass on a node that may crash.
    private func pollTopUps(of user: UserID) async {
        guard draw(3) == 0 else { return }
        world.model.advance(by: .seconds(1))
        if draw(2) == 0 {
            let calls = draw(2) == 0 ? draw(90) : Int.max
            let node = MoneyNode(CrashingBackend(world.model, scheduler, number, calls: calls), world.ids)
            _ = try? await node.topUps.reconcile()
            return
        }
        let node = MoneyNode(CrashingBackend(world.model, scheduler, number, calls: .max), world.ids)
        for topUp in world.journal.topUps() where topUp.user == user {
            _ = try? await node.topUps.look(at: topUp.id, of: user)
        }
    }

    /// In every snapshot, a wallet equals the sum of its history and is not negative.
    private func checkWallet(_ user: UserID) async {
        let node = MoneyNode(CrashingBackend(world.model, scheduler, number, calls: .max), world.ids)
        do {
            if let wrong = try await node.checkWallet(of: user) { world.journal.fail(wrong) }
            if let wrong = try await node.checkLimits(of: user) { world.journal.fail(wrong) }
        } catch {
            // The final audit covers reads that fail here.
        }
    }
}
