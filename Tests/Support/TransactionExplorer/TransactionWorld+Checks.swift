import Raft

@testable import KVStore

/// Invariants.
extension TransactionWorld {
    /// Checks that counters are within their additions' loosest bounds at every timestamp. The applied state must
    /// satisfy them whatever the outcome of pending additions.
    func boundsViolation(_ site: Int) -> String? {
        if scenarioMetadata.bounded.isEmpty { return nil }
        let contents = contents(site, isDeposed: false)
        for key in scenarioMetadata.bounded where FixedRouting.site(of: key) == site {
            let floor = scenarioMetadata.floors[key]
            let ceiling = scenarioMetadata.ceilings[key]
            for rawValue in 4...lastTimestamp.rawValue {
                guard case .entries(let entries) = contents.read([key], at: Timestamp(rawValue), valueBytes: nil),
                    case .counter(let value)?? = entries.first.map({ $0?.content })
                else { continue }
                if let floor, value < floor { return "\(key.text) is \(value) at \(rawValue), below \(floor)" }
                if let ceiling, value > ceiling { return "\(key.text) is \(value) at \(rawValue), above \(ceiling)" }
            }
        }
        return nil
    }

    /// Runs to completion, then checks the clients' outcomes, the stored data and any leftovers.
    func violationAtTheEnd() -> String? {
        var world = self
        world.faults = Scenario.Faults()
        if let unfinished = world.drain() { return unfinished }
        if let violation = world.violation { return violation }
        for client in world.clients where scenario.oldest.contains(client.plan.name) {
            if case .committed? = client.outcome { continue }
            return "\(client.plan.name) does not commit, although it is the oldest"
        }
        for site in world.sites.indices {
            if let difference = world.sites[site].applied.differenceOnReplay() { return difference }
        }
        return HistoryChecker(of: world).violation
    }

    /// Runs to completion without checking.
    mutating func runToCompletion() {
        faults = Scenario.Faults()
        _ = drain()
    }

    private mutating func drain() -> String? {
        for round in 0..<Self.maxRounds {
            for _ in 0..<Self.maxSteps {
                guard violation == nil, let choice = ordinaryChoices.first else { break }
                take(choice)
            }
            if violation != nil { return nil }
            guard let left = leftOver else { return nil }
            if scenario.leavesNothing { return "unfinished until a timeout: \(left)" }
            if round == Self.maxRounds - 1 { return "it does not come to an end: \(left)" }
            if round < Self.roundsInTime { tick() } else { lapse() }
        }
        return nil
    }

    private static let maxSteps = 1_000
    private static let maxRounds = 20
    /// Waiters yield to each other before anything expires.
    private static let roundsInTime = 4

    /// Describes any unfinished work.
    private var leftOver: String? {
        if let client = clients.first(where: { !$0.isOver && $0.stage != .waiting }) {
            return "\(client.plan.name) waits for its response"
        }
        if let choice = ordinaryChoices.first { return "\(choice)" }
        for site in sites.indices {
            let contents = contents(site, isDeposed: false)
            if let holder = contents.holders(expiredAt: .max).first {
                return "\(name(of: holder.id)) still holds something in P\(site + 1)"
            }
            let participant = sites[site].leader.participant
            guard participant.isIdle, participant.latches.isEmpty, participant.queue.isEmpty else {
                return "a request waits at P\(site + 1)'s leader"
            }
        }
        return nil
    }
}

extension [UInt8] {
    var text: String { String(decoding: self, as: UTF8.self) }
}
