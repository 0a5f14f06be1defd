import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainCommitments
import KVStore

/// The forms that correct an offline payment, or record its bounce or refund. Each shows its effect before it saves.
struct OfflinePaymentPages: OrganizerPageGroup {
    private static let path = "/organizations/{organization}/offline-payments/{payment}"

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        let forms = PaymentForm.allCases.map { form in
            PageRoute(
                Self.path + "/" + form.rawValue,
                for: .users,
                performing: [form.endpoint],
                show: { try await show(form, $0) },
                send: { try await send(form, $0) }
            )
        }
        return [PageRoute(Self.path, for: .users, show: showPayment)] + forms
    }

    private func target(_ call: PageCall) throws -> OfflinePayments.Target {
        try OfflinePayments.Target(call.id("payment", as: OfflineGiftID.self), of: call.id("organization"))
    }

    @Sendable private func showPayment(_ call: PageCall) async throws -> PageReply {
        let found = try await platform.offlinePayments.payment(target(call), for: call.user())
        if found.gift != nil { return .redirect("/organizations/\(found.organization)/offline-gifts/\(found.id)") }
        return .page("offline-payment", PaymentView(found), title: "A payment for tickets")
    }

    private struct FormView: Sendable {
        let payment: PaymentView
        let purposes: [SelectOption]
        let refunds: [PaymentForm.RefundFields]
        let asksPostmark: Bool
    }

    private func show(_ kind: PaymentForm, _ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let found = try await platform.offlinePayments.payment(target(call), for: visit.user)
        var form = call.form
        if call.request.isRead {
            kind.prefill(&form, from: found, today: visit.overview.today, dueBack: try await dueBack(found, visit))
        }
        if kind == .correct { form = form.editing { kind.suggest(found, in: &$0) } }
        let view = FormView(
            payment: PaymentView(found),
            purposes: kind == .correct ? try await purposes(of: found, chosen: form.text("purpose"), visit) : [],
            refunds: kind.refundFields(of: found, in: form),
            asksPostmark: try await platform.receipts.asksPostmark(of: found.organization)
                || found.payment.postmarkedOn != nil
        )
        return .page("offline-payment-" + kind.rawValue, view, title: kind.title, form: form)
    }

    /// Returns how much of a payment for tickets the organization should pay back, or 0 for a gift.
    private func dueBack(_ found: RecordedPayment, _ visit: DonorsVisit) async throws -> Int64 {
        guard let order = found.order, let event = visit.event(found.event) else { return 0 }
        if order.isPaidOnline { return found.payment.net.amount }
        return try await platform.registry[StaffOrders.self].sale(order.id, for: visit.user)
            .dueBack(of: ReservationID(found.id), at: event)
    }

    /// Returns what the payment can be assigned to: its own order, its event's unpaid orders, and the causes in its
    /// currency.
    private func purposes(
        of found: RecordedPayment,
        chosen: String?,
        _ visit: DonorsVisit
    ) async throws -> [SelectOption] {
        let orders = platform.registry[StaffOrders.self]
        let unpaid = ListCursor { try await orders.sales(.unpaid, of: found.event, for: visit.user, $0) }
        let others = try await unpaid.collect().map(\.reservation).filter { $0.id != found.order?.id }
        var options: [(value: String, text: String)] = []
        for order in [found.order].compactMap(\.self) + others {
            options.append(("order-\(order.id)", "Tickets of \(order.payerName), \(MoneyText.short(order.price))"))
        }
        for event in visit.overview.events where event.currency == found.payment.money.currency {
            options.append(("gift-\(event.id)", "A gift to " + event.details.name))
        }
        return options.map { SelectOption(value: $0.value, text: $0.text, isChosen: $0.value == chosen) }
    }

    private func send(_ kind: PaymentForm, _ call: PageCall) async throws -> PageReply {
        if call.form.text("step") == "edit" { return try await show(kind, call) }
        let payments = platform.offlinePayments
        let user = try call.user()
        var target = try target(call)
        target.version = call.form.text("version").flatMap { UInt64($0) }
        let found = try await payments.payment(target, for: user)
        var call = call
        // A confirmation is not merged: it must have the effect that its preview has shown.
        if kind == .correct, call.form.text("step") != "confirm" {
            call = try call.merging { kind.suggest(found, in: &$0) }
            call.form.put(String(found.version), for: "version")
            target.version = found.version
        }
        let change = try call.read { kind.change(&$0, of: found) }
        guard call.form.text("step") == "confirm" else { return try await preview(change, of: target, kind, call) }
        let key = try call.formKey(for: kind.endpoint.with(found.organization).with(OfflineGiftID(found.id)))
        return try await call.confirming("We are saving the change") {
            let response = try await call.runIdempotent {
                try await payments.apply(change, to: target, by: user, once: key, answer: OfflinePaymentRoutes.answer)
            }
            let id: OfflineGiftID = try response.made()
            return .redirect("/organizations/\(found.organization)/offline-payments/\(id)")
        }
    }

    private func preview(
        _ change: PaymentChange,
        of target: OfflinePayments.Target,
        _ kind: PaymentForm,
        _ call: PageCall
    ) async throws -> PageReply {
        let effect: PaymentEffect
        do {
            effect = try await platform.offlinePayments.effect(of: change, on: target, for: call.user())
        } catch let error as DomainError where error.kind == .invalid {
            throw kind.rejection(of: call.form, Problem(error))
        }
        let database = platform.services.database
        var promised: Money?
        if let gift = effect.before.gift, var own = try await database.snapshot().commitments(paidBy: gift) {
            own.follow(gift, to: effect.after.gift)
            promised = own.due
        }
        let view = PaymentEffectView(effect, promised: promised, kind, call.form, try await DonorsVisit(call, platform))
        return .page("offline-payment-effect", view, title: "Check the effect", form: call.form)
    }
}
