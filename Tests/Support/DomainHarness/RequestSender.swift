package import Domain
import KVStore

/// The outcome of a request, as its client observes it.
package enum ObservedOutcome: Hashable, Sendable {
    case concluded(RequestResult)
    /// It had no effect, and never will.
    case noEffect(String)
    case unknown
    /// An error that no planned request may cause.
    case unexpected(String)
}

package enum RequestSender {
    package static func send(
        _ action: Plan.Action,
        key: String,
        user: UserID,
        _ node: MoneyNode
    ) async -> ObservedOutcome {
        await observe {
            switch action {
            case .take(let money, let source):
                let key = RequestKey(caller: user, route: "POST /v1/wallet/top-ups", key: key, fingerprint: [1])
                return try await node.topUps.take(money, from: source, once: key) { topUp in
                    RecordedResponse(
                        status: topUp.status == .succeeded ? 201 : 202,
                        content: Array(topUp.id.description.utf8)
                    )
                }.conclusion
            case .give(let gift):
                let key = RequestKey(caller: user, route: "POST /v1/donations", key: key, fingerprint: [2])
                // Half of the donations take the fast path.
                let isDirect = key.key.utf8.reduce(0) { $0 ^ $1 } & 1 == 0
                let concluded =
                    try await isDirect
                    ? node.giveDirectly(gift, once: key, answer: answer)
                    : node.donations.give(gift, once: key, answer: answer)
                return concluded.conclusion
            case .close(let event):
                let organizer = MoneyCampaign.organizer
                let key = RequestKey(caller: organizer, route: "POST /close", key: key, fingerprint: [3])
                return try await node.events.bring(event, to: .closed, by: organizer, once: key) { _ in
                    RecordedResponse(status: 200, content: [])
                }.conclusion
            case .checkWallet: return nil
            }
        }
    }

    /// Runs a request and classifies its outcome.
    ///
    /// - Parameter request: Returns nil if it sent nothing.
    package static func observe(_ request: () async throws -> RequestResult?) async -> ObservedOutcome {
        do {
            guard let conclusion = try await request() else { return .noEffect("looked") }
            return .concluded(conclusion)
        } catch TransactionError.unknown {
            return .unknown
        } catch let error as DomainError where error.code == "request-in-flight" {
            return .unknown
        } catch {
            if let text = unexpected(error) { return .unexpected(text) }
            return .noEffect("\(error)")
        }
    }

    private static func answer(_ donation: Donation) -> RecordedResponse {
        let ids = [donation.id.rawValue] + donation.legs.map(\.transfer.rawValue)
        return RecordedResponse(status: 201, content: Array(ids.map(String.init).joined(separator: " ").utf8))
    }

    /// Describes an error that no planned request may cause; nil for expected errors.
    package static func unexpected(_ error: any Error) -> String? {
        switch error {
        case let error as DomainError where error.kind == .invalid || error.kind == .absent: "\(error)"
        case TransactionError.unreadable, TransactionError.invalid: "\(error)"
        default: nil
        }
    }
}
