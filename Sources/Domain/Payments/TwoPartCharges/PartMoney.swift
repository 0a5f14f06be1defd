package import DomainCore
package import KVStore

/// The fees, refunds and chargebacks of one *part* of a payment: a cause's share of a donation, or the tickets of a
/// reservation. Amounts are in minor units.
package struct PartMoney: Hashable, Sendable {
    /// The gateway's id of the charge; nil if a wallet paid. It identifies an anonymous donor at the gateway.
    package var gatewayID: String?
    /// The whole charge, which may include money for other organizations.
    package var chargeTotal: Money?
    /// The fees deducted from the event, including those of disputes.
    package var fee: Int64 = 0
    /// The part's share of the gateway's fee, whether the event or the platform bears it. Nil while the fee is unknown.
    package var gatewayFee: Int64? = 0
    /// The refunds and chargebacks, oldest first. A chargeback that was reversed is left out.
    package var returns: [DatedReturn] = []
    /// Further chargebacks, which the platform bore in place of the event below feature level 3.
    package var absorbed: Int64 = 0

    package init() {}

    package var refunded: Int64 { returns.reduce(0) { $0 + ($1.refund == nil ? 0 : $1.amount) } }
    package var chargedBack: Int64 { returns.reduce(0) { $0 + ($1.refund == nil ? $1.amount : 0) } }
}

/// Money that an event has refunded, or has lost by a chargeback.
package struct DatedReturn: Hashable, Sendable {
    /// The refund, or nil for a chargeback.
    package let refund: RefundID?
    package let amount: Int64
    package let at: Instant
    /// Whether this is a refund that has not reached the payer yet.
    package var isOwed = false
}

/// A settled donation or reservation, as its own record describes it.
package struct PaidPurpose: Sendable {
    fileprivate let purpose: Payment.Purpose
    fileprivate let payer: UserID
    fileprivate let payment: PaymentID?
    fileprivate let credits: [PaymentCredit]
    fileprivate let refunded: Int64

    package init(
        _ purpose: Payment.Purpose,
        payer: UserID,
        payment: PaymentID?,
        _ credits: [PaymentCredit],
        refunded: Int64
    ) {
        self.purpose = purpose
        self.payer = payer
        self.payment = payment
        self.credits = credits
        self.refunded = refunded
    }
}

extension Snapshot {
    /// Returns the ``PartMoney`` of each credit, by the id of its transfer. The payments are read in one batch, and
    /// only refunded or disputed purposes need further reads.
    package func money(ofPurposes all: [PaidPurpose]) async throws(TransactionError) -> [TransferID: PartMoney] {
        var charges = try await payments(all.compactMap { paid in paid.payment.map { ($0, paid.payer) } })[...]
        var found: [TransferID: PartMoney] = [:]
        for paid in all {
            let payment = paid.payment == nil ? nil : charges.popFirst()?.record
            let refunds = try await refunds(
                of: paid.purpose,
                paidBy: paid.payment,
                payer: paid.payer,
                sum: paid.refunded
            )
            var owed: Set<RefundID> = []
            for refund in refunds where try await isOwed(refund) { owed.insert(refund.id) }
            var disputes: [Dispute] = []
            if let payment, payment.disputed != 0 { disputes = try await self.disputes(of: payment) }
            let parts = payment?.money(of: paid.credits) ?? paid.credits.map { _ in PartMoney() }
            for (credit, var part) in zip(paid.credits, parts) {
                part.returns = refunds.reversed().compactMap { $0.returned(of: credit, isOwed: owed.contains($0.id)) }
                if let payment { part.returns += disputes.compactMap { $0.returned(of: credit, payment) } }
                for share in disputes.flatMap(\.shares) where share.isLoss && share.isOf(credit.event, credit.fund) {
                    part.absorbed += share.amount
                }
                part.returns.sort { $0.at < $1.at }
                found[credit.transfer] = part
            }
        }
        return found
    }
}

extension Payment {
    /// Returns the fees of each credit.
    ///
    /// - Parameter credits: All credits of one of the payment's purposes.
    fileprivate func money(of credits: [PaymentCredit]) -> [PartMoney] {
        guard !credits.isEmpty else { return [] }
        let weights = giftPart.map { [money.amount - $0.amount, $0.amount] } ?? credits.map(\.amount)
        var due = fee.map { LargestRemainder.divide(max(0, $0), by: weights) }
        let shares = fees?.shares ?? []
        if let fees, shares.count == weights.count { due = fees.isAwaited ? nil : fees.due(of: money) }
        return credits.enumerated().map { index, credit in
            var part = PartMoney()
            part.gatewayID = intent
            part.chargeTotal = money
            part.fee = shares.first { $0.event == credit.event && $0.fund == credit.fund }?.deducted ?? 0
            part.gatewayFee = due?[giftPart != nil && credit.fund == .gifts ? 1 : index]
            return part
        }
    }
}

extension Refund {
    fileprivate func returned(of credit: PaymentCredit, isOwed: Bool) -> DatedReturn? {
        guard let share = shares.first(where: { $0.event == credit.event }) else { return nil }
        return DatedReturn(refund: id, amount: share.amount, at: begun, isOwed: isOwed)
    }
}

extension Dispute {
    fileprivate func returned(of credit: PaymentCredit, _ payment: Payment) -> DatedReturn? {
        let amount = shares.filter { $0.isOf(credit.event, credit.fund) && !$0.isLoss }.reduce(0) { $0 + $1.amount }
        guard amount > 0 else { return nil }
        return DatedReturn(refund: nil, amount: amount, at: opened ?? payment.firstTakenBack ?? payment.begun)
    }
}
