package import Domain
internal import NIOConcurrencyHelpers

/// What was said about each request, by its key: once something is said for good, nothing else may be said.
package final class Journal: Sendable {
    private struct Page {
        var planned: Plan.Planned
        var lastResult: ObservedOutcome?
        /// True if something on the way may have made two copies of one that was sent.
        var mayBeDuplicated = false
    }

    private struct State {
        var pages: [String: Page] = [:]
        var failure: String?
    }

    private let state = NIOLockedValueBox(State())

    package init() {}

    /// The first thing that was wrong.
    package var failure: String? { state.withLockedValue { $0.failure } }

    package func fail(_ text: String) { state.withLockedValue { $0.failure = $0.failure ?? text } }

    /// Notes what was heard of a request that was sent once.
    ///
    /// - Parameter mayBeDoubled: True if there may have been two copies: that one had no effect says nothing of the other.
    package func note(_ key: String, _ planned: Plan.Planned, _ outcome: ObservedOutcome, mayBeDuplicated: Bool = false)
    {
        if case .unexpected(let text) = outcome { fail("request \(key) comes to what cannot be: \(text)") }
        state.withLockedValue { state in
            var page = state.pages[key] ?? Page(planned: planned)
            page.mayBeDuplicated = page.mayBeDuplicated || mayBeDuplicated
            switch (page.lastResult, outcome) {
            case (nil, .concluded), (nil, .unknown): page.lastResult = outcome
            // A copy that had no effect says nothing of the others.
            case (_, .noEffect), (_, .unexpected): break
            case (.unknown, .concluded): page.lastResult = outcome
            case (.some, .unknown): break
            case (.some(let before), .concluded):
                if before != outcome {
                    state.failure = state.failure ?? "request \(key) is answered \(before), and then \(outcome)"
                }
            }
            state.pages[key] = page
        }
    }

    package func planned(_ key: String) -> Plan.Planned? { state.withLockedValue { $0.pages[key]?.planned } }

    /// Keys of requests of which nobody knows what became of them.
    package func openKeys(of user: UserID) -> [String] {
        state.withLockedValue { state in
            let open = state.pages.filter { key, page in
                (page.lastResult == .unknown || (page.lastResult == nil && page.mayBeDuplicated))
                    && key.hasPrefix("\(user)-")
            }
            return open.map(\.key).sorted()
        }
    }

    /// Keys of requests of which it is known.
    package var closedKeys: [String] {
        state.withLockedValue { state in
            state.pages.filter { if case .concluded = $0.value.lastResult { true } else { false } }.map(\.key).sorted()
        }
    }

    /// What was answered for good.
    package var answers: [(planned: Plan.Planned, answer: RecordedResponse)] {
        state.withLockedValue { state in
            state.pages.sorted { $0.key < $1.key }.compactMap { _, page in
                guard case .concluded(.answered(let answer)) = page.lastResult else { return nil }
                return (page.planned, answer)
            }
        }
    }

    /// Top-ups that were refused for no reason: as declined, although the gateway only declines what is meant to be; or as
    /// too many, although all of the user's together, with every key that was ever sent, are within the limits.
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

    /// Top-ups that were answered.
    package func topUps() -> [(id: TransferID, user: UserID)] {
        answers.compactMap { planned, answer in
            guard case .take = planned.action, let id = TransferID(String(decoding: answer.content, as: UTF8.self)),
                let user = UserID(String(planned.key.prefix { $0 != "-" }))
            else { return nil }
            return (id, user)
        }
    }
}
