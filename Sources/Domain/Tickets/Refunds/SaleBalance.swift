package import DomainCore
package import DomainPayments
package import KVStore

/// Compares the money that has gone back to a reservation's buyer with the price of the tickets that have ended.
/// Amounts are in minor units.
///
/// Ending a ticket and returning money are separate choices, so either can be ahead of the other:
///
/// - An organizer may end a ticket and keep some or all of its price. That settles the ticket: money that goes back
///   later is not counted towards it.
/// - A refund of money only, a refund in the gateway's dashboard and a chargeback name no ticket. That money is an
///   ``advance`` on the tickets that end next, so that their price is not returned twice.
///
/// A refund in the gateway's dashboard and a chargeback end the tickets only if they leave no money at all. Otherwise
/// the organizers decide. While the dispute is open, such a chargeback only suspends the tickets.
///
/// The refund of an order with several ``Reservation/cardParts`` is divided among them, and none is refunded while one
/// is disputed.
///
/// The advance is computed from the reservation's refunds in their order, and from the payment's disputes. Disputes
/// have no position in that order, so a refund of less than its tickets' price stores the chargeback that it has seen.
///
/// A return of a part ends no tickets, because Gala would have to guess whose. A dispute of a part suspends none,
/// because a bank can take months, and guests who have paid would be turned away. A ticket that ends without a refund
/// has no status of its own, which every client of the API would have to learn.
package struct SaleBalance: Sendable {
    /// An amount that goes back, or can go back, to one payment.
    struct Part: Hashable, Sendable {
        /// The card payment, or nil if no card has paid.
        let payment: PaymentID?
        let chargeback: SaleChargeback
        var amount: Int64
    }

    /// What is left of each payment, in the order in which they are refunded: the latest first, but those with a
    /// chargeback last, because their cards take no refund.
    private let parts: [Part]
    /// The chargebacks of all the sale's payments.
    package let chargeback: SaleChargeback
    /// The amount that can still be refunded.
    package let left: Int64
    /// The money that has not gone back to the buyer, including the offline money of an order that is paid in parts.
    private let remaining: Int64
    /// The ``advance``, or a negative amount if more was paid than the valid tickets cost.
    private let shortfall: Int64
    private let due: Int64
    /// The part of the ended tickets' price that the organizers have kept.
    private let kept: Int64

    /// Creates the balance of a sale without ``Reservation/cardParts``.
    init(_ reservation: Reservation, _ chargeback: SaleChargeback) {
        let returned = min(reservation.total.amount, reservation.refunded.amount + chargeback.amount)
        self.chargeback = chargeback
        left = reservation.total.amount - returned
        parts = [Part(payment: reservation.payment, chargeback: chargeback, amount: left)]
        remaining = left
        kept = reservation.keptPrices(chargedBack: chargeback.amount).values.reduce(0, +)
        shortfall = returned - (reservation.onlinePrice(of: reservation.refunds.flatMap(\.tickets)) - kept)
        due = 0
    }

    /// - Parameter chargebacks: Those of each of the order's ``Reservation/cardParts``, of which it has at least one.
    fileprivate init(inParts order: Reservation, _ terms: StaffOrder, _ chargebacks: [SaleChargeback]) {
        let latestFirst = zip(terms.cardParts, chargebacks).reversed().map { paid, chargeback in
            let left = max(0, paid.amount - paid.refunded - chargeback.amount)
            return Part(payment: paid.payment, chargeback: chargeback, amount: left)
        }
        parts = latestFirst.filter { $0.chargeback.total == 0 } + latestFirst.filter { $0.chargeback.total != 0 }
        chargeback = SaleChargeback(sumOf: chargebacks)
        left = latestFirst.reduce(0) { $0 + $1.amount }
        remaining = left + max(0, terms.received - terms.returnedOffline)
        kept = 0
        due = order.outstanding
        shortfall = order.priceOfRemainingPlaces - due - remaining
    }

    /// The money that has gone back to the buyer, and was not for a ticket that has ended.
    package var advance: Int64 { max(0, shortfall) }

    /// Whether the advance may have been meant to repay a price that the organizers kept earlier. Only an organizer can
    /// decide that.
    var isAdvanceAmbiguous: Bool { advance > 0 && kept > 0 }

    /// Returns the refund for tickets that end without a stated amount. Their price first lowers any amount due.
    package func defaultRefund(forPrice price: Int64) -> Int64 { min(left, max(0, price - max(0, due + shortfall))) }

    /// Returns the ``advance`` after a refund that ends no ticket, or nil if that refund leaves no money.
    func advance(afterRefunding amount: Int64) -> Int64? { amount < remaining ? max(0, shortfall + amount) : nil }

    /// Divides a refund of at most ``left`` among the payments. It omits those that get nothing.
    func parts(ofRefund amount: Int64) -> [Part] {
        var rest = amount
        return parts.compactMap { available in
            var part = available
            part.amount = min(rest, available.amount)
            rest -= part.amount
            return part.amount > 0 ? part : nil
        }
    }

    /// Whether some of ``left`` would be owed to the buyer, because its card takes no refund after a chargeback.
    package var hasRestOfChargeback: Bool { parts.contains { $0.amount > 0 && $0.chargeback.total > 0 } }

    /// Returns the amount that banks have finally taken from the sale's other payments.
    func finalChargebacks(besides payment: PaymentID?) -> Int64 {
        parts.filter { $0.payment != payment && !$0.chargeback.isOpen }.reduce(0) { $0 + $1.chargeback.amount }
    }

    /// Whether the bank has taken all that was left of the price.
    var isChargedBack: Bool { remaining == 0 && chargeback.amount > 0 }
}

