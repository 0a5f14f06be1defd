package import APIPageFramework
package import APISiteServices
package import KVStore

/// A refund and the state of its money, for organizers. The partial `refund-rows` shows a list of them.
package struct RefundRow: Sendable {
    let what: String
    let when: String
    let amount: String
    let state: String
    let tone: String

    package static func rows(
        _ refunds: [Refunds.Seen],
        _ clock: EventTimeFormatter,
        in snapshot: Snapshot
    ) async throws -> [RefundRow] {
        var rows: [RefundRow] = []
        for seen in refunds { rows.append(RefundRow(seen, isOwed: try await snapshot.isOwed(seen.refund), clock)) }
        return rows
    }

    private init(_ seen: Refunds.Seen, isOwed: Bool, _ clock: EventTimeFormatter) {
        let refund = seen.refund
        what = refund.reason ?? (refund.isExternal ? "Refund made at the payment provider" : "Refund")
        when = clock.text(refund.begun)
        amount = MoneyText.exact(seen.money)
        (state, tone) =
            switch refund.target {
            case .card where refund.status == .processing: ("Still owed: waiting for the payment provider", "wait")
            case _ where isOwed: ("Still owed: the card did not take it", "bad")
            case .card where refund.isWithheld: ("Offset against a chargeback or another refund", "")
            case .card: ("Refunded to the payment method", "good")
            case .wallet where refund.payer.isGuest: ("Paid back in another way", "good")
            case .wallet: ("Refunded to the wallet", "good")
            case .cash: ("Refunded in cash", "good")
            }
    }
}
