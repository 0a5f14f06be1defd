import APIPageFramework
import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The wallet: balances, history and top-ups by card.
struct WalletPages: SimplePageGroup {
    private static let pageSize = 20
    private static let names = ["amount", "currency", "attempt"]
    /// The card token used if the node has no payment gateway. No real money moves.
    private static let testCard = "tok_ok"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/me/wallet",
                for: .users,
                keeping: Self.names + ["card"],
                performing: [.topUpWallet],
                show: show,
                send: topUp
            ),
            PageRoute("/me/wallet/top-ups/{topUp}", for: .users, show: showTopUp).readingAfresh,
            PageRoute("/me/wallet/top-ups/by/{attempt}", for: .users, show: find),
        ]
    }

    // MARK: Balances and history

    private struct View {
        struct Choice {
            let code: String
            let isChosen: Bool
        }

        let balances: [BalanceRow]
        let entries: [EntryRow]
        let next: String?
        let currencies: [Choice]
        let offersTopUp: Bool
        let takesCards: Bool
        /// The URL of the provider's card entry page, once the amount is known.
        let provider: String?
        let card: String?
        let total: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let page = try await platform.wallets.entries(of: user, call.page(limit: Self.pageSize))
        let balances = try await platform.wallets.balances(of: user)
        var form = call.form
        form.suggest(balances.first?.available.currency.code ?? "USD", for: "currency")
        let chosen = form.text("currency") ?? "USD"
        var codes = balances.map(\.available.currency.code)
        for code in ["USD", "EUR", "GBP"] + [chosen] where !codes.contains(code) && Currency(code) != nil {
            codes.append(code)
        }
        // A charity's site offers top-ups only when needed, because debts and helpers are paid from the wallet.
        let needsTopUp =
            balances.contains { $0.debt > 0 } || call.query["add"] != nil || form.text("amount") != nil
            || !form.faults.isEmpty
        let view = View(
            balances: balances.map { BalanceRow($0) },
            entries: try await EntryRow.rows(page, platform),
            next: call.next(page),
            currencies: codes.map { .init(code: $0, isChosen: $0 == chosen) },
            offersTopUp: await !platform.siteIdentity().isCharity || needsTopUp,
            takesCards: takesCards,
            provider: provider(call, form),
            card: form.text("card"),
            total: amount(form).map { MoneyText.short($0) }
        )
        return .page("wallet", view, title: tr("Your wallet"), form: form)
    }

    private var takesCards: Bool { platform.acceptsCards || !platform.payments.hasGateway }

    private func amount(_ form: Form) -> Money? {
        var form = form
        guard let currency = form.text("currency").flatMap({ Currency($0) }) else { return nil }
        return form.amount("amount", tr("Amount"), in: currency).map { Money($0, currency) }
    }

    /// Returns the URL of the provider's page if the form has a valid amount but no card yet.
    private func provider(_ call: PageCall, _ form: Form) -> String? {
        guard let money = amount(form), platform.cardFault(in: money) == nil, form.text("card") == nil,
            form.faults.isEmpty
        else { return nil }
        return call.cardPage(of: platform, backTo: "/me/wallet?" + form.query(Self.names))
    }

    // MARK: Top-ups

    @Sendable private func topUp(_ call: PageCall) async throws -> PageReply {
        let money = try call.read { form in
            let currency = form.required("currency", tr("Currency"), .currency)
            let amount = form.amount("amount", tr("Amount"), in: currency)
            if amount == nil, form.faults.isEmpty {
                form.refuse("amount", tr("Amount"), tr("Please enter how much you want to add."))
            }
            let money = Money(amount ?? 1, currency)
            if form.faults.isEmpty, let fault = platform.cardFault(in: money) {
                form.refuse("amount", tr("Amount"), fault)
            }
            return money
        }
        let back = call.site(or: platform.site) + "/me/wallet/top-ups/by/" + URLText.encoded(call.form.attempt)
        let source: CardSource
        if let card = call.form.text("card") ?? (platform.payments.hasGateway ? nil : Self.testCard) {
            source = .token(card, returnURL: back)
        } else if platform.cardPage == nil, platform.acceptsCards {
            source = .checkout(returnURL: back)
        } else {
            return .redirect("/me/wallet?" + call.form.query(Self.names) + "#add")
        }
        let body = JSONInput.object([
            .init(name: "amount", value: .integer(money.amount)),
            .init(name: "currency", value: .string(money.currency.code)),
            .init(name: "source", value: .string(source.name)),
        ])
        let key = try call.key(for: .topUpWallet, body)
        do {
            let answer = try await call.runIdempotent {
                try await platform.topUps.take(money, by: source, once: key, answer: WalletSchemas.answer)
            }
            let onward = source.isCheckout ? "?" + CheckoutView.forward : "#go"
            return .redirect("/me/wallet/top-ups/\(try answer.made(TransferID.self))" + onward)
        } catch let error as DomainError where error.matches(.keyReused) {
            let isClosed = try await call.closeEarlierCheckout(.topUpWallet, platform) { answer in
                try await platform.topUps.look(at: answer.made(), of: call.user()).payment
            }
            let earlier = isClosed ? tr("Your earlier payment is cancelled.") : tr("You have used this form already.")
            let notice = earlier + " " + tr("To add \(MoneyText.short(money)), send the form again")
            throw FormRejection(form: call.form.renewed().withNotice(notice))
        } catch TransactionError.unknown {
            return .redirect("/me/wallet/top-ups/by/\(URLText.encoded(call.form.attempt))")
        } catch {
            throw FormRejection(card: error, call.form) ?? error
        }
    }

    @Sendable private func showTopUp(_ call: PageCall) async throws -> PageReply {
        var topUp = try await CheckoutView.reading(call) {
            try await platform.topUps.look(at: call.id("topUp"), of: call.user())
        }
        let amount = MoneyText.short(topUp.money)
        let payment = try await platform.payments.stored(topUp.payment, of: topUp.user)
        if topUp.status == .processing, let payment, payment.status != .processing {
            // The payment ended between the two reads, and the top-up in the same commit.
            topUp = try await platform.topUps.look(at: topUp.id, of: topUp.user)
        }
        let what = tr("\(amount) for your wallet")
        let now = platform.services.now
        if let page = CheckoutView.page(of: payment, for: what, cancel: tr("Cancel this payment"), at: now, call) {
            return page
        }
        let wallet = ResultView.Link("/me/wallet", tr("Go to your wallet"), isQuiet: topUp.status == .declined)
        var view: ResultView
        switch topUp.status {
        case .succeeded:
            view = ResultView(
                .lit,
                tr("\(amount) is in your wallet"),
                tr("You can give it, or buy tickets with it."),
                [wallet]
            )
        case .declined:
            let text = DeclineText(payment)
            let fields = "amount=\(URLText.encoded(MoneyText.plain(topUp.money)))&currency=\(topUp.money.currency.code)"
            let again = ResultView.Link(
                "/me/wallet?\(fields)#add",
                text.isAboutCard ? tr("Try another card") : tr("Try again")
            )
            view = ResultView(text.isAboutCard ? .red : .off, text.headline, text.lead, [again, wallet])
        case .processing:
            view = ResultView(
                .waiting,
                payment?.bankURL == nil
                    ? tr("We are still confirming your payment") : tr("Your bank wants you to confirm"),
                payment?.bankURL == nil
                    ? tr("Your bank has not answered yet. You can safely close this page.")
                    : tr("Confirm \(amount) on your bank’s page. You will then return here."),
                [wallet]
            )
            if let bank = payment?.bankURL { view = view.leading(to: bank, tr("Continue to your bank")) }
        }
        return view.page()
    }

    /// Finds a top-up by its form's attempt id, for a user who did not receive the response.
    @Sendable private func find(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let attempt = call.part("attempt")
        guard (1...64).contains(attempt.utf8.count) else { throw Problem.notFound() }
        var id: TransferID?
        switch try await platform.requests.outcome(
            caller: user,
            route: Endpoint.topUpWallet.idempotencyScope,
            key: attempt
        ) {
        case .paying(let payment):
            id = TransferID(checking: try await platform.payments.payment(payment, for: user).purpose.id)
        case .begun(let topUp): id = topUp
        case .concluded(.answered(let answer)): id = try answer.made()
        case .concluded(.refused): return .redirect("/me/wallet")
        case .absent, .refunding: break
        }
        if let id { return .redirect("/me/wallet/top-ups/\(id)") }
        return ResultView(
            .waiting,
            tr("We are still checking your payment"),
            tr("We do not know yet whether it was started. Please do not pay again until you see the result here."),
            [
                .init(call.request.uri.path, tr("Check again")),
                .init("/me/wallet", tr("Go to your wallet"), isQuiet: true),
            ]
        ).page(status: .accepted)
    }
}

