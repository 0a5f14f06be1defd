internal import APIFrame
internal import APIGiving
internal import APIKit
internal import APIPlatform
internal import DomainDispatch
internal import KVStore

/// An associate's balances: payouts of what they have earned, and repayments of what they owe.
struct AssociateMoneyPages: DispatchPageGroup {
    static let path = "/associate/money"

    let platform: Platform

    private var money: AssociateMoney { platform.associateMoney }

    var routes: [PageRoute] { [PageRoute(Self.path, for: .users, show: show, send: send)] }

    private struct View: Sendable {
        struct Balance: Sendable {
            let currency: String
            let text: String
            let isDebt: Bool
            let fields: [LabelledField]
        }

        let zone: String
        let balances: [Balance]
        let payouts: [MoneyPages.PayoutRow]
        let more: String?
    }

    /// Each currency has its own form, so its code is part of the fields' names.
    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let page = try await money.payouts(of: actor, call.page(limit: 20))
        var form = call.form
        var balances: [View.Balance] = []
        for balance in try await database.snapshot().associateBalances(of: actor.user) where balance.amount != 0 {
            let (code, size) = (balance.currency.code, Money(abs(balance.amount), balance.currency))
            form.suggest(MoneyText.plain(size), for: "amount" + code)
            form.suggest(page.items.first?.bankAccount, for: "account" + code)
            let amount = LabelledField("amount" + code, "Amount in \(code)", mode: "decimal", in: form)
            let account = LabelledField(
                "account" + code,
                "To this bank account",
                hint: "An IBAN, or bank and account number",
                in: form
            )
            let isDebt = balance.amount < 0
            balances.append(
                .init(
                    currency: code,
                    text: MoneyText.exact(size),
                    isDebt: isDebt,
                    fields: isDebt ? [amount] : [amount, account]
                )
            )
        }
        let clock = EventTimeFormatter(zone: PageScope.current.timeZone, now: now)
        let view = View(
            zone: TimeText.zone(clock.zone),
            balances: balances,
            payouts: page.items.map { .init($0, clock) },
            more: call.next(page)
        )
        return .page("associate-money", view, title: "Your balance", form: form)
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        if call.form.text("step") == "cancel" { return try await cancelPayout(call) }
        let currency = try call.read { $0.currency("currency") }
        let field = "amount" + currency.code
        let isRepayment = call.form.text("step") == "repay"
        do {
            return isRepayment ? try await repay(field, currency, call) : try await requestPayout(field, currency, call)
        } catch let error as DomainError where error.matches(.insufficientFunds) {
            let reason = isRepayment ? "Your wallet balance is too low." : "Your balance is less than that."
            throw call.form.rejecting(field, "Amount", reason, status: 409)
        } catch let error as DomainError where error.code == "no-debt" {
            throw call.form.rejecting(field, "Amount", "You owe less than that.", status: 409)
        }
    }

    private func repay(_ field: String, _ currency: Currency, _ call: PageCall) async throws -> PageReply {
        let (actor, amount) = (try call.actor(), try call.read { $0.requiredAmount(field, "Amount", in: currency) })
        return try await call.submit(.repayAssociateDebt) { key in
            try await money.repay(Money(amount, currency), by: actor, once: key, answer: BillSchemas.repaid)
        } then: { _ in
            Self.path
        }
    }

    private func requestPayout(_ field: String, _ currency: Currency, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let (amount, account) = try call.read { form in
            (form.requiredAmount(field, "Amount", in: currency), form.bankAccount("account" + currency.code))
        }
        let isTestMode = await platform.payouts.isTestMode
        return try await call.submit(.requestEarnings) { key in
            try await money.requestPayout(Money(amount, currency), bankAccount: account, by: actor, once: key) {
                PayoutRoutes.answer($0, isTestMode: isTestMode)
            }
        } then: { _ in
            Self.path
        }
    }

    private func cancelPayout(_ call: PageCall) async throws -> PageReply {
        let id = try call.read { $0.required("payout", "Payout", IdentifierRule<PayoutID>()) }
        let decision = Payouts.Decision(.cancel, by: try call.user(), isPrivileged: false)
        do {
            try await call.repeating { _ = try await platform.payouts.decide(id, decision) }
        } catch let error as DomainError where error.matches(.illegalTransition) {
            // The payout was decided in the meantime; the page shows the result.
        }
        return .redirect(Self.path)
    }
}
