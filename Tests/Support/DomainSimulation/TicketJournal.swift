import Domain
import NIOConcurrencyHelpers

/// The results that buyers and doors received. A final result must never change.
final class TicketJournal: Sendable {
    private struct State {
        var results: [String: RequestResult] = [:]
        var scans: [String: String] = [:]
        /// The nonce of the admitting scan, by ticket code.
        var entrances: [String: String] = [:]
        /// When each refund was acknowledged, by ticket code.
        var givenBack: [String: Duration] = [:]
        /// Codes of tickets that were sold.
        var codes: [String] = []
        /// Reservations that buyers have paid for.
        var purchases: [ReservationID] = []
        var wrong: String?
    }

    private let state = NIOLockedValueBox(State())

    /// The first violation.
    var wrong: String? { state.withLockedValue { $0.wrong } }
    var codes: [String] { state.withLockedValue { $0.codes } }
    var purchases: [ReservationID] { state.withLockedValue { $0.purchases } }

    func note(_ key: String, _ conclusion: RequestResult) {
        state.withLockedValue { state in
            if let before = state.results.updateValue(conclusion, forKey: key), before != conclusion {
                state.wrong = state.wrong ?? "request \(key) returned \(before), and then \(conclusion)"
            }
        }
    }

    func sold(_ codes: [String]) { state.withLockedValue { $0.codes += codes } }

    func paid(_ reservation: ReservationID) { state.withLockedValue { $0.purchases.append(reservation) } }

    func gaveBack(_ codes: [String], at moment: Duration) {
        state.withLockedValue { state in
            for code in codes { state.givenBack[code] = moment }
        }
    }

    /// Records a scan's result.
    ///
    /// - Parameter began: When the door first sent the scan.
    func scanned(_ code: String, nonce: String, _ result: String, began: Duration) {
        state.withLockedValue { state in
            func fail(_ text: String) { state.wrong = state.wrong ?? text }
            if let before = state.scans.updateValue(result, forKey: nonce), before != result {
                fail("scan \(nonce) returned \(before), and then \(result)")
            }
            guard result == "valid" else { return }
            if let before = state.entrances.updateValue(nonce, forKey: code), before != nonce {
                fail("scans \(before) and \(nonce) of one ticket are both valid")
            }
            if let since = state.givenBack[code], since < began { fail("scan \(nonce) of a refunded ticket is valid") }
        }
    }
}
