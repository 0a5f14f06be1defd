import Domain
import DomainHarness
import KVStore
import Simulation

/// Sends ticket requests to random nodes of a simulated cluster, and retries until the outcome is known.
struct TicketClient: Sendable {
    /// How long a request may take once there are no faults.
    private static let bound = Duration.seconds(60)

    let cluster: SimulatedCluster<PaymentNode>
    let journal: TicketJournal

    /// Retries with the same idempotency key.
    ///
    /// - Returns: Nil if no result arrives in time, which fails the run.
    func sendUntilKnown(
        _ key: String,
        _ request: @escaping @Sendable (PaymentNode) async throws -> RequestResult
    ) async throws -> RequestResult? {
        let began = cluster.elapsed
        var calm: Duration?
        while true {
            let outcome = try? await cluster.call(cluster.anyNode, timeout: timeout()) { node in
                await RequestSender.observe {
                    do { return try await request(node) } catch let error as DomainError where error.kind == .gone {
                        // Expiry is final.
                        return .refused(error)
                    }
                }
            }
            switch outcome {
            case .concluded(let conclusion):
                journal.note(key, conclusion)
                cluster.ended(.answered, since: began)
                if let wrong = journal.wrong { cluster.fail(wrong) }
                return conclusion
            case .unexpected(let text):
                cluster.fail("request \(key) failed unexpectedly: \(text)")
                return nil
            case .unknown, .noEffect, nil: break
            }
            guard try await waitToRetry(&calm, "request \(key)", outcome.map { "\($0)" }) else { return nil }
        }
    }

    /// Retries `body` on random nodes until it succeeds.
    func call<Value: Sendable>(
        _ what: String,
        _ body: @escaping @Sendable (PaymentNode) async throws -> Value
    ) async throws -> Value? {
        var calm: Duration?
        while true {
            let callOutcome = try? await cluster.call(cluster.anyNode, timeout: timeout()) { node in
                await CallOutcome { try await body(node) }
            }
            if let found = callOutcome?.found { return found }
            if let text = callOutcome?.unexpected {
                cluster.fail("\(what) failed unexpectedly: \(text)")
                return nil
            }
            guard try await waitToRetry(&calm, what, callOutcome?.reason) else { return nil }
        }
    }

    private func timeout() -> Duration {
        guard cluster.isFaultPhase else { return .seconds(8) }
        return .milliseconds(Int64(cluster.draw(3) == 0 ? 20 + cluster.draw(200) : 1_500))
    }

    /// - Parameter calm: When this request first saw that the fault phase had ended.
    private func waitToRetry(_ calm: inout Duration?, _ what: String, _ last: String?) async throws -> Bool {
        if !cluster.isFaultPhase {
            let since = calm ?? cluster.elapsed
            calm = since
            guard cluster.elapsed - since <= Self.bound else {
                cluster.fail("\(what) does not finish: \(last ?? "no response")")
                return false
            }
        }
        try await cluster.sleep(.milliseconds(Int64(5 + cluster.draw(60))))
        return true
    }
}
