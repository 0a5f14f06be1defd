import DomainCore

/// Checks that seats are at tables of the plan, and that staff orders and their offline money agree.
struct DinnerRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .tickets:
            let ticket: Ticket = try item.record()
            guard let number = ticket.tableNumber else { return [] }
            if !ticket.canBeSeated { report.breach("seating", "ticket \(ticket.id) has ended, and keeps its seat") }
            let label = "table \(number) of event \(ticket.event)"
            return [
                Expectation("seating", SeatingPlan.key(of: ticket.event), label) { (plan: SeatingPlan) in
                    plan.has(number)
                }
            ]
        case .offlineSales:
            let sale: OfflineSale = try item.record()
            let key = TicketKeys.reservation(sale.order, of: sale.holder)
            return [
                Expectation("offline-sale", key, "the order of offline sale \(sale.id)") { (order: Reservation) in
                    if order.isPaidOnline { return order.paidOffline == nil }
                    let later = order.staffOrder?.laterPayments ?? []
                    let isOnlyPayment =
                        order.staffOrder?.paidOffline.map { Money($0, order.currency) } == sale.money
                    let isListed = later.isEmpty ? isOnlyPayment : ([order.id] + later).contains(sale.id)
                    return isListed && (!order.isSold || order.priceOfItems == 0) && order.sale == nil
                }
            ]
        default: return nil
        }
    }
}
