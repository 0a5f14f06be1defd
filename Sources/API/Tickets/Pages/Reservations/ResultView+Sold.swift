import APIGiving
import APIPageFramework
import APISiteServices

extension ResultView {
    /// Describes a reservation that was paid and has no valid ticket now. Returns nil for every other one.
    ///
    /// A refund does not record who asked for it, so no sentence says that the buyer did.
    ///
    /// - Parameter what: The event's name, time and place.
    init?(ended shown: VisibleReservation, of event: Event, _ what: String, _ money: MoneyStatement, _ links: [Link]) {
        let reservation = shown.reservation
        guard shown.status == .paid || shown.status == .refunded else { return nil }
        let isSuspended = shown.isSuspended
        let headline: String
        var lead = tr("The tickets are no longer valid.")
        if shown.status == .refunded, reservation.refunds.last?.isByBank == true {
            headline = tr("Your bank reversed the payment")
        } else if event.status == .cancelled {
            headline = tr("The event has been cancelled")
            let left = Money(reservation.total.amount - reservation.refunded.amount, reservation.currency)
            if reservation.total.amount == 0, reservation.paidOffline?.amount ?? 0 == 0 {
                lead = tr("You have not been charged.")
            } else if shown.status == .paid, money.returns.chargedBack == 0, left.amount > 0 {
                lead = tr("Your total refund is \(MoneyText.exact(reservation.total)).")
            }
        } else if isSuspended {
            headline = tr("Your payment is disputed")
            lead = tr("The tickets are not valid until the dispute is decided.")
        } else if shown.status == .refunded {
            let isRefunded = reservation.refunded.amount > 0 && reservation.refunded == reservation.total
            headline =
                isRefunded && money.returns.owed == 0
                ? tr("These tickets were refunded") : tr("These tickets were cancelled")
        } else {
            return nil
        }
        self.init(.off, headline, money.following("\(what). \(lead)"), links)
    }
}

extension VisibleReservation {
    /// Whether a dispute has suspended the tickets. It is always false in lists, which do not load the tickets.
    var isSuspended: Bool { tickets?.contains { $0.ticket.status == .suspended } == true }
}
