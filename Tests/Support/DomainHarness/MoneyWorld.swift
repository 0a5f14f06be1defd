import Domain
import KVStore
import ModelStore

/// The store and request journal of a campaign.
final class MoneyWorld: Sendable {
    let model: ModelBackend
    let ids = CountingIDs()
    /// Shared, because a node lives for only one request.
    let busyCauses = BusyCauses()
    let journal = Journal()

    init(seed: UInt64) { model = ModelBackend(seed: seed) }

    /// A node that never crashes.
    var node: MoneyNode { MoneyNode(model, ids) }

    func open(_ count: Int, by organizer: UserID) async throws -> [EventID] {
        var events: [EventID] = []
        for number in 0..<count { events.append(try await node.open(number, by: organizer)) }
        return events
    }

    /// Retries each request with an unknown outcome, and settles all top-ups.
    func finish(_ plans: [Plan]) async throws {
        for plan in plans {
            for key in journal.openKeys(of: plan.user) {
                guard let planned = journal.planned(key) else { continue }
                let sent = await RequestSender.send(planned.action, key: key, user: plan.user, node)
                journal.note(key, planned, sent)
                if case .unknown = sent { throw CampaignFailure("request \(key) does not finish") }
            }
        }
        model.advance(by: .seconds(10))
        // Late top-ups must settle without polling.
        var cursor: TopUps.Place?
        repeat { cursor = try await node.topUps.reconcile(from: cursor, limit: 5).next } while cursor != nil
        try await settleLate(for: plans.map(\.user))
    }

    /// Checks that the limit on unsettled top-ups is per user, and that a history stays append-only when an earlier
    /// top-up settles after a later one.
    private func settleLate(for users: [UserID]) async throws {
        for user in users {
            for (number, source) in ["tok_late", "tok_late", "tok_ok"].enumerated() {
                let key = "\(user)-history-\(number)"
                let planned = Plan.Planned(key: key, action: .take(Money(7, MoneyNode.currency), source: source))
                journal.note(key, planned, await RequestSender.send(planned.action, key: key, user: user, node))
            }
        }
        let report = try await Verification(node.database).run()
        if let breach = report.breaches.first { throw CampaignFailure("\(breach.rule): \(breach.detail)") }
        var before: [UserID: [TransferID]] = [:]
        for user in users { before[user] = try await history(of: user) }
        model.advance(by: .seconds(3))
        var cursor: TopUps.Place?
        repeat { cursor = try await node.topUps.reconcile(from: cursor).next } while cursor != nil
        for user in users {
            let after = try await history(of: user)
            guard after.count > 2, Array(after.dropFirst(2)) == before[user] else {
                throw CampaignFailure(
                    "two late top-ups change the history of \(user) from \(before[user] ?? []) to \(after)"
                )
            }
        }
    }

    private func history(of user: UserID) async throws -> [TransferID] {
        try await MoneyNode.everything { try await node.wallets.entries(of: user, $0) }.map(\.transfer)
    }
}
