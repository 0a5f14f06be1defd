import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// The shared state and common requests of a run's clients.
final class DispatchWorld: Sendable {
    /// An acknowledged effect, which every later snapshot must contain.
    typealias Acknowledgment = (name: String, holds: @Sendable (DispatchRecords) -> Bool)

    let plan: DispatchPlan
    let client: CardMoneyClient
    let sandbox: SandboxWorld
    /// One for each of the plan's providers.
    let services: [DispatchServiceID]
    private let journal = NIOLockedValueBox<[Acknowledgment]>([])
    private let assignments = NIOLockedValueBox(SentAssignments())

    init(_ plan: DispatchPlan, _ client: CardMoneyClient, _ sandbox: SandboxWorld, services: [DispatchServiceID]) {
        self.plan = plan
        self.client = client
        self.sandbox = sandbox
        self.services = services
    }

    var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    func oneIn(_ count: Int) -> Bool { cluster.draw(count) == 0 }

    func expect(_ name: String, _ holds: @escaping @Sendable (DispatchRecords) -> Bool) {
        journal.withLockedValue { $0.append((name, holds)) }
    }

    func willAssign(_ id: DispatchRequestID, to user: UserID) {
        assignments.withLockedValue { _ = $0.offers[id, default: []].insert(user) }
    }

    func willAccept(_ id: DispatchRequestID, as user: UserID) {
        assignments.withLockedValue { _ = $0.acceptances[id, default: []].insert(user) }
    }

    func audit(of records: DispatchRecords) -> DispatchAudit {
        DispatchAudit(plan: plan, records: records, sent: assignments.withLockedValue { $0 })
    }

    /// Reads all records in one snapshot and audits them. Returns nil if no node responded.
    func audit() async throws -> DispatchRecords? {
        let acknowledged = journal.withLockedValue { $0 }
        guard let records = try await client.attempt("an audit", timeout: .seconds(20), DispatchRecords.read) else {
            return nil
        }
        cluster.count("audits")
        if let lost = acknowledged.first(where: { !$0.holds(records) }) {
            cluster.fail("\(lost.name) was acknowledged, and is not in the store")
        } else if let violation = audit(of: records).violation() {
            cluster.fail(violation)
        }
        return records
    }

    // MARK: Requests

    /// Returns the cluster's time, or nil if no node responded.
    func now() async throws -> Instant? {
        try await client.attempt("the time") { try await $0.database.snapshot().timestamp.instant }
    }

    /// Returns a start whose search begins within seconds or, less often, after the run.
    func startOfBooking() async throws -> Instant? {
        let delay = oneIn(5) ? 2 * 86_400 : 1 + cluster.draw(3)
        return try await now()?.advanced(by: .seconds(30 * 60 + delay))
    }

    @discardableResult
    func report(_ point: GeoPoint, of user: UserID) async throws -> Bool {
        guard let now = try await now() else { return false }
        let outcome = try await client.attempt("the position of \(user)") {
            try? $0.registry[Positions.self].report(point, accuracyMeters: 10, at: now, of: user)
        }
        return outcome == .applied
    }

    @discardableResult
    func setShift(online: Bool, of user: UserID) async throws -> Bool {
        let status = try await client.attempt("the shift of \(user)") {
            try await $0.registry[Associates.self].setShift(online: online, of: user)
        }
        return status != nil
    }

    @discardableResult
    func engage(_ helper: DispatchPlan.Helper, by provider: DispatchPlan.Provider) async throws -> Bool {
        let engaged = try await client.attempt("engaging \(helper.user)") {
            try await $0.registry[Associates.self].engage(
                helper.user,
                in: provider.organization,
                skills: helper.skills,
                zones: helper.zones,
                by: provider.manager
            )
        }
        return engaged != nil
    }

    /// The step's name becomes the note, by which the audit finds a request that was made twice.
    func request(
        _ details: RequestDetails,
        service: DispatchServiceID,
        by user: UserID,
        _ name: String
    ) async throws -> DispatchRequestID? {
        var named = details
        named.note = name
        let made = try await client.send("requests", name, as: user) { [named] node, key, respond in
            // A jump of cluster time can put the start in the past.
            try await Self.refusing(named.startsAt == nil ? "" : "invalid") {
                try await node.registry[DispatchRequests.self].create(named, service: service, by: user, once: key) {
                    respond($0.request.id.rawValue)
                }
            }
        }
        guard let id = made.map({ DispatchRequestID($0) }) else { return nil }
        expect("request \(id)") { $0.request(id)?.details.note == name }
        return id
    }

