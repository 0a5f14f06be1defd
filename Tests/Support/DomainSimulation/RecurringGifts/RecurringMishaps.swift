import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Raft
import Simulation

/// What happens to the gifts of ``RecurringDonors``: donors pay failed dates and replace cards, the gateway's customers
/// are deleted, ``RecurringStaff`` change shares, and each donor's own *appeal* is hidden, shown and closed. The
/// appeals belong to another organization than the other causes.
///
/// Between these, it reads the staff's list. A gift that has stopped by itself must be marked there, and its donor must
/// have a notification by the end. No gift may be active during a dispute.
final class RecurringMishaps: Sendable {
    private static let organizer = UserID(98)
    /// How often an appeal is requested after the fault phase.
    private static let maxLateAttempts = 10
    private static let returnURL = "https://gala.example.org/"

    private struct Expected: Hashable {
        let donor: UserID
        let gift: RecurringGiftID
        /// The donor must have a notification of one of these kinds.
        let kinds: [String]
    }

    private let causes = NIOLockedValueBox<Set<EventID>>([])
    private let expected = NIOLockedValueBox<[Expected]>([])

    /// Creates a donor's account and appeal. Returns nil if that keeps failing after the fault phase.
    func openAppeal(
        for user: UserID,
        beside others: [EventID],
        _ cluster: SimulatedCluster<PaymentNode>
    ) async throws -> EventID? {
        var lateAttempts = 0
        while lateAttempts < Self.maxLateAttempts {
            if !cluster.isFaultPhase { lateAttempts += 1 }
            let made = try? await cluster.call(cluster.anyNode, timeout: .seconds(3)) { node in
                await CallOutcome { () -> RequestResult in
                    try await MoneyNode.createUser(user, in: node.database)
                    let key = RequestKey(
                        caller: Self.organizer,
                        route: "POST /v1/events",
                        key: "\(user)",
                        fingerprint: []
                    )
                    let details = EventDetails(name: "Appeal")
                    let draft = Events.Draft(owner: Self.organizer, currency: PaymentNode.currency, details: details)
                    return try await node.events.make(draft, once: key) { Self.response($0.id) }.conclusion
                }
            }
            if case .answered(let response) = made?.found,
                let appeal = EventID(String(decoding: response.content, as: UTF8.self))
            {
                causes.withLockedValue { $0.formUnion(others + [appeal]) }
                return appeal
            }
            try await cluster.sleep(.milliseconds(50))
        }
        return nil
    }

    private static func response(_ id: some Identifier) -> RecordedResponse {
        RecordedResponse(status: 201, content: Array(id.description.utf8))
    }

    // MARK: Actions

