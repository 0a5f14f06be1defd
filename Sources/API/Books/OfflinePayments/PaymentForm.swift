import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The three forms of an offline payment. The raw values are in their paths and in their templates' names.
///
/// The tick `final` makes the payment settle its order, whatever its amount. A refund from `hand` returns the cheque or
/// cash itself. A refund that is `dueAgain` is owed on the order again, instead of lowering the order's price.
enum PaymentForm: String, CaseIterable, Sendable {
    case correct, bounce, refund

    /// The partial `offline-refund-fields`.
    struct RefundFields: Sendable {
        let number: Int
        let amount: FormField
        let date: FormField
        let source: FormField
        let dueAgain: FormField
    }

    var title: String {
        switch self {
        case .correct: "Correct the payment"
        case .bounce: "The payment bounced"
        case .refund: "Refund the payment"
        }
    }

    var confirmation: String { self == .correct ? "Save the correction" : "Record the \(rawValue)" }

    var endpoint: Endpoint {
        switch self {
        case .correct: .correctOfflinePayment
        case .bounce: .bounceOfflinePayment
        case .refund: .refundOfflinePayment
        }
    }

    // MARK: Showing

    /// - Parameter dueBack: The amount to propose for a refund, or 0.
    func prefill(_ form: inout Form, from found: RecordedPayment, today: CalendarDate, dueBack: Int64) {
        form.put(String(found.version), for: "version")
        switch self {
        // The form proposes no day: staff must copy it from the bank statement, as it may be in an earlier month.
        case .bounce: break
        case .refund:
            if dueBack > 0 { form.put(MoneyText.plain(Money(dueBack, found.payment.money.currency)), for: "amount") }
            form.put(today.description, for: "date")
            if found.order?.isUnpaid == true { form.put("yes", for: "dueAgain") }
        case .correct: break
        }
    }

    /// Fills the correction form with the payment's stored values.
    func suggest(_ found: RecordedPayment, in form: inout Form) {
        let payment = found.payment
        func plain(_ amount: Int64) -> String { MoneyText.plain(Money(amount, payment.money.currency)) }
        form.put(plain(payment.money.amount), for: "amount")
        form.put(payment.date.description, for: "date")
        form.put(payment.method.name, for: "method")
        form.suggest(payment.reference, for: "reference")
        form.suggest(payment.postmarkedOn?.description, for: "postmarkedOn")
        form.put(found.order.map { "order-\($0.id)" } ?? "gift-\(found.event)", for: "purpose")
        form.put(OfflinePaymentRoutes.Status(of: payment).name, for: "status")
        form.suggest(payment.bouncedOn?.description, for: "bouncedOn")
        if found.isFinal { form.put("yes", for: "final") }
        for (prefix, refund) in zip(refundPrefixes(of: found), payment.refunds) {
            form.put(plain(refund.amount), for: prefix + "amount")
            form.put(refund.date.description, for: prefix + "date")
            form.put(refund.isFromHand ? "hand" : "bank", for: prefix + "from")
            if refund.isDueAgain { form.put("yes", for: prefix + "dueAgain") }
        }
        for name in form.names(like: "*") { form.describe(name, label: label(name)) }
        form.describe("purpose", label: "Purpose", text: found.order.map { "Tickets of \($0.payerName)" } ?? "A gift")
        // Removing a refund renumbers the later ones.
        form.couple(["refunds-*"])
    }

    func refundFields(of found: RecordedPayment, in form: Form) -> [RefundFields] {
        refundPrefixes(of: found).enumerated().map { index, prefix in
            RefundFields(
                number: index + 1,
                amount: form.field(prefix + "amount"),
                date: form.field(prefix + "date"),
                source: form.field(prefix + "from"),
                dueAgain: form.field(prefix + "dueAgain")
            )
        }
    }

    /// The fields of a refund are named after their JSON pointers.
    private func refundPrefixes(of found: RecordedPayment) -> [String] {
        self == .correct ? found.payment.refunds.indices.map { "refunds-\($0)-" } : [""]
    }

