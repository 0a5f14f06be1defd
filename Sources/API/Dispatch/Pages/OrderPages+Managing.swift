internal import APIFrame
internal import APIPlatform
internal import DomainDispatch
internal import KVStore

/// A manager's forms to reassign an order and to lower its bill, for the partial `order-managing`.
extension OrderPages {
    func addManagerForms(_ order: Order, _ call: PageCall, to view: inout OrderPageView) async throws {
        if order.status == .unpaid { view.correction = Self.correctionForm(order, call.form) }
        guard order.endedAt == nil else { return }
        let manager = try call.user()
        let others = try await ListCursor {
            try await platform.associates.list(of: order.organization, for: manager, $0)
        }
        .collect().filter { $0.isReachable && order.party($0.engagement.user) == nil }
        let helpers = try await database.snapshot().disclose(others.map(\.engagement.namedUser))
            .map { KeyedOption("\($0.id)", $0.label, chosen: call.form.text("associateId")) }
        view.reassignment = .init(helpers: helpers, isOpen: call.form.text("step") == "reassign")
        // A reload would discard the choice.
        view.withoutScript = nil
    }

    private static func correctionForm(_ order: Order, _ form: Form) -> OrderPageView.FoldedForm {
        let price = MoneyText.exact(Money(order.bill.gross, order.bill.currency))
        let fields = [
            order.minutes.map {
                LabelledField("minutes", "Minutes to bill", hint: "Now \($0)", mode: "numeric", in: form)
            },
            LabelledField(
                "price",
                "New price",
                hint: "Before discount and tax. Now \(price)",
                mode: "decimal",
                in: form
            ),
            LabelledField("why", "Reason for the change", hint: "Both parties see it", in: form),
        ]
        return .init(fields: fields.compactMap(\.self), isOpen: form.text("step") == "correct")
    }

    static func correction(of order: Order, in form: inout Form) -> BillCorrection {
        let minutes = form.decimal("minutes", "Minutes to bill", BillPrices.minutes, digits: 0, unit: "min")
        let price = form.amount("price", "New price", in: order.bill.currency, allowingZero: true)
        if price ?? 0 > order.bill.gross || minutes == nil && price == nil && form.faults.isEmpty {
            form.refuse("price", "New price", "Please enter a lower price, or fewer minutes.")
        }
        return BillCorrection(
            minutes: minutes,
            price: price,
            reason: form.required("why", "Reason for the change", OrderSchemas.reason)
        )
    }
}
