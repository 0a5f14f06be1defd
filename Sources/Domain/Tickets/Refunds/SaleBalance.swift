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
/// A refund in the gateway's dashboard and a chargeback end the tickets only if ``left`` is 0. Otherwise the organizers
/// decide. While the dispute is open, such a chargeback only suspends the tickets.
package struct SaleBalance: Sendable {
    package let chargeback: SaleChargeback
    private let total: Int64
    private var returned: Int64
    private let priceOfEndedTickets: Int64
    /// The part of the ended tickets' price that the organizers have kept.
    private let kept: Int64

    init(_ reservation: Reservation, _ chargeback: SaleChargeback) {
        self.chargeback = chargeback
        total = reservation.total.amount
        returned = min(total, reservation.refunded.amount + chargeback.amount)
        priceOfEndedTickets = reservation.onlinePrice(of: reservation.refunds.flatMap(\.tickets))
        kept = reservation.keptPrices(chargedBack: chargeback.amount).values.reduce(0, +)
    }

    /// The amount that can still be refunded.
    package var left: Int64 { total - returned }

    /// The money that has gone back to the buyer, and was not for a ticket that has ended.
    package var advance: Int64 { max(0, returned - (priceOfEndedTickets - kept)) }

    /// Whether the advance may have been meant to repay a price that the organizers kept earlier. Only an organizer can
    /// decide that.
    var isAdvanceAmbiguous: Bool { advance > 0 && kept > 0 }

    /// Returns the refund for tickets that end without a stated amount.
    package func defaultRefund(forPrice price: Int64) -> Int64 { max(0, price - advance) }

    /// Returns the balance after a refund that ends no ticket.
    func refunding(_ amount: Int64) -> SaleBalance {
        var balance = self
        balance.returned += min(amount, left)
        return balance
    }

    /// Whether the bank has taken all that was left of the price.
    var isChargedBack: Bool { left == 0 && chargeback.amount > 0 }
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
        SaleBalance(reservation, try await saleChargeback(of: reservation.payment, payer: reservation.holder))
    }
}