extension Reservation {
    /// Returns the amount that was paid for the given tickets by card or from a wallet.
    func onlinePrice(of ids: [TicketID]) -> Int64 {
        let chosen = Set(ids)
        return zip(tickets, items.flatMap(\.pricesOfPlaces)).reduce(0) { $0 + (chosen.contains($1.0) ? $1.1 : 0) }
    }

    /// Returns the part of the ended tickets' price that the organizers have kept, for each refund that has kept
    /// something. The sum is the largest amount by which the price of the ended tickets has ever exceeded the money
    /// that had gone back.
    ///
    /// - Parameter chargedBack: The amount that is charged back now. A chargeback that the bank has reversed has repaid
    ///   no ticket.
    func keptPrices(chargedBack: Int64) -> [RefundID: Int64] {
        var unrefunded: Int64 = 0
        var total: Int64 = 0
        var kept: [RefundID: Int64] = [:]
        for refund in refunds {
            unrefunded += onlinePrice(of: refund.tickets) - refund.amount
            let added = unrefunded - min(chargedBack, refund.knownChargeback ?? .max) - total
            guard added > 0 else { continue }
            kept[refund.id] = added
            total += added
        }
        return kept
    }

    /// Lowers each refund's known chargeback to `amount` after a reversal, so that a later chargeback is not mistaken
    /// for the reversed one.
    mutating func limitKnownChargebacks(to amount: Int64) {
        for index in refunds.indices {
            refunds[index].knownChargeback = refunds[index].knownChargeback.map { min($0, amount) }
        }
    }
}

extension RecordView {
    package func saleBalance(of reservation: Reservation) async throws(TransactionError) -> SaleBalance {
        guard let terms = reservation.staffOrder, !terms.cardParts.isEmpty else {
            return SaleBalance(
                reservation,
                try await saleChargeback(of: reservation.payment, payer: reservation.holder)
            )
        }
        var chargebacks: [SaleChargeback] = []
        for part in terms.cardParts {
            chargebacks.append(try await saleChargeback(of: part.payment, payer: reservation.holder))
        }
        return SaleBalance(inParts: reservation, terms, chargebacks)
    }
}
