import Domain
import DomainHarness
import KVStore
import Raft
import Simulation

/// Sends requests to any node. Clients may give up without knowing the outcome, because the audit takes it from the
/// store and the gateway.
struct CardMoneyClient: Sendable {
    typealias Respond = @Sendable (UInt64) -> RecordedResponse

    let cluster: SimulatedCluster<PaymentNode>

    func pick<Item>(_ items: [Item]) -> Item? { items.isEmpty ? nil : items[cluster.draw(items.count)] }

    /// Runs `body` up to three times.
    ///
    /// - Returns: Nil if it was refused or no node responded.
    @discardableResult
    func attempt<Value: Sendable>(
        _ name: String,
        timeout: Duration = .seconds(4),
        mayBeDuplicated: Bool = true,
        _ body: @escaping @Sendable (PaymentNode) async throws -> Value
    ) async throws -> Value? {
        for _ in 0..<3 {
            let began = cluster.elapsed
            let callOutcome = try? await cluster.call(
                cluster.anyNode,
                timeout: timeout,
                mayBeDuplicated: mayBeDuplicated
            ) { node in
                await CallOutcome { () -> Value? in
                    do { return try await body(node) } catch let error as DomainError
                        where RequestSender.unexpected(error) == nil
                    {
                        return nil
                    }
                }
            }
            if let text = callOutcome?.unexpected { cluster.fail("\(name) fails with \(text)") }
            cluster.ended(
                callOutcome?.found != nil ? .answered : callOutcome == nil ? .unknown : .refused,
                since: began
            )
            if let found = callOutcome?.found { return found }
            try await cluster.sleep(.milliseconds(Int64(20 + cluster.draw(200))))
        }
        return nil
    }

    /// Sends an idempotent request, and counts it if it is accepted.
    ///
    /// - Returns: The id that the request has passed to its `Respond`.
    @discardableResult
    func send(
        _ kind: String,
        _ name: String,
        as user: UserID,
        _ request: @escaping @Sendable (PaymentNode, RequestKey, @escaping Respond) async throws -> IdempotentResult
    ) async throws -> UInt64? {
        let key = RequestKey(caller: user, route: "POST \(kind)", key: name, fingerprint: [])
        let conclusion = try await attempt("request \(name) (\(kind))") { node in
            try await request(node, key) { RecordedResponse(status: 201, content: Array(String($0).utf8)) }.conclusion
        }
        guard case .answered(let response) = conclusion else { return nil }
        cluster.count(kind)
        return UInt64(String(decoding: response.content, as: UTF8.self))
    }

    /// Repeats an organizer's request until it is accepted.
    func create(
        _ name: String,
        as organizer: UserID = EventStaff.organizer,
        _ request: @escaping @Sendable (PaymentNode, RequestKey, @escaping Respond) async throws -> IdempotentResult
    ) async throws -> UInt64? {
        var calmAttempts = 0
        while calmAttempts < 100 {
            if let id = try await send("events and ticket types", name, as: organizer, request) { return id }
            if !cluster.isFaultPhase { calmAttempts += 1 }
            try await cluster.sleep(.milliseconds(50))
        }
        cluster.fail("\(name) cannot be created")
        return nil
    }
}

extension PaymentNode {
    var payouts: Payouts { registry[Payouts.self] }
    var debts: Debts { Debts(registry.services) }

    var reconciliation: Reconciliation {
        Reconciliation(registry.services, payments: payments, refunds: refunds, disputes: disputes)
    }
}
