import APIRequestHandling
import APISiteServices

extension Platform {
    /// Handles the gateway's callbacks that trigger reconciliation early, and those that count declines.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    func reconcile(after event: JSONInput) async throws {
        guard case .string(let type) = event["type"], let object = event["data"]?["object"] else { return }
        switch type {
        case "charge.refunded":
            guard case .string(let intent) = object["payment_intent"] else { return }
            try await reconciliation.heard(ofRefundedIntent: intent)
        case "payout.paid", "payout.failed", "payout.canceled", "payout.reconciliation_completed":
            try await reconciliation.runSoon()
        case "payment_intent.payment_failed", "setup_intent.setup_failed":
            guard case .string(let id) = event["id"], case .integer(let seconds) = event["created"],
                (0..<1 << 40).contains(seconds), case .string(let ledger) = object["metadata"]?["gala_ledger"]
            else { return }
            let time = Instant(milliseconds: UInt64(seconds) * 1_000)
            if case .string(let text) = object["metadata"]?["gala_payment"], let payment = PaymentID(text) {
                try await payments.heard(ofDeclineIn: payment, ledger: ledger, event: id, at: time)
            } else if case .string(let reference) = object["metadata"]?["gala_reference"] {
                try await heard(ofDeclineFor: reference, ledger: ledger, event: id, at: time)
            }
        default: break
        }
    }
}
