import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// Paying, confirming cash and refunding. A card is entered as for tickets: on the gateway's page (see
/// ``CheckoutPages``) or, with `gateway.cardPage`, on the operator's, which returns to `/orders/{id}/card?card=TOKEN`.
extension OrderPages {
    private var payments: OrderPayments { platform.orderPayments }

    /// Returns the page of a card payment that needs the requester, or nil if there is only the bank to wait for.
    func page(of payment: Payment?, _ order: Order, _ call: PageCall) -> PageReply? {
        let what = tr("\(MoneyText.exact(order.bill.money)) for \(order.terms.serviceName)")
        let now = platform.services.now
        if let page = CheckoutView.page(of: payment, for: what, cancel: tr("Pay another way"), at: now, call) {
            return page
        }
        guard let bank = payment?.bankURL else { return nil }
        let lead = tr("Confirm the payment on your bank’s page. You will return here afterwards.")
        return ResultView(.waiting, tr("Your bank wants you to confirm"), lead, []).leading(
            to: bank,
            tr("Continue to your bank")
        ).page()
    }

    func paymentForm(_ view: OrderView, _ form: inout Form) async throws -> OrderPageView.PaymentForm {
        let order = view.order
        let currency = view.order.bill.currency
        let balances = try await platform.wallets.balances(of: order.requester)
        let wallet = balances.first { $0.available.currency == currency }?.available ?? .zero(currency)
        let due = order.bill.total - order.bill.tip
        let claim = order.billing.payment?.status
        let usual =
            wallet.amount >= due ? "wallet" : platform.acceptsCards ? "card" : claim == .disputed ? "wallet" : "cash"
        form.suggest(claim == .awaitingCash ? "cash" : usual, for: "source")
        form.suggest(order.bill.tip > 0 ? MoneyText.plain(Money(order.bill.tip, currency)) : nil, for: "tip")
        return OrderPageView.PaymentForm(
            tip: LabelledField(
                "tip",
                tr("Tip"),
                hint: tr("Optional. All of it goes to \(view.associate.name)."),
                mode: "decimal",
                in: form
            ),
            total: MoneyText.exact(Money(due, currency)),
            maxTotal: Self.maxTotal(of: order),
            wallet: MoneyText.exact(wallet),
            missing: wallet.amount < due ? MoneyText.short(Money(due - wallet.amount, currency)) : nil,
            hasCards: platform.acceptsCards,
            otherMethods: platform.otherMethodsText(for: currency),
            allowsCash: claim != .disputed,
            cashUntil: order.cashAwaitedUntil.flatMap { $0 > now ? Moment($0, now: now) : nil }
        )
    }

    private static func tip(_ order: Order, _ call: PageCall) throws(FormRejection) -> Int64 {
        try call.read { $0.fee("tip", tr("Tip"), in: order.bill.currency) ?? 0 }
    }

    /// Returns the value of the hidden field `maxTotal`, with which a form is refused if the bill was raised since it
    /// was shown.
    static func maxTotal(of order: Order) -> String { "\(order.bill.total - order.bill.tip)" }

    private static func maxTotal(in form: Form) -> Int64? { form.text("maxTotal").flatMap { Int64($0) } }

    private static func total(of order: Order, tip: Int64) -> Money {
        Money(order.bill.total - order.bill.tip + tip, order.bill.currency)
    }

    func pay(_ order: Order, _ call: PageCall) async throws -> PageReply {
        let tip = try Self.tip(order, call)
        switch call.form.text("source") {
        case "wallet": return try await pay(order, with: .wallet, tip: tip, call)
        case "cash": return try await pay(order, with: .cash, tip: tip, call)
        case "card":
            if let fault = platform.cardFault(in: Self.total(of: order, tip: tip)) {
                throw FormRejection(form: call.form.withNotice(fault + " " + tr("Please pay another way")))
            }
            if platform.cardPage != nil { return .redirect(order.id.page + "/card?" + call.form.query(["tip"])) }
            let source = CardSource.checkout(returnURL: call.site(or: platform.site) + order.id.page)
            return try await pay(order, with: .card(source), tip: tip, call, query: "?" + CheckoutView.forward)
        default: throw call.form.rejecting("source", tr("Pay with"), tr("Please choose a payment method."))
        }
    }

    private func pay(
        _ order: Order,
        with source: OrderPaymentSource,
        tip: Int64,
        _ call: PageCall,
        query: String = ""
    ) async throws -> PageReply {
        let actor = try call.actor()
        do {
            return try await call.submit(Endpoint.payOrder.with(order.id)) { key in
                try await payments.pay(
                    order.id,
                    with: source,
                    tip: tip,
                    seen: Self.maxTotal(in: call.form),
                    by: actor,
                    once: key,
                    answer: BillSchemas.paid
                )
            } then: { _ in
                order.id.page + query
            }
        } catch {
            throw FormRejection(card: error, call.form) ?? Self.rejection(error, order, call.form) ?? error
        }
    }

    // MARK: The operator's card page

    private struct CardView: Sendable {
        let back: String
        let total: String
        let maxTotal: String
        let name: String
        let tip: String
        /// The URL of the card entry page; nil once a card has been entered.
        let provider: String?
        let card: String?
    }

    @Sendable func showCard(_ call: PageCall) async throws -> PageReply {
        let found = try await find(call)
        let order = found.order
        let back = order.id.page + "/card?" + call.form.query(["attempt", "tip"])
        guard let provider = call.cardPage(of: platform, backTo: back) else { throw Problem.notFound() }
        guard found.role == .requester, order.status == .unpaid, let tip = try? Self.tip(order, call) else {
            return .redirect(order.id.page)
        }
        let card = call.form.notice == nil ? call.form.text("card") : nil
        let view = CardView(
            back: order.id.page,
            total: MoneyText.exact(Self.total(of: order, tip: tip)),
            maxTotal: Self.maxTotal(of: order),
            name: order.terms.serviceName,
            tip: call.form.text("tip") ?? "",
            provider: card == nil ? provider : nil,
            card: card
        )
        return .page("order-card", view, title: tr("Pay by card"))
    }

    @Sendable func payFromCard(_ call: PageCall) async throws -> PageReply {
        let order = try await find(call).order
        guard let card = call.form.text("card") else { return .redirect(order.id.page) }
        let source = CardSource.token(card, returnURL: call.site(or: platform.site) + order.id.page)
        return try await pay(order, with: .card(source), tip: Self.tip(order, call), call)
    }

    // MARK: Cash and refunds

    func confirmCash(_ order: Order, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let isReceived = call.form.text("step") == "cash-received"
        let tip: Int64? =
            isReceived ? try call.read { $0.fee("cashTip", tr("Tip in cash"), in: order.bill.currency) ?? 0 } : nil
        return try await call.submit(Endpoint.confirmCash.with(order.id)) { key in
            try await payments.confirmCash(
                order.id,
                received: isReceived,
                tip: tip,
                seen: Self.maxTotal(in: call.form),
                by: actor,
                once: key,
                answer: OrderSchemas.changed
            )
        } then: { _ in
            order.id.page
        }
    }

    func refund(_ order: Order, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let refunds = platform.orderRefunds
        let (amount, reason) = try call.read { form in
            (
                form.amount("amount", "Amount", in: order.bill.currency),
                form.optional("reason", "Reason", OrderSchemas.reason)
            )
        }
        return try await call.submit(Endpoint.refundOrder.with(order.id)) { key in
            try await refunds.refund(
                order.id,
                amount: amount,
                reason: reason,
                by: actor,
                once: key,
                answer: BillSchemas.refunded
            )
        } then: { _ in
            order.id.page
        }
    }
}
