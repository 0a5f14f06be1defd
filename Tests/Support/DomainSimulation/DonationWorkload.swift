import Domain
package import DomainHarness
import IDGen
import KVStore
import Raft
package import Simulation

/// Donations on a simulated cluster. The domain services run on real store loops while nodes crash, stall and are
/// partitioned.
///
/// - Opening: creates causes and funds every wallet.
/// - Faults: two clients send most of each donor's requests concurrently, retrying on any node. A verifier checks
///   current and historical snapshots.
/// - Closing: resolves unknown outcomes, and checks that replays return the same results.
/// - Audit: the store matches the acknowledged requests to the cent, ids are unique, and every charge is credited. Each
///   donation has one inbox receipt and one mail, which is repeated only after a lost response.
package final class DonationWorkload: SplittingWorkload {
    let journal = Journal()
    let gateway = RecordingGateway()
    let mailServer: MailServer
    let minted = MintedIDs()
    let users: [UserID]
    let causes: Int
    let leaseLength: Duration
    private let seed: UInt64
    private let splitHomes: SplitHomes

    /// A crash during a delivery leaves a one-minute claim, and failed mails back off.
    package let settlingTime = Duration.seconds(600)
    package var cuts: [[UInt8]] { splitHomes.cuts }

    static let organizer = MoneyCampaign.organizer
    /// More requests than a donor can make while there are faults.
    static let longestPlan = 300

    package init(seed: UInt64) {
        var generator = SeededGenerator(seed: seed &* 31 &+ 11)
        func draw(_ count: UInt64) -> Int { Int(generator.next() % count) }
        users = (1...2 + draw(4)).map { UserID(UInt64($0)) }
        splitHomes = SplitHomes(of: users, seed: seed)
        causes = 3 + draw(4)
        leaseLength = [.seconds(1), .seconds(3), .seconds(60)][draw(3)]
        self.seed = generator.next()
        mailServer = MailServer(seed: generator.next())
    }

    package func start(on node: SimulatedNode) -> MoneyNode {
        let dependencies = SnowflakeSource.Dependencies(now: { node.now }, sleep: { try await node.sleep($0) })
        let source = SnowflakeSource(Database(node), leaseLength: leaseLength, dependencies)
        node.begin { await source.keepLease() }
        let money = MoneyNode(
            node,
            RecordingIDs(source: source, minted: minted),
            gateway: gateway,
            outside: MailServerTransport(node: node, server: mailServer),
            pacer: node.busyPacer(),
            sleep: { try await node.sleep($0) }
        )
        node.begin { await money.workers.run() }
        return money
    }

    package func work(_ cluster: SimulatedCluster<MoneyNode>) async throws {
        let events = try await open(cluster)
        cluster.opened()
        try await withThrowingTaskGroup(of: Void.self) { group in
            var generator = SeededGenerator(seed: seed)
            for user in users {
                let plan = Plan(of: user, to: events, steps: Self.longestPlan, &generator)
                for index in 0..<2 {
                    let client = DonationClient(self, cluster, plan, index: index)
                    group.addTask { try await client.run() }
                }
            }
            group.addTask { try await self.verifyRepeatedly(cluster) }
            group.addTask { try await self.splitHomes.keepBusy(events, cluster) { $0.donations } }
            try await group.waitForAll()
        }
        try await close(cluster, events)
        await splitHomes.countGifts(cluster) { $0.donations }
    }

    /// Creates the users and causes, retrying after every failure.
    private func open(_ cluster: SimulatedCluster<MoneyNode>) async throws -> [EventID] {
        for user in users {
            var isKnown = false
            while !isKnown {
                let done = try? await cluster.call(cluster.anyNode, timeout: .seconds(3)) { node in
                    (try? await node.createUser(user)) != nil
                }
                isKnown = done ?? false
            }
        }
        var events: [EventID] = []
        while events.count < causes {
            let number = events.count
            let made = try? await cluster.call(cluster.anyNode, timeout: .seconds(3)) { node in
                try? await node.open(number, by: Self.organizer)
            }
            if let made = made ?? nil { events.append(made) } else { try await cluster.sleep(.milliseconds(50)) }
        }
        for user in users {
            let money = Plan.Action.take(Money(200, MoneyNode.currency), source: "tok_ok")
            try await resolve("\(user)-opening", Plan.Planned(key: "\(user)-opening", action: money), cluster)
        }
        return events
    }

    /// Runs the checks of `galactl verify` on current and historical snapshots.
    private func verifyRepeatedly(_ cluster: SimulatedCluster<MoneyNode>) async throws {
        var timestamps: [Timestamp] = []
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(100 + cluster.draw(900))))
            let earlier = cluster.draw(3) == 0 && !timestamps.isEmpty ? timestamps[cluster.draw(timestamps.count)] : nil
            let callOutcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(4)) { node in
                await CallOutcome { try await Verification(node.database).run(at: earlier) }
            }
            if let text = callOutcome?.unexpected { cluster.fail("a verification failed unexpectedly: \(text)") }
            guard let report = callOutcome?.found else {
                cluster.count("verifications in vain")
                continue
            }
            timestamps.append(report.at)
            cluster.count("verifications")
            cluster.note(report.at.rawValue, "verified \(report.counts.entries) entries at \(report.at)")
            if let breach = report.breaches.first {
                cluster.fail("at \(report.at), of \(report.breachCount) breaches: \(breach.rule): \(breach.detail)")
            }
        }
    }

    /// Fails the run on contradictory results or invalid ids.
    func check(_ cluster: SimulatedCluster<MoneyNode>) {
        if let failure = journal.failure { cluster.fail(failure) }
        if let wrong = minted.wrong { cluster.fail(wrong) }
    }
}

extension SimulatedCluster {
    /// A random node, which may be down.
    var anyNode: NodeID { nodes[draw(nodes.count)] }
}
