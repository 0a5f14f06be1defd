internal import Domain
internal import NIOConcurrencyHelpers

/// What buyers and doors were told: once something is said for good, nothing else may be said.
final class TicketJournal: Sendable {
    private struct State {
        var results: [String: RequestResult] = [:]
        var scans: [String: String] = [:]
        /// The scan with which somebody came in, by the ticket's code.
        var entrances: [String: String] = [:]
        /// Codes of tickets that were given back, and since when their buyers know.
        var givenBack: [String: Duration] = [:]
        /// Codes of tickets that were sold.
        var codes: [String] = []
        var wrong: String?
    }

    private let state = NIOLockedValueBox(State())

    /// The first thing that was wrong.
    var wrong: String? { state.withLockedValue { $0.wrong } }
    var codes: [String] { state.withLockedValue { $0.codes } }

    /// Notes what a request came to.
    func note(_ key: String, _ conclusion: RequestResult) {
        state.withLockedValue { state in
            if let before = state.results.updateValue(conclusion, forKey: key), before != conclusion {
                state.wrong = state.wrong ?? "request \(key) is answered \(before), and then \(conclusion)"
            }
        }
    }

    func sold(_ codes: [String]) { state.withLockedValue { $0.codes += codes } }

    func gaveBack(_ codes: [String], at moment: Duration) {
        state.withLockedValue { state in
            for code in codes { state.givenBack[code] = moment }
        }
    }

    /// Notes what a door was told.
    ///
    /// - Parameter began: When the door sent the scan for the first time.
    func scanned(_ code: String, nonce: String, _ result: String, began: Duration) {
        state.withLockedValue { state in
            func fail(_ text: String) { state.wrong = state.wrong ?? text }
            if let before = state.scans.updateValue(result, forKey: nonce), before != result {
                fail("scan \(nonce) is answered \(before), and then \(result)")
            }
            guard result == "valid" else { return }
            if let before = state.entrances.updateValue(nonce, forKey: code), before != nonce {
                fail("scans \(before) and \(nonce) of one ticket are both valid")
            }
            if let since = state.givenBack[code], since < began { fail("scan \(nonce) of a refunded ticket is valid") }
        }
    }
}
