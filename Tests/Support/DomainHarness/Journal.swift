package import Domain
import NIOConcurrencyHelpers

/// The observed outcome of each request, by idempotency key. A final result must never change.
package final class Journal: Sendable {
    private struct Page {
        var planned: Plan.Planned
        var lastResult: ObservedOutcome?
        /// Whether the network may have duplicated the request.
        var mayBeDuplicated = false
    }

    private struct State {
        var pages: [String: Page] = [:]
        var failure: String?
    }

    private let state = NIOLockedValueBox(State())

    package init() {}

    /// The first violation.
    package var failure: String? { state.withLockedValue { $0.failure } }

    package func fail(_ text: String) { state.withLockedValue { $0.failure = $0.failure ?? text } }

    /// Records the outcome of one attempt.
    ///
    /// - Parameter mayBeDuplicated: If true, a rejection does not prove that the other copy had no effect.
    package func note(_ key: String, _ planned: Plan.Planned, _ outcome: ObservedOutcome, mayBeDuplicated: Bool = false)
    {
        if case .unexpected(let text) = outcome { fail("request \(key) failed unexpectedly: \(text)") }
        state.withLockedValue { state in
            var page = state.pages[key] ?? Page(planned: planned)
            page.mayBeDuplicated = page.mayBeDuplicated || mayBeDuplicated
            switch (page.lastResult, outcome) {
            case (nil, .concluded), (nil, .unknown): page.lastResult = outcome
            // A rejected copy implies nothing about the others.
            case (_, .noEffect), (_, .unexpected): break
            case (.unknown, .concluded): page.lastResult = outcome
            case (.some, .unknown): break
            case (.some(let before), .concluded):
                if before != outcome {
                    state.failure = state.failure ?? "request \(key) returned \(before), and then \(outcome)"
                }
            }
            state.pages[key] = page
        }
    }

    package func planned(_ key: String) -> Plan.Planned? { state.withLockedValue { $0.pages[key]?.planned } }

    /// The keys of requests with an unknown outcome.
    package func openKeys(of user: UserID) -> [String] {
        state.withLockedValue { state in
            let open = state.pages.filter { key, page in
                (page.lastResult == .unknown || (page.lastResult == nil && page.mayBeDuplicated))
                    && key.hasPrefix("\(user)-")
            }
            return open.map(\.key).sorted()
        }
    }

    /// The keys of requests with a final result.
    package var closedKeys: [String] {
        state.withLockedValue { state in
            state.pages.filter { if case .concluded = $0.value.lastResult { true } else { false } }.map(\.key).sorted()
        }
    }

    /// The successful requests and their responses.
    package var answers: [(planned: Plan.Planned, answer: RecordedResponse)] {
        state.withLockedValue { state in
            state.pages.sorted { $0.key < $1.key }.compactMap { _, page in
                guard case .concluded(.answered(let answer)) = page.lastResult else { return nil }
                return (page.planned, answer)
            }
        }
    }

    /// Top-ups that were refused without cause: declined with a valid card, or rejected as too many although all that
    /// the user ever sent is within the limits.
    var wronglyRefused: [String] {
        state.withLockedValue { state in
            var weights: [Substring: Int64] = [:]
            for (key, page) in state.pages {
                guard case .take(let money, _) = page.planned.action else { continue }
                weights[Self.user(of: key), default: 0] += MoneyNode.limits.weight(of: money)
            }
            return state.pages.filter { key, page in
                guard case .take(_, let source) = page.planned.action,
                    case .concluded(.refused(let error)) = page.lastResult
                else { return false }
                return switch error.code {
                case "payment-declined": source != "tok_declined"
                case "too-many-unsettled": weights[Self.user(of: key), default: 0] <= MoneyNode.limits.unsettledAmount
                default: true
                }
            }.keys.sorted()
        }
    }

    private static func user(of key: String) -> Substring { key.prefix { $0 != "-" } }

    /// The acknowledged top-ups.
    package func topUps() -> [(id: TransferID, user: UserID)] {
        answers.compactMap { planned, answer in
            guard case .take = planned.action, let id = TransferID(String(decoding: answer.content, as: UTF8.self)),
                let user = UserID(String(planned.key.prefix { $0 != "-" }))
            else { return nil }
            return (id, user)
        }
    }
}
