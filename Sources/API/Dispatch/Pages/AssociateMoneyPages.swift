import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// An associate's balances and their entries, payouts of what they have earned, and repayments of what they owe.
struct AssociateMoneyPages: DispatchPageGroup {
    static let path = "/associate/money"

    let platform: Platform

    private var money: AssociateMoney { platform.associateMoney }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                performing: [.requestEarnings, .repayAssociateDebt, .post("/v1/payouts/{payout}/cancel")],
                show: show,
                send: send
            ),
            PageRoute(Self.path + "/feed", for: .users, show: follow),
        ]
    }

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
        let morePayouts: String?
        let entries: [EarningsRow]
        let moreEntries: String?
    }

    /// Each currency has its own form, so its code is part of the fields' names.
    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let snapshot = try await database.snapshot()
        let request = try call.page(ofList: "entries", limit: 50)
        let entries = try await snapshot.associateEntries(of: actor.user, request)
        let holds = request.after == nil ? try await snapshot.associateHolds(of: actor.user) : []
        let page = try await money.payouts(of: actor, call.page(ofList: "payouts", limit: 20))
        var form = call.form
        var balances: [View.Balance] = []
        for balance in try await snapshot.associateBalances(of: actor.user) where balance.amount != 0 {
            let code = balance.currency.code
            let size = Money(abs(balance.amount), balance.currency)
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
            morePayouts: call.next(page, ofList: "payouts"),
            entries: holds.reversed().map { EarningsRow(hold: $0, now: now) }
                + entries.items.map { EarningsRow($0, now: now) },
            moreEntries: call.next(entries, ofList: "entries")
        )
        let feed = RecordWatch.url(of: Self.path, in: try await Self.state(of: actor.user, in: snapshot))
        return .page(
            "associate-money",
            view,
            title: "Your balance",
            form: form,
            feed: call.query["cursor"] == nil ? feed : nil
        )
    }

    /// Returns the text whose change reloads the page. It counts the holds too, because paying a payout ends a hold
    /// without changing the balance.
    private static func state(of user: UserID, in snapshot: Snapshot) async throws -> String {
        let balances = try await snapshot.associateBalances(of: user).map { "\($0.amount)" }
        return "\(try await snapshot.associateHolds(of: user).count)." + balances.joined(separator: ".")
    }

    @Sendable private func follow(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let ranges = AssociateEntry.changeRanges(of: user)
        let watch = RecordWatch(database: database, range: ranges.entries, otherRanges: [ranges.holds], page: Self.path)
        {
            RecordWatch.Reading(state: try await Self.state(of: user, in: database.snapshot())) { [] }
        }
        return .feed(watch.feed(call))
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
        let actor = try call.actor()
        let amount = try call.read { $0.requiredAmount(field, "Amount", in: currency) }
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
