import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Raft
import Simulation

/// Donors whose gifts recur every few seconds from wallets and cards, and are concurrently paused, resumed, rescheduled
/// and ended. ``RecurringMishaps`` adds what happens to their cards and causes.
///
/// The audit checks that no date was charged twice or early, that no cause has got more than its share, and that no
/// gift has stopped unnoticed.
final class RecurringDonors: PaymentClients {
    let counterName = "recurring gifts"

    private static let maxGifts = 3
    /// Gives after the faults: see ``giveLate(_:)``.
    private static let lateDonor = UserID(6_000)
    private static let bound = Duration.seconds(300)
    /// The allowed clock skew between nodes.
    private static let tolerance = Duration.seconds(1)

    private struct Request {
        let draft: RecurringGiftDraft
        var lastResult: RequestResult?
    }

    private let requests = NIOLockedValueBox<[String: Request]>([:])
    private let sharedCauses = NIOLockedValueBox<[EventID]>([])
    private let mishaps = RecurringMishaps()

    func run(as user: UserID, causes: [EventID], _ cluster: SimulatedCluster<PaymentNode>) async throws {
        sharedCauses.withLockedValue { $0 = causes }
        guard let appeal = try await mishaps.openAppeal(for: user, beside: causes, cluster) else { return }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.give(as: user, to: [appeal] + causes, cluster) }
            group.addTask { try await self.mishaps.run(for: user, appeal: appeal, minActions: 10, cluster) }
            try await group.waitForAll()
        }
    }

    /// Creates and changes gifts until the fault phase ends.
    private func give(as user: UserID, to causes: [EventID], _ cluster: SimulatedCluster<PaymentNode>) async throws {
        var number = 0
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(100 + cluster.draw(1_200))))
            if number == 0 || number < Self.maxGifts && cluster.draw(2) == 0 {
                number += 1
                let key = "\(user)-recurring-\(number)"
                let draft = Self.draft(of: user, causes, cluster)
                requests.withLockedValue { $0[key] = Request(draft: draft) }
                _ = await make(key, cluster)
            } else {
                await change(user, cluster)
            }
        }
    }

    private static func draft(
        of user: UserID,
        _ causes: [EventID],
        _ cluster: SimulatedCluster<PaymentNode>
    ) -> RecurringGiftDraft {
        var parts = causes.dropFirst(cluster.draw(2)).prefix(1 + cluster.draw(causes.count)).map { event in
            Gift.Allocation(event: event, amount: Int64(1 + cluster.draw(20)))
        }
        // A card can pay the whole, but often not a part of it.
        parts[0].amount += max(0, PaymentWorkload.cardMinimum - parts.reduce(0) { $0 + $1.amount })
        let cards = [
            nil, nil, "tok_ok", "tok_ok", "tok_late", "tok_timeout", "tok_twice", "tok_chargeCustomerFail",
            "tok_do_not_try_again", "tok_authentication_required", "tok_dispute_won", "tok_dispute_lost",
        ]
        return RecurringGiftDraft(
            Gift(donor: user, allocations: parts, currency: PaymentNode.currency),
            GiftInterval(seconds: 1 + cluster.draw(5)),
            from: cards[cluster.draw(cards.count)].map { .init(source: $0) }
        )
    }

    /// - Returns: Whether the outcome is known.
    private func make(_ name: String, _ cluster: SimulatedCluster<PaymentNode>) async -> Bool {
        guard let draft = requests.withLockedValue({ $0[name]?.draft }) else { return true }
        let answer = try? await cluster.call(cluster.anyNode, timeout: .seconds(10)) { node in
            await CallOutcome { try await Self.send(draft, name, node) }
        }
        if let text = answer?.unexpected { cluster.fail("request \(name) failed unexpectedly: \(text)") }
        guard let answer, let lastResult = answer.found else { return false }
        let before = requests.withLockedValue { requests in
            defer { requests[name]?.lastResult = lastResult }
            return requests[name]?.lastResult
        }
        if let before, before != lastResult {
            cluster.fail("request \(name) returned \(before), and then \(String(describing: lastResult))")
        }
        return true
    }

    /// Returns nil if the gift names a hidden appeal. That is refused like an unknown event, and leaves no record.
    private static func send(
        _ draft: RecurringGiftDraft,
        _ name: String,
        _ node: PaymentNode
    ) async throws -> RequestResult? {
        let key = RequestKey(caller: draft.gift.donor, route: "POST /v1/recurring-gifts", key: name, fingerprint: [4])
        do {
            return try await node.recurringGifts.make(draft, once: key) { gift in
                RecordedResponse(
                    status: gift.status == .processing ? 202 : 201,
                    content: Array(gift.id.description.utf8)
                )
            }.conclusion
        } catch let error as DomainError where error.faults.first?.code == "unknown-event" {
            return nil
        }
    }

    /// Changes one of the donor's gifts, and ignores refusals.
    private func change(_ user: UserID, _ cluster: SimulatedCluster<PaymentNode>) async {
        let number = cluster.draw(Self.maxGifts)
        let choice = cluster.draw(8)
        let delay = 50 + cluster.draw(4_000)
        let callOutcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(5)) { node in
            await CallOutcome { () -> Bool in
                let listed = try await node.recurringGifts.list(of: user, PageRequest()).items
                guard number < listed.count else { return false }
                let gift = listed[number]
                do {
                    if choice == 0 {
                        try await node.recurringGifts.end(gift.record.id, by: user)
                        return true
                    }
                    let next = node.database.estimatedNow.instant.advanced(by: .milliseconds(delay))
                    let change: RecurringGifts.Change =
                        choice < 3 ? .init(isActive: false) : choice < 5 ? .init(isActive: true) : .init(next: next)
                    _ = try await node.recurringGifts.change(gift.record.id, change, seen: gift.version, by: user)
                    return true
                } catch is DomainError {
                    return false
                }
            }
        }
        if let text = callOutcome?.unexpected {
            cluster.fail("a change of a recurring gift failed unexpectedly: \(text)")
        }
        if callOutcome?.found == true { cluster.count("changes of recurring gifts") }
    }

    /// Under faults, few gifts live long enough to be repaired, disputed or divided. One more donor therefore makes a
    /// gift for each of these afterwards, and meets the same mishaps.
    private func giveLate(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        let donor = Self.lateDonor
        let causes = sharedCauses.withLockedValue { $0 }
        guard let appeal = try await mishaps.openAppeal(for: donor, beside: causes, cluster) else { return }
        let enough = PaymentWorkload.cardMinimum
        let gifts: [(card: String, events: [EventID], share: Int64, seconds: Int)] = [
            ("tok_authentication_required", [causes[0]], enough, 3), ("tok_dispute_won", [causes[0]], enough, 2),
            ("tok_ok", [appeal, causes[1]], enough, 1), ("tok_ok", [appeal, causes[1]], enough - 1, 2),
        ]
        for (number, wanted) in gifts.enumerated() {
            let key = "\(donor)-recurring-\(number)"
            let parts = wanted.events.map { Gift.Allocation(event: $0, amount: wanted.share) }
            let gift = Gift(donor: donor, allocations: parts, currency: PaymentNode.currency)
            let draft = RecurringGiftDraft(
                gift,
                GiftInterval(seconds: wanted.seconds),
                from: .init(source: wanted.card)
            )
            requests.withLockedValue { $0[key] = Request(draft: draft) }
            _ = await make(key, cluster)
        }
        try await mishaps.run(for: donor, appeal: appeal, minActions: 20, cluster)
    }

    // MARK: Closing

    /// Resolves all unknown outcomes, then ends all gifts.
    func finish(_ users: [UserID], _ cluster: SimulatedCluster<PaymentNode>) async throws {
        try await giveLate(cluster)
        let began = cluster.elapsed
        func pause(_ what: String) async throws -> Bool {
            guard cluster.elapsed - began < Self.bound else {
                cluster.fail("\(what) does not finish")
                return false
            }
            try await cluster.sleep(.milliseconds(50))
            return true
        }
        for key in requests.withLockedValue({ $0.keys.sorted() }) {
            while await !make(key, cluster) { guard try await pause("request \(key)") else { return } }
        }
        while await !mishaps.observe(cluster) { guard try await pause("the last check of the gifts") else { return } }
        for user in users + [Self.lateDonor] {
            while await !end(user, cluster) { guard try await pause("the gifts of \(user)") else { return } }
        }
    }

    /// - Returns: whether none is left.
    private func end(_ user: UserID, _ cluster: SimulatedCluster<PaymentNode>) async -> Bool {
        let left = try? await cluster.call(cluster.anyNode, timeout: .seconds(10)) { node in
            await CallOutcome { () -> Int in
                let listed = try await node.recurringGifts.list(of: user, PageRequest()).items
                for gift in listed { try await node.recurringGifts.end(gift.record.id, by: user) }
                return listed.count
            }
        }
        return left?.found == 0
    }

    /// Checks all donations, and returns the first violation.
    func audit(_ users: [UserID], _ node: PaymentNode) async throws -> String? {
        for user in users + [Self.lateDonor] {
            var dates: Set<String> = []
            let history = try await MoneyNode.everything { try await node.donations.history(of: user, $0) }
            if let violation = Self.excessiveShare(in: history.map(\.record)) { return violation }
            for found in history {
                let donation = found.record
                guard let gift = donation.recurringGift, let date = donation.date else { continue }
                let made = donation.made ?? found.version.instant
                if made.advanced(by: Self.tolerance) < date { return "gift \(gift) was made at \(made) for \(date)" }
                guard donation.status == .succeeded else { continue }
                guard dates.insert("\(gift) \(date)").inserted else { return "gift \(gift) was paid twice for \(date)" }
            }
        }
        return try await mishaps.missingNotification(node)
    }

    /// Nobody raises a gift here, so no later donation may give a cause more than the first did.
    private static func excessiveShare(in history: [Donation]) -> String? {
        var firstLegs: [RecurringGiftID: [Donation.Leg]] = [:]
        for donation in history.sorted(by: { $0.date ?? .latest < $1.date ?? .latest }) {
            guard let gift = donation.recurringGift else { continue }
            let shares = firstLegs[gift] ?? donation.legs
            firstLegs[gift] = shares
            for leg in donation.legs where leg.amount > shares.first(where: { $0.event == leg.event })?.amount ?? 0 {
                return "gift \(gift) has given event \(leg.event) \(leg.amount), which is more than its share"
            }
        }
        return nil
    }

    /// The number of donations from recurring gifts, including renewals.
    func count(_ users: [UserID], _ node: PaymentNode) async throws -> Int {
        var count = 0
        for user in users {
            let history = try await MoneyNode.everything { try await node.donations.history(of: user, $0) }
            count += history.count { $0.record.recurringGift != nil }
        }
        return count
    }
}

extension PaymentNode {
    var recurringGifts: RecurringGifts { registry[RecurringGifts.self] }
}

extension RecurringGiftsCapability: PaymentClientsProvider {
    static func makePaymentClients() -> any PaymentClients { RecurringDonors() }
}