    func cancel(_ id: DispatchRequestID, by user: UserID, _ name: String) async throws {
        let done = try await client.send("requests cancelled", name, as: user) { node, key, respond in
            try await node.registry[DispatchRequests.self].cancel(id, by: user, once: key) { _ in respond(0) }
        }
        if done != nil { expect("the cancellation of request \(id)") { $0.request(id)?.status == .cancelled } }
    }

    func decline(_ offer: DispatchOffer, _ name: String) async throws {
        let id = offer.id
        let user = offer.associate
        let done = try await client.send("offers declined", name, as: user) { node, key, respond in
            try await node.registry[DispatchOffers.self].decline(id, by: user, once: key) { _ in respond(0) }
        }
        if done != nil { expect("declining offer \(id)") { $0.offer(id)?.status == .declined } }
    }

    func take(_ step: OrderStep, on order: Order, by user: UserID, _ name: String) async throws {
        let id = order.id
        let done = try await client.send("steps: \(step.kind.rawValue)", name, as: user) { node, key, respond in
            // A delayed correction may find a bill that it can no longer change.
            try await Self.refusing(step.kind == .correct ? "invalid" : "wrong-code") {
                try await node.registry[Orders.self].take(step, on: id, by: user.actor, once: key) { _ in respond(0) }
            }
        }
        guard done != nil else { return }
        if case .correct(let correction) = step, let price = correction.price {
            // Another correction may have raised the price since.
            expect("the price of order \(id)") { records in
                guard let order = records.order(id) else { return false }
                return order.bill.gross <= price || order.billing.correctionReason != correction.reason
            }
        }
        let event: Order.Event =
            switch step {
            case .arrive: .arrived
            case .start: .started
            case .stop: .stopped
            case .cancel: .cancelled
            case .noShow: .noShow
            case .waive: .waived
            case .reassign: .reassigned
            case .correct: .corrected
            }
        // The same step is recorded differently for an order that awaits its minutes.
        let events = [event] + (event == .reassigned ? [.replaced] : event == .corrected ? [.billed] : [])
        expect("\(event.name) of order \(id)") { records in
            // A no-show that earns no fee cancels the request, and is recorded as an unanswered door.
            let isUnansweredDoor = event == .noShow && records.order(id)?.unansweredDoor != nil
            return records.history(of: id).contains {
                events.contains($0.event) || isUnansweredDoor && $0.event == .requestCancelled
            }
        }
    }

    func confirmCash(_ order: Order, by user: UserID, _ name: String) async throws {
        let id = order.id
        let received = !oneIn(4)
        let tip = oneIn(2) ? nil : Int64(cluster.draw(20))
        let kind = received ? "cash received" : "cash denied"
        let done = try await client.send(kind, name, as: user) { node, key, respond in
            try await Self.refusing(received && user != order.associate ? "forbidden" : "") {
                try await node.registry[OrderPayments.self]
                    .confirmCash(id, received: received, tip: tip, by: user.actor, once: key) { _ in respond(0) }
            }
        }
        if done != nil, received { expectPaid(id, by: .cash, tip: tip) }
    }

    func expectPaid(_ id: OrderID, by method: OrderPayment.Method, tip: Int64?) {
        expect("the \(method.name) payment of order \(id)") { records in
            guard let order = records.order(id), order.status == .closed else { return false }
            return order.billing.payment?.method == method && order.bill.tip == tip ?? order.bill.tip
        }
    }

    func rate(_ order: Order, by user: UserID, _ name: String) async throws {
        let id = order.id
        let rating = 1 + cluster.draw(5)
        let done = try await client.send("ratings", name, as: user) { node, key, respond in
            try await node.registry[OrderFeedbacks.self]
                .give(rating: rating, comment: nil, on: id, by: user.actor, once: key) { _ in respond(0) }
        }
        guard done != nil else { return }
        expect("the rating of order \(id) by \(user)") { records in
            records.feedback.contains { $0.order == id && $0.author == user && $0.rating == rating }
        }
    }

    func topUp(_ currency: Currency, of user: UserID, _ name: String) async throws {
        try await client.send("top-ups", name, as: user) { node, key, respond in
            try await node.topUps.take(Money(300, currency), by: .token("tok_ok", returnURL: nil), once: key) {
                respond($0.id.rawValue)
            }
        }
    }

    /// Treats one validation error as an ordinary refusal. Any other fails the run.
    static func refusing<Value>(_ code: String, _ request: () async throws -> Value) async throws -> Value {
        do { return try await request() } catch let error as DomainError where error.code == code {
            throw DomainError(.conflict, code, error.detail)
        }
    }
}

extension UserID {
    var actor: Actor { Actor(user: self, roles: .donor) }
}
