package import APIPageFramework
import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// An event's balances, payouts and refunds.
package struct MoneyPages: OrganizerPageGroup {
    package let lookup: OrganizerLookup

    package init(lookup: OrganizerLookup) { self.lookup = lookup }

    package var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/money", for: .users, performing: [.requestPayout], show: show, send: request),
            PageRoute(
                sendingTo: "/organize/{event}/money/{payout}/cancel",
                performing: [.post("/v1/payouts/{payout}/cancel")]
            ) { call in
                let event = try await lookup.event(call).record
                let decision = Payouts.Decision(.cancel, by: try call.user(), isPrivileged: false)
                do {
                    try await call.repeating { _ = try await platform.payouts.decide(call.id("payout"), decision) }
                } catch let error as DomainError where error.matches(.illegalTransition) {
                    // The payout was decided in the meantime; the page shows the result.
                }
                return .redirect("/organize/\(event.id)/money")
            },
        ]
    }

    fileprivate struct Fund: Sendable {
        let title: String
        let received: String
        let refunded: String
        let disputed: String?
        let fees: String?
        /// The income after refunds, chargebacks and fees.
        let net: String
        /// The income that cannot be paid out until the gateway has reported its fee.
        let awaitingFees: String?
        let paidOut: String
        let debtSettled: String?
        /// The balance, which can be negative.
        let available: String
        /// The largest payout, if it is less than the balance.
        let payable: String?
    }

    package struct PayoutRow: Sendable {
        let id: String
        let amount: String
        let when: String
        let account: String
        let state: String
        let tone: String
        let reason: String?
        let canBeCancelled: Bool
    }

    private struct View: Sendable {
        let sign: String
        let debt: String?
        /// The part of the ticket money that buyers can still get back.
        let refundable: String?
        /// The event's funds: gifts and, if there are any, ticket sales.
        let purses: [Fund]
        let deductsFees: Bool
        let hasSales: Bool
        /// The page of the gateway's deposits, if they go to the event's own charity. Such a charity needs no payouts.
        let deposits: String?
        /// The part of the balance that the gateway has already paid to the charity. It cannot be paid out again.
        let banked: String?
        let payouts: [PayoutRow]
        let refunds: [RefundRow]
        let morePayouts: String?
        let moreRefunds: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let user = try call.user()
        let balance = try await platform.refunds.balance(of: event.id, for: user, isPrivileged: false)
        let outlook = try await platform.payouts.outlook(of: event.id)
        let text = { (amount: Int64) in amount > 0 ? MoneyText.exact(Money(amount, event.currency)) : nil }
        let payouts = try await platform.payouts.payouts(
            of: event.id,
            for: user,
            isPrivileged: false,
            call.page(ofList: "payouts", limit: 20)
        )
        let refunds = try await platform.refunds.refunds(
            of: event.id,
            for: user,
            isPrivileged: false,
            call.page(ofList: "refunds", limit: 20)
        )
        let clock = EventTimeFormatter(event, platform.services.now)
        let isPaidDirectly = await platform.siteIdentity().charity == event.organizationID
        let hasSales = balance.sales.received > 0
        let purses =
            [Fund("Gifts", balance.gifts, payable: outlook.payableGifts, event.currency)]
            + (hasSales ? [Fund("Tickets", balance.sales, payable: outlook.payableSales, event.currency)] : [])
        let view = View(
            sign: MoneyText.sign(event.currency),
            debt: isPaidDirectly ? nil : text(balance.debt),
            refundable: text(outlook.refundableSales),
            purses: purses,
            deductsFees: platform.payments.recipientsBearFees,
            hasSales: hasSales,
            deposits: isPaidDirectly ? "/organizations/\(event.organizationID)/books/payouts" : nil,
            banked: isPaidDirectly ? nil : text(outlook.banked),
            payouts: payouts.items.map { PayoutRow($0, clock) },
            refunds: try await RefundRow.rows(refunds.items, clock, in: platform.services.database.snapshot()),
            morePayouts: call.next(payouts, ofList: "payouts"),
            moreRefunds: call.next(refunds, ofList: "refunds")
        )
        var form = call.form
        let saved = try? await platform.profiles.bankAccount(of: event.organizationID, call.actor())
        form.suggest(saved?.account, for: "bankAccount")
        return .page("event-money", view, title: "Money: " + event.details.name, form: form)
    }

    @Sendable private func request(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let order = try call.read { form in
            let amount = form.amount("amount", "Amount", in: event.currency)
            if amount == nil, form.faults.isEmpty { form.refuse("amount", "Amount", "Please fill this in.") }
            let account = form.bankAccount("bankAccount")
            return PayoutOrder(
                from: form.text("from") == "sales" ? .sales : .gifts,
                of: event.id,
                amount ?? 1,
                to: account,
                by: (try? call.user()) ?? event.owner
            )
        }
        let body = JSONInput.array([.string(order.purse.name), .integer(order.amount), .string(order.bankAccount)])
        let key = try call.key(for: .requestPayout.with(event.id), choosing: body)
        let isTestMode = await platform.payouts.isTestMode
        do {
            _ = try await call.runIdempotent {
                try await platform.payouts.request(order, once: key) { PayoutRoutes.answer($0, isTestMode: isTestMode) }
            }
        } catch let error as DomainError where error.matches(.insufficientFunds) {
            var form = call.form.renewed()
            let outlook = try await platform.payouts.outlook(of: event.id)
            let payable = Money(order.purse == .sales ? outlook.payableSales : outlook.payableGifts, event.currency)
            let limit = payable.amount > 0 ? "At most \(MoneyText.exact(payable))" : "Nothing"
            form.refuse("amount", "Amount", "This is more than is available. \(limit) can be paid out now.")
            throw FormRejection(form: form, status: 409)
        } catch let error as DomainError where error.matches(PayoutRoutes.notOver) {
            var form = call.form.renewed()
            form.refuse("from", "From", "Ticket money can be paid out once the event has ended or been closed.")
            throw FormRejection(form: form, status: 409)
        } catch let error as DomainError where error.matches(PayoutRoutes.cancelled) {
            var form = call.form.renewed()
            form.refuse("from", "From", "The event was cancelled, so its ticket money goes back to the buyers.")
            throw FormRejection(form: form, status: 409)
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. The payout will not be requested twice."
            return ConfirmingView("We are requesting the payout", lead, call).reply
        }
        return .redirect("/organize/\(event.id)/money")
    }
}

