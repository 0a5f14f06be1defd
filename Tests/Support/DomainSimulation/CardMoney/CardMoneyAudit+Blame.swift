import Domain
import DomainHarness
import KVStore
import PaymentSandbox

extension CardMoneyAudit {
    /// A card is blamed only for what it has done: declining a payment, or rejecting a refund.
    func checkBlame(_ books: Books, _ node: PaymentNode) async throws {
        for payment in books.payments where payment.cause?.isAboutCard == true {
            try require(
                payment.source == SandboxCard.declined.rawValue,
                "payment \(payment.id) blames the card \(payment.source): \(payment.reason ?? "")"
            )
        }
        for transfer in books.transfers.map(\.record) where transfer.kind == .refund && transfer.label == nil {
            guard case .platform(.gatewayClearing, _) = transfer.debit, case .wallet = transfer.credit,
                let refund = try await node.refunds.find(RefundID(transfer.reference), in: node.database.snapshot()),
                refund.purpose.kind != .topUp,
                let intent = books.payments.first(where: { $0.id == refund.payment })?.intent
            else { continue }
            let name = refund.isExternal ? nil : refund.id.description
            let attempts = sandbox.with { $0.refunds(of: intent, at: 0) }.filter { $0.metadata["refund"] == name }
            try require(
                attempts.contains { $0.failure == "expired_or_canceled_card" },
                "refund \(refund.id) went to the wallet, although the card has not rejected it"
            )
        }
    }
}
