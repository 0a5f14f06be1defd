import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch

/// A manager's forms to finish or reassign an order, to correct its bill, and to mark its unanswered door as seen. For
/// the partial `order-managing`.
extension OrderPages {
    /// - Parameter hasTrustedSeller: Whether the order's organization is the site's own charity.
    func addManagerForms(_ order: Order, hasTrustedSeller: Bool, _ form: Form, to view: inout OrderPageView) {
        let isOngoing = order.endedAt == nil
        if order.status == .unpaid || isOngoing {
            let maxMinutes = order.maxMinutes(at: now, hasTrustedSeller: hasTrustedSeller)
            var limit = "At most \(maxMinutes)"
            if isOngoing, order.isLimitedToEstimate(hasTrustedSeller: hasTrustedSeller) {
                limit += ". To bill more than the estimate, the helper must first enter the client’s code"
            }
            let fields = Self.correctionFields(order, limit: limit, form)
            view.correction = .init(fields: fields, isOpen: order.awaitsMinutes || form.text("step") == "correct")
            view.awaitsMinutes = order.awaitsMinutes
            // A reload would discard what is being typed.
            view.withoutScript = nil
        }
        view.canReassign = isOngoing
        view.hasUnseenDoor = order.unansweredDoor == .unseen
    }

    private static func correctionFields(_ order: Order, limit: String, _ form: Form) -> [LabelledField] {
        let hint = (order.minutes.map { "Now \($0). " } ?? "") + limit
        let minutes = LabelledField("minutes", "Minutes to bill", hint: hint, mode: "numeric", in: form)
        let reason = LabelledField("why", "Reason for the bill", hint: "Both parties see it, with your name", in: form)
        if order.awaitsMinutes, order.isFeeDue {
            let fee = MoneyText.exact(Money(order.terms.prices.feeBill.gross, order.bill.currency))
            let hint = "Instead of minutes, if no work was done. At most \(fee), before tax"
            return [minutes, LabelledField("price", "Cancellation fee", hint: hint, mode: "decimal", in: form), reason]
        }
        if !order.hasBill { return [minutes, reason] }
        let gross = MoneyText.exact(Money(order.bill.gross, order.bill.currency))
        let price = LabelledField(
            "price",
            "New price",
            hint: "Before discount and tax. Now \(gross)",
            mode: "decimal",
            in: form
        )
        return order.isFeeDue ? [price, reason] : [minutes, price, reason]
    }

    static func correction(of order: Order, in form: inout Form) -> BillCorrection {
        let minutes = form.decimal("minutes", "Minutes to bill", BillPrices.minutes, digits: 0, unit: "min")
        let label = order.awaitsMinutes ? "Cancellation fee" : "New price"
        let price = form.amount("price", label, in: order.bill.currency, allowingZero: true)
        let prices = order.terms.prices
        let isFee = order.isFeeDue && (!order.awaitsMinutes || minutes == nil && price != nil)
        let limit = isFee ? prices.feeBill.gross : prices.bill(minutes: minutes ?? order.minutes).gross
        if order.awaitsMinutes, minutes != nil, price != nil {
            form.refuse("price", label, "Please enter either the minutes or the fee.")
        } else if price ?? 0 > limit || isFee && price == nil && form.faults.isEmpty {
            form.refuse("price", label, "Please enter at most \(MoneyText.exact(Money(limit, prices.currency))).")
        } else if minutes == nil, price == nil, form.faults.isEmpty {
            form.refuse("minutes", "Minutes to bill", "Please enter how long the work took.")
        }
        return BillCorrection(
            minutes: minutes,
            price: price,
            reason: form.required("why", "Reason for the bill", OrderSchemas.reason)
        )
    }

    func markDoorSeen(_ order: Order, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        try await call.repeating { try await platform.orders.markDoorSeen(of: order.id, by: actor) }
        return .redirect(DispatchDesk.List.board.path(order.organization))
    }
}