/// A wallet's balance in one currency.
package struct BalanceRow: Sendable {
    let available: String
    let held: String?
    let incoming: String?
    let debt: String?

    package init(_ balance: Wallets.Balance) {
        let currency = balance.available.currency
        available = MoneyText.exact(balance.available)
        held = balance.held > 0 ? MoneyText.exact(Money(balance.held, currency)) : nil
        incoming = balance.incoming > 0 ? MoneyText.exact(Money(balance.incoming, currency)) : nil
        debt = balance.debt > 0 ? MoneyText.exact(Money(balance.debt, currency)) : nil
    }
}

/// An entry in a wallet's history.
package struct EntryRow: Sendable {
    let text: String
    let address: String?
    let at: Moment
    let amount: String

    package static func rows(_ page: Page<Posting>, _ platform: Platform) async throws -> [EntryRow] {
        let events = try await platform.events.events(page.items.compactMap { $0.entry.counterpart.event })
        let now = platform.services.now
        return page.items.map { posting in
            let entry = posting.entry
            let name = entry.counterpart.event.flatMap { events[$0]?.record.details.name }
            let (text, address): (String, String?) =
                switch entry.kind {
                case _ where entry.label == .writeOff: (tr("Debt written off"), nil)
                case _ where entry.label == .writeOffReversal:
                    (tr("Write-off reversed, because the money came back"), nil)
                case _ where entry.label == .repayment: (tr("Debt repaid"), nil)
                case _ where entry.label == .associateRepayment: (tr("Commission and tax repaid"), "/associate")
                case _ where entry.refersToOrder:
                    (
                        entry.label == .orderTax ? tr("Tax on a helper's work") : tr("A helper's work"),
                        "/orders/\(entry.reference)"
                    )
                case .dispute: (tr("Charged back to your payment method"), nil)
                case .disputeWon: (tr("Chargeback reversed"), nil)
                case .refund where entry.money.amount < 0: (tr("Refunded to your payment method"), nil)
                case .topUp: (tr("Money added"), nil)
                case .donation: (name.map { tr("Gift: \($0)") } ?? tr("Gift: a cause"), "/me/gifts/\(entry.reference)")
                case .refund: (name.map { tr("Refund: \($0)") } ?? tr("Refund"), nil)
                default: (name ?? tr("Payment"), nil)
                }
            let sign = entry.money.amount > 0 ? "+" : ""
            return EntryRow(
                text: text,
                address: address,
                at: Moment(posting.at.instant, now: now),
                amount: sign + MoneyText.exact(entry.money)
            )
        }
    }
}
