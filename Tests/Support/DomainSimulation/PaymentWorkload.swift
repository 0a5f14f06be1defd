import Domain
package import DomainHarness
import IDGen
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Raft
package import Simulation

/// Card payments on a simulated cluster, with the rules of `gala sandbox` as the gateway. While nodes crash and are
/// partitioned, the gateway loses requests and responses, responds late or twice, and sends callbacks to any node.
///
/// - Faults: payers donate and top up with all kinds of cards and retry, organizers refund, recurring gifts are created
///   and changed, and payments in flight are abandoned. A verifier checks snapshots.
/// - Closing: resolves unknown outcomes, and waits until everything has settled.
/// - Audit: all invariants hold, the gateway's balance matches the ledger, and no response contradicts the store.
///
/// One seed in four is a *rush*: enough payers that homes share the commits of their fees, and mail that yields.
package final class PaymentWorkload: SplittingWorkload {
    /// The least that a card can pay.
    static let cardMinimum: Int64 = 15
    private static let organizer = UserID(99)
    private static let bound = Duration.seconds(400)

    private let sandbox: SandboxWorld
    private let minted = MintedIDs()
    private let otherClients = Capabilities.all.compactMap {
        ($0 as? any PaymentClientsProvider.Type)?.makePaymentClients()
    }
    private let users: [UserID]
    private let deductsFees: Bool
    private let isRush: Bool
    private let splitHomes: SplitHomes
    /// Set in the seeds that record email.
    private let mailServer: SimulatedOutbound?
    private let state: NIOLockedValueBox<State>

    private struct State {
        var generator: SeededGenerator
        var isFaultPhase = true
        /// Requests and their latest results, by idempotency key.
        var requests: [String: Request] = [:]
        var failure: String?
        var pauses = 0
    }

    private struct Request {
        let order: Order
        var lastResult: RequestResult?
    }

    private enum Order: Sendable {
        case give(Gift, card: String)
        case take(Money, card: String)
        case refund(DonationID, amount: Int64?)
    }

    package let settlingTime = Duration.seconds(900)
    package var cuts: [[UInt8]] { splitHomes.cuts }

    package init(seed: UInt64) {
        var generator = SeededGenerator(seed: seed &* 37 &+ 5)
        sandbox = SandboxWorld(name: "s\(seed)x")
        sandbox.limits = AmountLimits(minimum: Self.cardMinimum)
        isRush = seed % 8 == 7
        users = (1...(isRush ? 14 : 2) + generator.next() % 3).map { UserID($0) }
        splitHomes = SplitHomes(of: users, seed: seed)
        deductsFees = seed % 4 == 3
        mailServer = seed % 4 == 1 ? SimulatedOutbound(seed: seed) : nil
        state = NIOLockedValueBox(State(generator: generator))
    }

    package func start(on node: SimulatedNode) -> PaymentNode {
        let dependencies = SnowflakeSource.Dependencies(now: { node.now }, sleep: { try await node.sleep($0) })
        let database = Database(node)
        let source = SnowflakeSource(database, leaseLength: .seconds(3), dependencies)
        node.begin { await source.keepLease() }
        let gateway = SandboxClient(
            sandbox,
            now: { Int64(database.estimatedNow.milliseconds) },
            behavior: { self.behavior() },
            sleep: { try await node.sleep($0) }
        )
        let platform = PaymentNode(
            node,
            RecordingIDs(source: source, minted: minted),
            gateway: gateway,
            outside: mailServer,
            notifications: isRush ? NotificationSettings(hasMail: true, linkKeys: [[1]]) : NotificationSettings(),
            pacer: isRush ? startPacing(on: node) : nil,
            sleep: { try await node.sleep($0) }
        )
        if deductsFees { platform.registry[ClusterSettings.self].set(.feesBorneBy, to: "recipient") }
        node.begin { await platform.workers.run() }
        return platform
    }

    /// As in a server, a slow timestamp on any node makes the work of all nodes yield. The node watches its requests
    /// with a second pacer, so that its waits between probes do not count as pauses.
    private func startPacing(on node: SimulatedNode) -> BackgroundPacer {
        let notice = OverloadNotice(Database(node))
        node.begin { await node.busyPacer(notice: notice).run() }
        return node.busyPacer(notice: notice) { self.state.withLockedValue { $0.pauses += 1 } }
    }

    private func behavior() -> SandboxClient.Behavior {
        state.withLockedValue { state in
            guard state.isFaultPhase else { return .healthy }
            return switch state.generator.next() % 12 {
            case 0: .requestLost
            case 1: .responseLost
            case 2...5: .slow(.milliseconds(Int64(state.generator.next() % 1_500)))
            default: .healthy
            }
        }
    }

    private func fail(_ text: String) { state.withLockedValue { $0.failure = $0.failure ?? text } }

    package func work(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        var events: [EventID] = []
        while events.count < 2 {
            let number = events.count
            let made = try? await cluster.call(cluster.anyNode, timeout: .seconds(3)) { node in
                try? await self.open(number, node)
            }
            if let made = made ?? nil { events.append(made) } else { try await cluster.sleep(.milliseconds(50)) }
        }
        cluster.opened()
        let causes = events
        try await withThrowingTaskGroup(of: Void.self) { group in
            for user in users { group.addTask { try await self.pay(user, causes, cluster) } }
            for user in users.prefix(4) {
                for clients in otherClients {
                    group.addTask { try await clients.run(as: user, causes: causes, cluster) }
                }
            }
            group.addTask { try await self.callBack(cluster) }
            group.addTask { try await self.giveUp(cluster) }
            group.addTask { try await self.verifyRepeatedly(cluster) }
            group.addTask { try await self.splitHomes.keepBusy(causes, cluster) { $0.donations } }
            try await group.waitForAll()
        }
        state.withLockedValue { $0.isFaultPhase = false }
        try await close(cluster, causes)
        await splitHomes.countGifts(cluster) { $0.donations }
        if isRush { await countBackgroundWork(cluster) }
    }

    private func open(_ number: Int, _ node: PaymentNode) async throws -> EventID {
        let organizer = Self.organizer
        // Only an account gets mail.
        for user in users + [organizer] where isRush { try await MoneyNode.createUser(user, in: node.database) }
        let key = RequestKey(caller: organizer, route: "POST /v1/events", key: "\(number)", fingerprint: [])
        let draft = Events.Draft(owner: organizer, currency: PaymentNode.currency, details: .init(name: "\(number)"))
        let made = try await node.events.make(draft, once: key) {
            RecordedResponse(status: 201, content: Array($0.id.description.utf8))
        }
        guard case .answered(let answer) = made.conclusion,
            let id = EventID(String(decoding: answer.content, as: UTF8.self))
        else { throw CampaignFailure("cannot create an event") }
        return id
    }

    // MARK: Fault phase

    private func pay(_ user: UserID, _ causes: [EventID], _ cluster: SimulatedCluster<PaymentNode>) async throws {
        var number = 0
        while cluster.isFaultPhase {
            number += 1
            let key = "\(user)-\(number)"
            let order = order(of: user, causes, cluster)
            state.withLockedValue { $0.requests[key] = Request(order: order) }
            for _ in 0..<4 {
                if try await send(key, cluster) { break }
                try await cluster.sleep(.milliseconds(Int64(1 + cluster.draw(300))))
            }
            try await cluster.sleep(.milliseconds(Int64(cluster.draw(400))))
        }
    }

    private func order(of user: UserID, _ causes: [EventID], _ cluster: SimulatedCluster<PaymentNode>) -> Order {
        let cards = SandboxCard.allCases.filter { ![.action, .wrongMode, .authenticationRequired].contains($0) }
        let card = cards[cluster.draw(cards.count)].rawValue
        let given = gifts(of: user)
        switch cluster.draw(10) {
        case 0..<3 where !given.isEmpty:
            return .refund(
                given[cluster.draw(given.count)],
                amount: cluster.draw(2) == 0 ? nil : Int64(1 + cluster.draw(60))
            )
        // The gateway's fee is 1 %, so it applies from 100 upwards.
        case 0..<5: return .take(Money(Self.amount(upTo: 190, cluster), PaymentNode.currency), card: card)
        default:
            let parts = causes.prefix(1 + cluster.draw(causes.count)).map { event in
                Gift.Allocation(event: event, amount: Self.amount(upTo: 130, cluster))
            }
            return .give(Gift(donor: user, allocations: parts, currency: PaymentNode.currency), card: card)
        }
    }

    private static func amount(upTo maximum: Int, _ cluster: SimulatedCluster<PaymentNode>) -> Int64 {
        max(cardMinimum, Int64(1 + cluster.draw(maximum)))
    }

    /// The payer's acknowledged donations.
    private func gifts(of user: UserID) -> [DonationID] {
        state.withLockedValue { state in
            state.requests.sorted { $0.key < $1.key }.compactMap { key, request in
                guard key.hasPrefix("\(user)-"), case .give = request.order,
                    case .answered(let answer) = request.lastResult
                else { return nil }
                return DonationID(String(decoding: answer.content, as: UTF8.self))
            }
        }
    }

    /// - Returns: Whether the outcome is known.
    @discardableResult
    private func send(_ key: String, _ cluster: SimulatedCluster<PaymentNode>) async throws -> Bool {
        guard let order = state.withLockedValue({ $0.requests[key]?.order }) else { return true }
        let began = cluster.elapsed
        let answer = try? await cluster.call(cluster.anyNode, timeout: .seconds(10)) { node in
            await CallOutcome { try await Self.execute(order, key, node) }
        }
        if let text = answer?.unexpected { cluster.fail("request \(key) failed unexpectedly: \(text)") }
        guard let lastResult = answer?.found else {
            cluster.ended(answer == nil ? .unknown : .refused, since: began)
            return false
        }
        cluster.ended(.answered, since: began)
        state.withLockedValue { state in
            if let before = state.requests[key]?.lastResult, before != lastResult {
                state.failure = state.failure ?? "request \(key) returned \(before), and then \(lastResult)"
            }
            state.requests[key]?.lastResult = lastResult
        }
        check(cluster)
        return true
    }

    private static func execute(_ order: Order, _ name: String, _ node: PaymentNode) async throws -> RequestResult {
        let user = UserID(String(name.prefix { $0 != "-" })) ?? organizer
        switch order {
        case .give(let gift, let card):
            let key = RequestKey(caller: user, route: "POST /v1/donations", key: name, fingerprint: [1])
            return try await node.donations.give(gift, from: card, once: key) { donation in
                RecordedResponse(
                    status: donation.status == .succeeded ? 201 : 202,
                    content: Array(donation.id.description.utf8)
                )
            }.conclusion
        case .take(let money, let card):
            let key = RequestKey(caller: user, route: "POST /v1/wallet/top-ups", key: name, fingerprint: [2])
            return try await node.topUps.take(money, from: card, once: key) { topUp in
                RecordedResponse(
                    status: topUp.status == .succeeded ? 201 : 202,
                    content: Array(topUp.id.description.utf8)
                )
            }.conclusion
        case .refund(let donation, let amount):
            let seen = try await node.donations.donation(donation, for: organizer, isPrivileged: true).record
            let key = RequestKey(caller: organizer, route: "POST refunds", key: name, fingerprint: [3])
            return try await node.refunds.refund(
                donation,
                amount.map { [Gift.Allocation(event: seen.legs[0].event, amount: $0)] },
                reason: nil,
                by: organizer,
                isPrivileged: false,
                once: key
            ) { refund in
                RecordedResponse(
                    status: refund.status == .succeeded ? 201 : 202,
                    content: Array(refund.id.description.utf8)
                )
            }.conclusion
        }
    }

    /// Delivers callbacks to random nodes, some of them twice. Failed deliveries are retried.
    private func callBack(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(100 + cluster.draw(900))))
            try await deliver(cluster)
        }
    }

    private func deliver(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        let events = sandbox.with { book in Array(book.events.prefix(isRush ? 100 : 20)) }
        for event in events where cluster.draw(3) != 0 {
            let isTaken = try? await cluster.call(cluster.anyNode, timeout: .seconds(8)) { node in
                (try? await node.take(event)) != nil
            }
            guard isTaken == true, cluster.draw(5) != 0 else { continue }
            cluster.count("callbacks")
            _ = sandbox.with { $0.perform(.delivered(event: event.id), at: 0) }
        }
    }

    /// Abandons recently started payments, as happens when their purpose ends.
    private func giveUp(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(10 + cluster.draw(700))))
            let user = users[cluster.draw(users.count)]
            let recent = minted.recent
            let isDone = try? await cluster.call(cluster.anyNode, timeout: .seconds(4)) { node in
                let now = node.database.estimatedNow.instant
                let done = try? await node.database.transact { txn in
                    for id in recent { try await Payments.abandon(PaymentID(id), of: user, at: now, in: txn) }
                }
                return done != nil
            }
            if isDone == true { cluster.count("times that payments were given up") }
        }
    }

    private func verifyRepeatedly(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(300 + cluster.draw(1_500))))
            let callOutcome = try? await cluster.call(cluster.anyNode, timeout: .seconds(4)) { node in
                await CallOutcome { try await Verification(node.database).run() }
            }
            if let text = callOutcome?.unexpected { cluster.fail("a verification failed unexpectedly: \(text)") }
            guard let report = callOutcome?.found else { continue }
            cluster.count("verifications")
            if let breach = report.breaches.first { cluster.fail("\(breach.rule): \(breach.detail)") }
        }
    }

    private func check(_ cluster: SimulatedCluster<PaymentNode>) {
        if let failure = state.withLockedValue({ $0.failure }) { cluster.fail(failure) }
        if let wrong = minted.wrong { cluster.fail(wrong) }
    }

    // MARK: Closing

    private func close(_ cluster: SimulatedCluster<PaymentNode>, _ causes: [EventID]) async throws {
        for clients in otherClients { try await clients.finish(users, cluster) }
        let began = cluster.elapsed
        let keys = state.withLockedValue { $0.requests.keys.sorted() }
        for key in keys where state.withLockedValue({ $0.requests[key]?.lastResult }) == nil || cluster.draw(6) == 0 {
            while try await !send(key, cluster) {
                guard cluster.elapsed - began < Self.bound else {
                    return cluster.fail("request \(key) does not finish")
                }
                try await cluster.sleep(.milliseconds(50))
            }
        }
        while true {
            try await deliver(cluster)
            let wrong = try? await cluster.call(cluster.anyNode, timeout: .seconds(20)) { node in
                try? await self.audit(node, causes)
            }
            if wrong == .some("") { break }
            guard cluster.elapsed - began < Self.bound else {
                return cluster.fail((wrong ?? nil) ?? "the audit does not finish")
            }
            try await cluster.sleep(.seconds(2))
        }
        check(cluster)
        let users = users
        for clients in otherClients {
            let count = try? await cluster.call(cluster.anyNode, timeout: .seconds(20)) { node in
                try? await clients.count(users, node)
            }
            cluster.count(clients.counterName, by: (count ?? nil) ?? 0)
        }
        for (_, request) in state.withLockedValue({ $0.requests }) {
            switch (request.order, request.lastResult) {
            case (.give, .answered): cluster.count("gifts")
            case (.take, .answered): cluster.count("top-ups")
            case (.refund, .answered): cluster.count("refunds")
            default: cluster.count("refusals")
            }
        }
    }

    private func countBackgroundWork(_ cluster: SimulatedCluster<PaymentNode>) async {
        cluster.count("pauses of background work", by: state.withLockedValue { $0.pauses })
        let transfers = try? await cluster.call(cluster.anyNode, timeout: .seconds(20)) { node in
            try? await MoneyNode.everything { try await LedgerBooks(node.registry.services).transfers($0) }
        }
        var homes: [Timestamp: Set<Home>] = [:]
        for fee in transfers ?? [] where fee.record.kind == .gatewayFee && fee.record.debit.event != nil {
            homes[fee.version, default: []].insert(Home(namedBy: PaymentID(fee.record.reference)))
        }
        cluster.count("shared commits of fees", by: homes.values.count { $0.count > 1 })
    }

    /// - Returns: The first unmet final condition, or an empty string.
    private func audit(_ node: PaymentNode, _ causes: [EventID]) async throws -> String {
        let report = try await Verification(node.database).run()
        if let breach = report.breaches.first { return "\(breach.rule): \(breach.detail)" }
        guard report.counts.holds == 0 else { return "money is still held" }
        let now = Int64(node.database.estimatedNow.milliseconds)
        let balance = sandbox.with { $0.balance(at: now) }.reduce(0) { $0 + $1.amount }
        let clearing = try await node.platformBalance(.gatewayClearing)
        guard -clearing == balance else { return "the gateway has \(balance), the ledger has \(-clearing)" }
        guard try await node.platformBalance(.suspense) == 0 else { return "the suspense account is not empty" }
        for clients in otherClients {
            if let violation = try await clients.audit(users, node) { return violation }
        }
        for (key, request) in state.withLockedValue({ $0.requests }).sorted(by: { $0.key < $1.key }) {
            guard case .give(let gift, _) = request.order, case .answered(let answer) = request.lastResult,
                let id = DonationID(String(decoding: answer.content, as: UTF8.self))
            else { continue }
            let donation = try await node.donations.donation(id, for: gift.donor, isPrivileged: false).record
            if donation.status == .processing { return "gift \(key) is still processing" }
            if answer.status == 201, donation.status != .succeeded {
                return "gift \(key) was acknowledged but has not succeeded"
            }
        }
        return ""
    }
}