    /// - Parameter minActions: Gifts need some seconds to fail, so the rest of these follow a short fault phase.
    func run(for user: UserID, appeal: EventID, minActions: Int, _ cluster: SimulatedCluster<PaymentNode>) async throws
    {
        var number = 0
        while cluster.isFaultPhase || number < minActions {
            try await cluster.sleep(.milliseconds(Int64(50 + cluster.draw(600))))
            if !cluster.isFaultPhase { await deliverCallbacks(cluster) }
            number += 1
            let key = RequestKey(caller: user, route: "POST mishaps", key: "\(number)", fingerprint: [])
            let choice = cluster.draw(17)
            let draw = cluster.draw(1_000)
            let outcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(10)) { node in
                await CallOutcome { () -> Result<String?, CampaignFailure> in
                    do {
                        return .success(try await Self.act(choice, draw, once: key, appeal, node))
                    } catch let violation as CampaignFailure {
                        return .failure(violation)
                    } catch is DomainError {
                        return .success(nil)
                    } catch is GatewayUnavailable {
                        return .success(nil)
                    }
                }
            }
            if let text = outcome?.unexpected {
                cluster.fail("a mishap of a recurring gift failed unexpectedly: \(text)")
            }
            switch outcome?.found {
            case .success(let counter?): cluster.count(counter)
            case .failure(let violation): cluster.fail("\(violation)")
            case .success(nil), nil: break
            }
            await observe(cluster)
        }
    }

    /// The workload delivers callbacks only during the faults and at its end, and a dispute needs one.
    private func deliverCallbacks(_ cluster: SimulatedCluster<PaymentNode>) async {
        try? await cluster.call(cluster.anyNode, timeout: .seconds(10)) { node in
            for event in node.sandbox.with({ $0.dueEvents(at: node.sandboxTime) }) {
                guard (try? await node.take(event)) != nil else { continue }
                node.sandbox.perform(.delivered(event: event.id), at: node.sandboxTime)
            }
        }
    }

    /// Returns the counter of the action, or nil if it had no effect.
    private static func act(
        _ choice: Int,
        _ draw: Int,
        once key: RequestKey,
        _ appeal: EventID,
        _ node: PaymentNode
    ) async throws -> String? {
        let gifts = try await node.recurringGifts.list(of: key.caller, PageRequest()).items.map(\.record)
        guard !gifts.isEmpty else { return nil }
        if draw % 2 == 0, let due = gifts.first(where: { $0.hasLapsed || $0.isTriedAgain && $0.isFromCard }) {
            _ = try await node.recurringGifts.repair(due.id, returnURL: returnURL, once: key) { response($0.id) }
            return try await enterCard(for: due, draw, node) ? "repairs of recurring gifts" : nil
        }
        let gift = gifts[draw % gifts.count]
        switch choice {
        case 0..<2:
            _ = try await node.recurringGifts.changeCard(gift.id, returnURL: returnURL, by: key.caller, once: key) {
                response($0.id)
            }
            return try await enterCard(for: gift, draw, node) ? "replaced cards" : nil
        case 2..<4:
            let customers = node.sandbox.with { $0.customers.sorted() }
            guard !customers.isEmpty else { return nil }
            node.sandbox.perform(.deleteCustomer(customers[draw % customers.count]), at: node.sandboxTime)
            return "deleted customers"
        case 4..<10:
            let isHidden = try await node.events.event(appeal).record.isHidden
            _ = try await node.events.setHidden(!isHidden, appeal, Actor(user: organizer, roles: .admin))
            return isHidden ? "reopened causes" : "hidden causes"
        case 10:
            _ = try await node.events.bring(appeal, to: .closed, by: organizer, once: nil) { response($0.id) }
            return "closed causes"
        default: return try await RecurringStaff(node: node).changeShares(of: gifts, draw)
        }
    }

    /// Enters a card on the gift's open page, if there is one. Some donors leave the page instead.
    private static func enterCard(for gift: RecurringGift, _ draw: Int, _ node: PaymentNode) async throws -> Bool {
        let opened = try await node.recurringGifts.gift(gift.id, for: gift.gift.donor).record
        guard draw % 7 != 0, let url = opened.nextAction ?? opened.cardChange?.url else { return false }
        let card: SandboxCard = draw % 3 == 0 ? .authenticationRequired : .ok
        guard node.sandbox.pay(session: url, with: card, at: node.sandboxTime) else { return false }
        // The donor returns to the site, which asks the gateway.
        _ = try await node.recurringGifts.gift(gift.id, for: gift.gift.donor)
        return true
    }

    // MARK: Checks

    /// Checks the staff's list in one snapshot, and returns whether it could be read.
    @discardableResult
    func observe(_ cluster: SimulatedCluster<PaymentNode>) async -> Bool {
        let events = causes.withLockedValue { $0.sorted() }
        let outcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(5)) { node in
            await CallOutcome { () -> [(gift: ReceivedRecurringGift, isDisputed: Bool)] in
                let snapshot = try await node.database.snapshot()
                var found: [(gift: ReceivedRecurringGift, isDisputed: Bool)] = []
                for gift in try await snapshot.recurringGifts(to: events) {
                    found.append((gift, try await snapshot.hasOpenDispute(gift.record)))
                }
                return found
            }
        }
        if let text = outcome?.unexpected { cluster.fail("the list of recurring gifts failed unexpectedly: \(text)") }
        for (gift, isDisputed) in outcome?.found ?? [] { check(gift, isDisputed: isDisputed, cluster) }
        return outcome?.found != nil
    }

    private func check(_ gift: ReceivedRecurringGift, isDisputed: Bool, _ cluster: SimulatedCluster<PaymentNode>) {
        let record = gift.record
        func expect(_ kinds: String...) {
            let new = Expected(donor: record.gift.donor, gift: record.id, kinds: kinds.map { "recurring-gift-" + $0 })
            expected.withLockedValue { if !$0.contains(new) { $0.append(new) } }
        }
        if isDisputed {
            cluster.count("disputed recurring gifts")
            if record.status == .active { cluster.fail("gift \(record.id) is active during a dispute") }
        }
        if !record.withheld.isEmpty { expect("changed") }
        if record.uncharged.count > record.withheld.count { expect("reduced", "stopped") }
        if gift.shares.contains(where: { $0.state.reason == .belowMinimum }) { expect("reduced", "stopped") }
        switch record.pauseReason {
        case nil, .donor, .organizer: return
        case .notPaid: expect("paused", "needs-card", "disputed")
        case .eventClosed: expect("stopped")
        }
        cluster.count("stopped recurring gifts")
        for state in gift.shares.map(\.state) {
            let isMarked = state.status == .lapsed || state.status == .paused && state.reason == .eventClosed
            if !isMarked, state.reason != .organizer { cluster.fail("gift \(record.id) has stopped, and is \(state)") }
        }
    }

    /// Returns the first gift that has stopped, wholly or in part, without a notification to its donor.
    func missingNotification(_ node: PaymentNode) async throws -> String? {
        let inbox = node.registry[Notifications.self].inbox
        for wanted in expected.withLockedValue({ $0 }) {
            let items = try await MoneyNode.everything { try await inbox.list(of: wanted.donor, $0) }
            if items.contains(where: { wanted.kinds.contains($0.kind) && $0.subject.id == wanted.gift.rawValue }) {
                continue
            }
            return "gift \(wanted.gift) has stopped, and its donor has none of \(wanted.kinds)"
        }
        return nil
    }
}

extension PaymentNode {
    fileprivate var sandbox: SandboxWorld {
        guard let client = payments.gateway as? SandboxClient else { preconditionFailure("the gateway is no sandbox") }
        return client.world
    }

    fileprivate var sandboxTime: Int64 { Int64(database.estimatedNow.milliseconds) }
}