    // MARK: Reading

    func change(_ form: inout Form, of found: RecordedPayment) -> PaymentChange {
        switch self {
        case .correct: .correct(correction(&form, of: found))
        case .bounce: .bounce(on: form.required("date", label("date"), .date))
        case .refund: .refund(readRefund(&form, "", of: found))
        }
    }

    private func correction(_ form: inout Form, of found: RecordedPayment) -> PaymentChange.Correction {
        var new = PaymentChange.Correction()
        new.amount = amount(&form, "amount", of: found)
        new.date = form.required("date", label("date"), .date)
        new.method = form.required("method", label("method"), .choice(OfflinePayment.Method.self))
        new.reference = .some(form.optional("reference", label("reference"), OfflineGiftSchemas.reference))
        new.postmarkedOn = .some(form.optional("postmarkedOn", label("postmarkedOn"), .date))
        let purpose = form.text("purpose") ?? ""
        if purpose.hasPrefix("order-") { new.order = ReservationID(String(purpose.trimmingPrefix("order-"))) }
        if purpose.hasPrefix("gift-") { new.event = EventID(String(purpose.trimmingPrefix("gift-"))) }
        // A price that was agreed for one order does not apply to another.
        if new.order == found.order?.id { new.isFinal = form.isTicked("final") }
        let status = form.required("status", label("status"), .choice(OfflinePaymentRoutes.Status.self))
        let day = status == .bounced ? form.required("bouncedOn", label("bouncedOn"), .date) : nil
        new.status = status.resolved(bouncedOn: day)
        new.refunds = keptRefunds(in: form).map { readRefund(&form, $0, of: found) }
        return new
    }

    /// Returns the prefixes of the refunds whose amounts were not cleared, in order.
    private func keptRefunds(in form: Form) -> [String] {
        form.names(like: "refunds-*").indices.map { "refunds-\($0)-" }.filter { form.text($0 + "amount") != nil }
    }

    private func readRefund(_ form: inout Form, _ prefix: String, of found: RecordedPayment) -> PaymentChange.Refund {
        PaymentChange.Refund(
            amount(&form, prefix + "amount", of: found),
            on: form.required(prefix + "date", label(prefix + "date"), .date),
            isFromHand: form.text(prefix + "from") == "hand",
            isDueAgain: form.isTicked(prefix + "dueAgain")
        )
    }

    private func amount(_ form: inout Form, _ name: String, of found: RecordedPayment) -> Int64 {
        if form.text(name) == nil { form.refuse(name, label(name), "Please enter the amount.") }
        return form.amount(name, label(name), in: found.payment.money.currency) ?? 1
    }

    /// Returns the form with each of the service's validation errors attached to its field.
    func rejection(of sent: Form, _ problem: Problem) -> FormRejection {
        var form = sent.renewed()
        for fault in problem.faults {
            guard case .pointer(let pointer) = fault.place else { continue }
            let parts = pointer.split(separator: "/").map { String($0) }
            var name = pointer.hasSuffix("Id") ? "purpose" : parts.last ?? ""
            if parts.count == 3, let index = Int(parts[1]) { name = keptRefunds(in: sent)[index] + name }
            form.refuse(name, label(name), Form.sentence(fault.detail))
        }
        return FormRejection(form: form)
    }

    private func label(_ name: String) -> String {
        switch (name.hasPrefix("refunds-") ? .refund : self, name.split(separator: "-").last ?? "") {
        case (.refund, "amount"): "Amount refunded"
        case (.refund, "date"): "Refunded on"
        case (.bounce, "date"), (_, "bouncedOn"): "Bounced on"
        case (_, "date"): "Received on"
        case (_, "postmarkedOn"): "Postmark"
        case (_, "from"): "Paid from"
        case (_, "method"): "Payment method"
        default: CountText.capital(name)
        }
    }
}