extension MoneyPages.Fund {
    fileprivate init(_ title: String, _ funds: Refunds.Funds, payable: Int64, _ currency: Currency) {
        let text = { (amount: Int64) in MoneyText.exact(Money(amount, currency)) }
        self.title = title
        received = text(funds.received)
        refunded = text(-funds.refunded)
        disputed = funds.disputed == 0 ? nil : text(-funds.disputed)
        fees = funds.fees == 0 ? nil : text(-funds.fees)
        net = text(funds.received - funds.refunded - funds.disputed - funds.fees)
        awaitingFees = funds.awaitingFees == 0 ? nil : text(funds.awaitingFees)
        paidOut = text(-funds.paidOut)
        debtSettled = funds.debtSettled == 0 ? nil : text(funds.debtSettled)
        available = text(funds.available - funds.overdrawn)
        self.payable = payable < funds.available ? text(payable) : nil
    }
}

extension MoneyPages.PayoutRow {
    package init(_ payout: Payout, _ clock: EventTimeFormatter) {
        id = payout.id.description
        amount = MoneyText.exact(payout.money)
        when = "Requested " + clock.text(payout.made)
        account = payout.bankAccount
        (state, tone) =
            switch payout.status {
            case .requested: ("Awaiting approval", "wait")
            case .approved: ("On its way", "wait")
            case .paid: ("Paid", "good")
            case .rejected: ("Rejected", "bad")
            case .cancelled where payout.isVoided: ("Stopped", "bad")
            case .cancelled: ("Request cancelled", "")
            case .failed: ("Refused by the bank", "bad")
            }
        reason = payout.reason ?? payout.bankReference.map { "Bank reference: " + $0 }
        canBeCancelled = payout.status == .requested
    }
}

extension Form {
    /// Reads the account of a payout. An IBAN is checked and normalized.
    package mutating func bankAccount(_ name: String) -> String {
        let account = required(name, "Bank account", .text(1...100))
        switch IBAN.read(text(name) ?? "") {
        case .valid(let iban): return iban
        case .invalid(let reason): refuse(name, "Bank account", reason)
        case .other: break
        }
        return account
    }
}
