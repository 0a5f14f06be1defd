package import DomainCore
package import KVStore

/// The money that a payer has got back from a payment, by destination. Amounts are in minor units.
package struct PaymentReturns: Hashable, Sendable {
    /// Refunds that the gateway has not decided.
    package private(set) var onWayToCard: Int64 = 0
    package private(set) var toCard: Int64 = 0
    /// Refunds to the wallet, including those that the card could not take.
    package private(set) var toWallet: Int64 = 0
    /// The amount that the payer's bank has taken back and not returned.
    package private(set) var chargedBack: Int64 = 0
    /// The amount that the payer received twice, and that was therefore taken from their wallet.
    package private(set) var reclaimed: Int64 = 0
    /// The sum of the refunds that have not reached the payer. It overlaps with the amounts above. See
    /// ``KVStore/Snapshot/isOwed(_:)``.
    package private(set) var owed: Int64 = 0

    package init() {}

    /// Reads the returns of a donation or reservation.
    ///
    /// - Parameters:
    ///   - payment: Nil if a wallet paid.
    ///   - refunded: The sum of the refunds according to the purpose's record. The search of the payer's refunds ends
    ///     once they are all found.
    package init(
        of purpose: Payment.Purpose,
        paidBy payment: PaymentID?,
        payer: UserID,
        refunded: Int64,
        in snapshot: Snapshot
    ) async throws(TransactionError) {
        if let payment, let paid = try await snapshot.record(Payment.self, at: PaymentKeys.payment(payment, of: payer))
        {
            chargedBack = try await snapshot.chargeback(of: paid.record, for: purpose.kind)
            if purpose == paid.record.purpose { reclaimed = paid.record.reclaimed }
        }
        for refund in try await snapshot.refunds(of: purpose, paidBy: payment, payer: payer, sum: refunded) {
            try await add(refund.money.amount, of: refund, snapshot)
        }
    }

    /// Reads the returns of only some events' shares of a donation.
    package init(
        ofSharesFor events: Set<EventID>,
        in purpose: Payment.Purpose,
        paidBy payment: PaymentID?,
        payer: UserID,
        in snapshot: Snapshot
    ) async throws(TransactionError) {
        if let payment, let paid = try await snapshot.payment(payment, of: payer)?.record {
            let chargebacks = try await snapshot.giftChargebacks(of: paid)
            chargedBack = events.reduce(0) { $0 + chargebacks[$1, default: 0] }
        }
        for refund in try await snapshot.refunds(of: purpose, paidBy: payment, payer: payer, sum: .max) {
            let own = refund.shares.filter { $0.event.map(events.contains) == true }
            try await add(own.reduce(0) { $0 + $1.amount }, of: refund, snapshot)
        }
    }

    /// Adds the returns of another payment for the same purpose.
    package mutating func add(_ other: PaymentReturns) {
        onWayToCard += other.onWayToCard
        toCard += other.toCard
        toWallet += other.toWallet
        chargedBack += other.chargedBack
        reclaimed += other.reclaimed
        owed += other.owed
    }

    private mutating func add(_ amount: Int64, of refund: Refund, _ snapshot: Snapshot) async throws(TransactionError) {
        if !refund.isResend, try await snapshot.isOwed(refund) { owed += amount }
        // A withheld refund has not reached the payer. If its money is sent later, that is a separate refund.
        if refund.isWithheld { return }
        switch (refund.target, refund.status) {
        case (.card, .processing): onWayToCard += amount
        case (.card, .succeeded): toCard += amount
        case (.wallet, _): toWallet += amount
        // Only orders are paid in cash.
        case (.cash, _): break
        }
    }
}

/// How much of one gift or sale an event no longer has, in minor units.
package struct ReturnedShare: Hashable, Sendable {
    /// Includes refunds in progress, as the event's balance does.
    package let refunded: Int64
    package let chargedBack: Int64
    /// The part of ``refunded`` that has not reached the payer. Only pages look this up.
    package var owed: Int64 = 0

    package static let nothing = ReturnedShare(refunded: 0, chargedBack: 0)

    package init(refunded: Int64, chargedBack: Int64) {
        self.refunded = refunded
        self.chargedBack = chargedBack
    }

    package var total: Int64 { refunded + chargedBack }
}
