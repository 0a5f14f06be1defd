import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// The closing phase: faults have stopped, and every outcome must be resolved.
extension DonationWorkload {
    /// How long a request may take once there are no faults.
    private static let bound = Duration.seconds(20)

    func close(_ cluster: SimulatedCluster<MoneyNode>, _ events: [EventID]) async throws {
        let open = users.flatMap { user in journal.openKeys(of: user) }
        cluster.count("requests open at the end", by: open.count)
        for key in open {
            if let planned = journal.planned(key) { try await resolve(key, planned, cluster) }
        }
        try await replayRequests(cluster)
        try await cluster.sleep(.seconds(3))
        for topUp in journal.topUps() {
            try await checkWithRetries(cluster, "top-up \(topUp.id)") { node in
                try await node.topUps.look(at: topUp.id, of: topUp.user).status == .processing ? nil : ""
            }
        }
        try await audit(cluster, events)
        try await auditMails(cluster)
        count(cluster)
    }

    /// Each donation has one mail. If it was resent because its delivery could not be recorded, it is marked as a
    /// repeat.
    private func auditMails(_ cluster: SimulatedCluster<MoneyNode>) async throws {
        mailServer.recover()
        let gifts = journal.answers.compactMap { planned, answer -> String? in
            guard case .give = planned.action else { return nil }
            return "donation/" + String(decoding: answer.content, as: UTF8.self).prefix { $0 != " " }
        }
        let began = cluster.elapsed
        repeat {
            while try await hasWaitingJobs(cluster) {
                guard cluster.elapsed - began <= Self.mailBound else {
                    return cluster.fail("jobs do not finish")
                }
                try await cluster.sleep(.seconds(1))
            }
        } while try await replayDead(cluster)
        let mails = mailServer.mails.sorted { $0.key < $1.key }
        for (id, mail) in mails where mail.isUnmarkedRepeat {
            cluster.fail("mail \(id) was repeated without Gala-Repeat")
        }
        let mailed = mails.map(\.value.about).filter { $0.hasPrefix("donation/") }
        if let missing = Set(gifts).subtracting(mailed).min() {
            cluster.fail("no mail for \(missing)")
        }
        if Set(mailed).count != mailed.count { cluster.fail("a gift has two mails with different ids") }
        cluster.count("mails", by: mails.count)
        cluster.count("mails sent twice", by: mails.filter { $0.value.taken > 1 }.count)
    }

    private static let mailBound = Duration.seconds(500)

    /// Replays the jobs that were dead-lettered after node crashes, as an operator would.
    ///
    /// - Returns: Whether there were any.
    private func replayDead(_ cluster: SimulatedCluster<MoneyNode>) async throws -> Bool {
        let replayed = NIOLockedValueBox(0)
        try await checkWithRetries(cluster, "the dead jobs") { node in
            for job in try await MoneyNode.everything({ try await node.jobs.list(.dead, $0) }) {
                if job.lastError != Jobs.endedNodes { return "job \(job.id) was dead-lettered: \(job.lastError ?? "")" }
                try await node.jobs.replay(job.id)
                replayed.withLockedValue { $0 += 1 }
            }
            return ""
        }
        let count = replayed.withLockedValue { $0 }
        cluster.count("jobs replayed whose nodes have died", by: count)
        return count > 0
    }

    /// Also true if the query fails.
    private func hasWaitingJobs(_ cluster: SimulatedCluster<MoneyNode>) async throws -> Bool {
        let left = try? await cluster.call(cluster.anyNode, timeout: .seconds(5)) { node in
            try? await node.jobs.list(.waiting, PageRequest(limit: 1)).items.count
        }
        return (left ?? nil) != 0
    }

    /// Retries a request until its outcome is known.
    func resolve(
        _ key: String,
        _ planned: Plan.Planned,
        _ cluster: SimulatedCluster<MoneyNode>
    ) async throws {
        guard let user = UserID(String(key.prefix { $0 != "-" })) else { return }
        let began = cluster.elapsed
        // A slow opening lasts into the faults. Only the time after them is limited.
        var calmSince = began
        while true {
            let outcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(6)) { node in
                await RequestSender.send(planned.action, key: key, user: user, node)
            }
            if let outcome {
                journal.note(key, planned, outcome)
                cluster.note(user.rawValue, "alone: key \(key), \(planned.action.brief): \(outcome.brief)")
                check(cluster)
                if case .concluded = outcome { return cluster.ended(.answered, since: began) }
            }
            if cluster.isFaultPhase { calmSince = cluster.elapsed }
            guard cluster.elapsed - calmSince <= Self.bound else {
                return cluster.fail("request \(key) does not finish: \(outcome?.brief ?? "no response")")
            }
            try await cluster.sleep(.milliseconds(20))
        }
    }

    /// Resends some finished requests, which must return the same results.
    private func replayRequests(_ cluster: SimulatedCluster<MoneyNode>) async throws {
        let keys = journal.closedKeys
        for key in keys where cluster.draw(keys.count) < 40 {
            guard let planned = journal.planned(key) else { continue }
            cluster.count("requests asked again")
            try await resolve(key, planned, cluster)
        }
    }

    private func audit(_ cluster: SimulatedCluster<MoneyNode>, _ events: [EventID]) async throws {
        let journal = journal
        let users = users
        try await checkWithRetries(cluster, "the audit") { node in
            do {
                try await MoneyAudit(node, journal, of: users).run(events)
                return ""
            } catch let failure as CampaignFailure {
                return failure.description
            }
        }
        let wallets = Set(journal.topUps().map(\.id.rawValue))
        for reference in gateway.taken where !wallets.contains(reference) {
            cluster.fail("the gateway has charged \(reference), which was never acknowledged")
        }
        check(cluster)
    }

    /// Retries a check on random nodes until it returns a result or times out. A non-empty result is a violation.
    private func checkWithRetries(
        _ cluster: SimulatedCluster<MoneyNode>,
        _ what: String,
        _ body: @escaping @Sendable (MoneyNode) async throws -> String?
    ) async throws {
        let began = cluster.elapsed
        while true {
            let callOutcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(10)) { node in
                await CallOutcome { try await body(node) }
            }
            if let text = callOutcome?.unexpected { return cluster.fail("\(what) failed unexpectedly: \(text)") }
            if let text = callOutcome?.found ?? nil { return text.isEmpty ? () : cluster.fail(text) }
            guard cluster.elapsed - began <= Self.bound else {
                return cluster.fail("\(what) does not finish: \(callOutcome?.reason ?? "no response")")
            }
            try await cluster.sleep(.milliseconds(50))
        }
    }

    private func count(_ cluster: SimulatedCluster<MoneyNode>) {
        for (planned, _) in journal.answers {
            switch planned.action {
            case .give: cluster.count("donations")
            case .take: cluster.count("top-ups")
            case .close: cluster.count("causes closed")
            case .checkWallet: break
            }
        }
        cluster.count("refusals", by: journal.closedKeys.count - journal.answers.count)
        cluster.count("ids", by: minted.count)
    }
}
