import DomainCore

/// Allocates a chargeback to accounts, in this order:
///
///     taken from     withheld refunds, the recipients (largest remainder), the payer, the platform
///     returned to    the platform, the payer, the recipients (largest remainder)
///
/// *Withheld* refunds have left the events, but have not reached the payer. The payer bears the amount that was
/// refunded to them before, and the whole of a top-up. The platform's own share is the amount that exceeds the payment,
/// which an exchange rate can cause. ``PaymentBooking`` also writes off the part of a guest's share that is not owed to
/// that guest.
extension Dispute {
    /// The amount currently charged back.
    var amount: Int64 { shares.reduce(0) { $0 + $1.amount } }

    /// Returns the shares for a new total, one per account.
    ///
    /// - Parameters:
    ///   - disputed: The sum of all the payment's chargebacks, with the new total.
    ///   - recipients: Each event's share of the payment if this dispute is disregarded.
    ///   - itemPrices: The prices of the items that were paid together with a gift.
    ///   - seller: A seller's share of the payment if this dispute is disregarded, or 0.
    ///   - hasOthers: Whether the payment has further disputes.
    func shares(
        totalling total: Int64,
        of payment: Payment,
        _ disputed: Int64,
        _ recipients: [RefundOrder.Share],
        itemPrices: [Int64],
        seller: Int64,
        hasOthers: Bool
    ) -> [Share] {
        var shares = ShareList(self.shares)
        // A refund that was booked after the chargeback may have taken the same money from a recipient again.
        var displaced: Int64 = 0
        for share in shares.all where share.isRecipient && !share.isLoss {
            let held = share.isSeller ? seller : recipients.first { share.isOf($0.event, $0.purse) }?.amount ?? 0
            let overlap = max(0, share.amount - max(0, held))
            shares.add(-overlap, to: share)
            displaced += overlap
        }
        take(displaced, of: payment, recipients, itemPrices: itemPrices, seller: seller, &shares)
        // This chargeback may have seemed to exceed the payment only because another's return was not booked yet.
        if hasOthers, total == amount, let loss = shares.all.first(where: { $0.event == nil && $0.isLoss }) {
            let surplus = max(0, loss.amount - max(0, disputed - payment.money.amount))
            shares.add(-surplus, to: .platform)
            take(surplus, of: payment, recipients, itemPrices: itemPrices, seller: seller, &shares)
        }
        if total > amount {
            let excess = min(total - amount, max(0, disputed - payment.money.amount))
            shares.add(excess, to: .platform)
            take(total - amount - excess, of: payment, recipients, itemPrices: itemPrices, seller: seller, &shares)
        } else {
            give(amount - total, &shares)
        }
        return shares.all
    }

    /// Adds an amount to the shares. The part that withheld money covers goes to the payer's share, as does any part
    /// that the recipients do not hold.
    private func take(
        _ taken: Int64,
        of payment: Payment,
        _ recipients: [RefundOrder.Share],
        itemPrices: [Int64],
        seller: Int64,
        _ shares: inout ShareList
    ) {
        let held = recipients.map { recipient in
            let borne = shares.all.filter { $0.isOf(recipient.event, recipient.purse) }.reduce(0) { $0 + $1.amount }
            return RefundOrder.Share(recipient.event, recipient.purse, amount: recipient.amount - borne)
        }
        var left = taken
        for part in held.apportioning(upTo: left - min(left, payment.withheld), itemPrices: itemPrices) {
            shares.add(part.amount, to: Share(event: part.event, part.purse, 0, isLoss: false))
            left -= part.amount
        }
        let borne = shares.all.first(where: \.isSeller)?.amount ?? 0
        let sellerPart = max(0, min(left - payment.withheld, seller - borne))
        shares.add(sellerPart, to: .seller)
        shares.add(left - sellerPart, to: .payer)
    }

    /// Subtracts a returned amount from the shares: first from the platform's, then from the payer's, then from the
    /// recipients'.
    private func give(_ returned: Int64, _ shares: inout ShareList) {
        var left = returned
        let ranks: [(Share) -> Bool] = [
            { $0.event == nil && $0.isLoss }, { !$0.isRecipient && !$0.isLoss }, { $0.isRecipient },
        ]
        for isInRank in ranks {
            let rank = shares.all.filter(isInRank)
            let amount = min(left, rank.reduce(0) { $0 + $1.amount })
            guard amount > 0 else { continue }
            for (share, part) in zip(rank, LargestRemainder.divide(amount, by: rank.map(\.amount))) {
                shares.add(-part, to: share)
            }
            left -= amount
        }
    }

    /// Shares with at most one entry per account, and none of zero. Amounts can be negative.
    struct ShareList {
        private(set) var all: [Share] = []

        init(_ shares: [Share]) { for share in shares { add(share.amount, to: share) } }

        /// - Parameter account: A share that names the account. Its amount is ignored.
        mutating func add(_ amount: Int64, to account: Share) {
            let index = all.firstIndex {
                $0.event == account.event && $0.isLoss == account.isLoss && $0.isSeller == account.isSeller
                    && ($0.event == nil || $0.purse == account.purse)
            }
            let share = Share(
                event: account.event,
                account.purse,
                amount + (index.map { all[$0].amount } ?? 0),
                isLoss: account.isLoss,
                isSeller: account.isSeller
            )
            if let index { all[index] = share } else { all.append(share) }
            all.removeAll { $0.amount == 0 }
        }
    }
}

extension Dispute.Share {
    static let payer = Dispute.Share(event: nil, .gifts, 0, isLoss: false)
    static let seller = Dispute.Share(event: nil, .sales, 0, isLoss: false, isSeller: true)
    static let platform = Dispute.Share(event: nil, .gifts, 0, isLoss: true)
}
