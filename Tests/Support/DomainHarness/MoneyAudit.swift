package import Domain
import KVStore

/// Verifies the store, and compares it with the acknowledged requests.
package struct MoneyAudit: Sendable {
    let node: MoneyNode
    let journal: Journal
    let users: [UserID]

    package init(_ node: MoneyNode, _ journal: Journal, of users: [UserID]) {
        self.node = node
        self.journal = journal
        self.users = users
    }

    /// - Throws: ``CampaignFailure`` for a violation. A store error makes the audit inconclusive.
    package func run(_ events: [EventID]) async throws {
        let report = try await Verification(node.database).run()
        if let breach = report.breaches.first { throw CampaignFailure("\(breach.rule): \(breach.detail)") }
        let answers = journal.answers
        if let key = journal.wronglyRefused.first {
            throw CampaignFailure("top-up \(key) was refused without cause")
        }
        guard report.counts.holds == 0 else { throw CampaignFailure("money is still held") }
        let unsent = try await unsentReceipts()
        for user in users { try await audit(user, answers, unsent) }
        for event in events { try await audit(event, answers) }
    }

    private func audit(
        _ user: UserID,
        _ answers: [(planned: Plan.Planned, answer: RecordedResponse)],
        _ unsent: Set<String>
    ) async throws {
        var expected: Int64 = 0
        var gifts: Set<String> = []
        for (planned, answer) in answers where planned.key.hasPrefix("\(user)-") {
            switch planned.action {
            case .take(let money, _): expected += money.amount
            case .give(let gift):
                expected -= gift.allocations.reduce(0) { $0 + $1.amount }
                gifts.insert(String(String(decoding: answer.content, as: UTF8.self).prefix { $0 != " " }))
            case .close, .checkWallet: break
            }
        }
        let history = try await MoneyNode.everything { try await node.donations.history(of: user, $0) }
        let listed = history.map(\.record.id.description)
        guard listed.count == gifts.count, Set(listed) == gifts else {
            throw CampaignFailure(
                "user \(user) has acknowledged donations \(gifts.sorted()), the history has \(listed)"
            )
        }
        let balances = try await node.wallets.balances(of: user)
        let actual = balances.reduce(0) { $0 + $1.available.amount }
        guard actual == expected else {
            throw CampaignFailure("user \(user) should have \(expected), and has \(actual)")
        }
        guard listed == history.map(\.record.id).sorted(by: >).map(\.description) else {
            throw CampaignFailure("the history of \(user) is not in order")
        }
        let written = try await MoneyNode.everything { try await node.notifications.inbox.list(of: user, $0) }
        var receipts = written.filter { $0.kind == "donation-receipt" }.map { String($0.subject.id) }
        // Jobs keep running. A receipt may have been written since the first read, but then its job is gone.
        var isDuplicated = !unsent.isDisjoint(with: receipts)
        if isDuplicated { isDuplicated = try await !unsentReceipts().isDisjoint(with: receipts) }
        receipts += unsent.intersection(gifts).subtracting(receipts)
        guard !isDuplicated, Set(receipts) == gifts, receipts.count == gifts.count else {
            throw CampaignFailure("user \(user) gave \(gifts.sorted()), and gets receipts for \(receipts)")
        }
    }

    private func audit(
        _ event: EventID,
        _ answers: [(planned: Plan.Planned, answer: RecordedResponse)]
    ) async throws {
        var raised: Int64 = 0
        var count: Int64 = 0
        for case (let planned, _) in answers {
            guard case .give(let gift) = planned.action else { continue }
            for allocation in gift.allocations where allocation.event == event {
                raised += allocation.amount
                count += 1
            }
        }
        let totals = try await node.causes.totals(of: event)
        guard totals.raised.amount == raised, totals.count == count else {
            throw CampaignFailure("event \(event) was given \(raised) in \(count) gifts, and shows \(totals)")
        }
        let history = try await MoneyNode.everything { try await node.causes.history(of: event, $0).page }
        guard history.reduce(0, { $0 + $1.entry.money.amount }) == raised, Int64(history.count) == count else {
            throw CampaignFailure("the history of event \(event) does not match its donations")
        }
        let stored = try await node.events.event(event)
        if stored.record.status != .open, let late = history.first(where: { $0.at > stored.version }) {
            throw CampaignFailure("event \(event) was given \(late.entry.money) after it was closed")
        }
    }
}

extension MoneyAudit {
    /// Donations whose receipts are still to be written.
    private func unsentReceipts() async throws -> Set<String> {
        guard let kind = node.jobs.kind(named: "donation-settled") else { return [] }
        let waiting = try await MoneyNode.everything { try await node.jobs.list(.waiting, kind: kind, $0) }
        let dead = try await MoneyNode.everything { try await node.jobs.list(.dead, $0) }
        if let job = dead.first(where: { $0.lastError != Jobs.endedNodes }) {
            throw CampaignFailure("job \(job.id) was dead-lettered: \(job.lastError ?? "no error recorded")")
        }
        return Set((waiting + dead.filter { $0.kind == kind.name }).map { String($0.subject) })
    }
}
