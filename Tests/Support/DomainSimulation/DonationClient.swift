import Domain
import DomainHarness
import NIOConcurrencyHelpers
import Raft
import Simulation

/// One of a donor's two clients. It switches nodes after a timeout, retries with the same key while the outcome is
/// unknown, and sometimes takes a new key after a rejection.
final class DonationClient: Sendable {
    private let workload: DonationWorkload
    private let cluster: SimulatedCluster<MoneyNode>
    private let plan: Plan
    private let name: String
    /// The second client skips some requests. With no duplicate to mask it, their reported outcome must be right.
    private let isSecond: Bool
    private let memory = NIOLockedValueBox(Memory())

    private struct Memory {
        var favourite: NodeID?
        /// Acknowledged donations.
        var gifts: [String] = []
        /// Top-ups that were reported as processing.
        var topUps: [TransferID] = []
    }

    init(_ workload: DonationWorkload, _ cluster: SimulatedCluster<MoneyNode>, _ plan: Plan, index: Int) {
        self.workload = workload
        self.cluster = cluster
        self.plan = plan
        name = "donor \(plan.user).\(index)"
        isSecond = index > 0
    }

    /// Executes the plan until the fault phase ends.
    func run() async throws {
        for (step, planned) in plan.requests.enumerated() {
            guard cluster.isFaultPhase else { return }
            // Otherwise all events would close too early.
            if case .close = planned.action, step % 4 != 0 { continue }
            if isSecond, step % 3 == 0 { continue }
            try await cluster.sleep(.microseconds(Int64(cluster.draw(cluster.draw(6) == 0 ? 100_000 : 4_000))))
            if case .checkWallet = planned.action { try await checkWallet() } else { try await execute(planned) }
        }
    }

    private func execute(_ planned: Plan.Planned) async throws {
        for generation in 0..<3 {
            let key = "\(planned.key)-\(generation)"
            for _ in 0..<4 {
                switch try await send(planned, key) {
                case .concluded: return try await pollTopUps()
                case .noEffect where cluster.draw(4) != 0: break
                case .unknown, .noEffect, .unexpected, nil:
                    try await cluster.sleep(.milliseconds(Int64(1 + cluster.draw(60))))
                    continue
                }
                break
            }
        }
    }

    /// Sends a request once; nil if the node is unreachable.
    private func send(_ planned: Plan.Planned, _ key: String) async throws -> ObservedOutcome? {
        let began = cluster.elapsed
        let node = chosenNode()
        let user = plan.user
        // Without duplication, a rejected request never takes effect.
        let mayBeDuplicated = cluster.draw(2) == 0
        let outcome: ObservedOutcome
        do throws(RequestFailure) {
            outcome = try await cluster.call(node, timeout: timeout(), mayBeDuplicated: mayBeDuplicated) { node in
                await RequestSender.send(planned.action, key: key, user: user, node)
            }
        } catch {
            memory.withLockedValue { $0.favourite = nil }
            if error == .unreachable { return nil }
            outcome = .unknown
        }
        workload.journal.note(key, planned, outcome, mayBeDuplicated: mayBeDuplicated)
        remember(planned, outcome, at: node)
        cluster.ended(outcome.end, since: began)
        cluster.note(plan.user.rawValue, "\(name), key \(key), \(planned.action.brief): \(outcome.brief)")
        workload.check(cluster)
        return outcome
    }

    private func chosenNode() -> NodeID {
        let favourite = memory.withLockedValue { $0.favourite }
        return cluster.draw(10) < 7 ? favourite ?? cluster.anyNode : cluster.anyNode
    }

    private func timeout() -> Duration {
        .milliseconds(Int64(cluster.draw(3) == 0 ? 20 + cluster.draw(200) : 300 + cluster.draw(2500)))
    }

    private func remember(_ planned: Plan.Planned, _ outcome: ObservedOutcome, at node: NodeID) {
        memory.withLockedValue { memory in
            memory.favourite = outcome == .unknown ? nil : node
            guard case .concluded(.answered(let answer)) = outcome else { return }
            let content = String(decoding: answer.content, as: UTF8.self)
            switch planned.action {
            case .give: memory.gifts.append(String(content.prefix { $0 != " " }))
            case .take: if answer.status == 202, let id = TransferID(content) { memory.topUps.append(id) }
            case .close, .checkWallet: break
            }
        }
    }

    /// Sometimes polls the top-ups that are still processing.
    private func pollTopUps() async throws {
        guard cluster.draw(4) == 0 else { return }
        let user = plan.user
        for id in memory.withLockedValue({ $0.topUps.suffix(3) }) {
            let status = try? await cluster.call(chosenNode(), timeout: timeout()) { node in
                try? await node.topUps.look(at: id, of: user).status
            }
            guard let status = status ?? nil, status != .processing else { continue }
            memory.withLockedValue { $0.topUps.removeAll { $0 == id } }
        }
    }

    /// Checks the wallet, and that every acknowledged donation is listed.
    private func checkWallet() async throws {
        let user = plan.user
        let gifts = memory.withLockedValue { $0.gifts }
        let callOutcome = try? await cluster.call(chosenNode(), timeout: timeout()) { node in
            await CallOutcome { try await node.checkWallet(of: user, acknowledged: gifts) ?? "" }
        }
        if let text = callOutcome?.unexpected { cluster.fail("a wallet check failed unexpectedly: \(text)") }
        // A later check covers a failed read.
        guard let wrong = callOutcome?.found else { return }
        cluster.count("looks at wallets")
        if !wrong.isEmpty { cluster.fail(wrong) }
    }
}

extension ObservedOutcome {
    var end: RequestOutcome {
        switch self {
        case .concluded: .answered
        case .unknown: .unknown
        case .noEffect, .unexpected: .refused
        }
    }

    var brief: String {
        switch self {
        case .concluded(.answered(let answer)): "\(answer.status) \(String(decoding: answer.content, as: UTF8.self))"
        case .concluded(.refused(let error)): error.code
        case .noEffect(let reason): "nothing happened: \(reason)"
        case .unknown: "unknown"
        case .unexpected(let text): "impossible: \(text)"
        }
    }
}

extension Plan.Action {
    var brief: String {
        switch self {
        case .take(let money, let source): "takes \(money) from \(source)"
        case .give(let gift):
            "gives " + gift.allocations.map { "\($0.amount) to \($0.event)" }.joined(separator: ", ")
        case .close(let event): "closes \(event)"
        case .checkWallet: "looks"
        }
    }
}
