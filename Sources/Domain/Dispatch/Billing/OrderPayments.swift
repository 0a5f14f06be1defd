package import DomainAccounts
package import DomainCore
import DomainLedger
package import DomainPayments
import KVStore

/// How a requester pays an order.
package enum OrderPaymentSource: Hashable, Sendable {
    case wallet
    case card(CardSource)
    /// The requester hands the money to the associate, who confirms it.
    case cash
}

/// Pays orders. Every payment method reads and rewrites the order, so of two concurrent attempts only one takes effect.
package struct OrderPayments: Sendable {
    private let context: DispatchContext
    private let payments: Payments

    init(_ context: DispatchContext, payments: Payments) {
        self.context = context
        self.payments = payments
    }

    /// Pays an order, or announces cash. For its requester.
    ///
    /// - Parameters:
    ///   - seen: The total without a tip that the requester has seen, or nil to accept any.
    ///   - answer: Builds the response. The order is closed, unless the gateway or the associate has yet to confirm the
    ///     payment.
    /// - Returns: The outcome. Refusals: `already-paid`, `payment-in-progress`, `illegal-transition`, `cash-disputed`,
    ///   `insufficient-funds`, `bill-changed`, and those of a card payment.
    /// - Throws: ``DomainError`` `not-found`, `forbidden`, `invalid`; ``GatewayUnavailable``; or a store error.
    package func pay(
        _ id: OrderID,
        with source: OrderPaymentSource,
        tip: Int64,
        seen: Int64? = nil,
        by actor: Actor,
        once key: RequestKey,
        answer: (OrderView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Self.validate(tip: tip)
        if case .card(let card) = source {
            return try await pay(id, by: card, tip: tip, seen: seen, by: actor, once: key, answer: answer)
        }
        return try await Requests(context.services).run(key, .init(.changedOrder, id)) { txn in
            var editor = try await OrderEditor(try await ownOrder(id, actor, txn), context, in: txn)
            try Self.requirePayable(editor.order, isCash: source == .cash, at: editor.now)
            try Self.requireNotRaised(editor.order, above: seen)
            let isRepeated = editor.order.billing.payment?.status == .awaitingCash && editor.order.bill.tip == tip
            editor.order.billing.bill.tip = tip
            if source == .wallet {
                try await editor.close(paidBy: .wallet, .paid, by: actor.user)
            } else if !isRepeated {
                editor.order.billing.payment = OrderPayment(.cash, .awaitingCash, at: editor.now)
                try editor.take(.cashOffered, by: actor.user)
            }
            try await editor.save()
            return answer(try await txn.orderView(of: editor.order, as: .requester))
        } explaining: { reason, refused in
            let isWallet = LedgerAccount.wallet(actor.user).hasBalance(at: refused)
            return reason == .boundReached ? isWallet ? .walletTooLow : .orderBalanceLimit : nil
        }
    }

    private func pay(
        _ id: OrderID,
        by card: CardSource,
        tip: Int64,
        seen: Int64?,
        by actor: Actor,
        once key: RequestKey,
        answer: (OrderView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let known = try await ownOrder(id, actor, context.services.database.snapshot())
        var bill = known.bill
        bill.tip = tip
        if known.status == .unpaid, !known.awaitsMinutes { try check(bill.money, by: card) }
        let charge = CardOrder(
            payer: actor.user,
            money: bill.money,
            source: card,
            item: known.terms.serviceName,
            for: .init(.order, id)
        )
        return try await payments.take(charge, once: key) { payment, txn in
            var editor = try await OrderEditor(try await ownOrder(id, actor, txn), context, in: txn)
            // The amount is final and checked only if the order was already unpaid in the snapshot.
            try Self.requirePayable(known.status == .unpaid ? editor.order : known, isCash: false, at: editor.now)
            guard editor.order.bill.gross == bill.gross else { throw DomainError.billChanged }
            try Self.requireNotRaised(editor.order, above: seen)
            try editor.take(.paymentBegan, by: actor.user)
            editor.order.billing.bill.tip = tip
            editor.order.billing.payment = OrderPayment(.card, .processing, at: editor.now, id: payment.id)
            try await editor.save()
        } explaining: { _, _ in
            nil
        } answer: { payment, txn in
            var order = try await txn.order(paidBy: payment.purpose)
            order.billing.payment?.nextAction = payment.nextAction
            return answer(try await txn.orderView(of: order, as: .requester))
        }
    }

    /// Records whether cash was received. For the associate, or a manager who is not the requester. A first denial
    /// disputes the cash. A manager who is not a party to the order can deny it again, which leaves the order to be
    /// paid anew. The associate can confirm the cash even after a denial, and a manager can confirm it only for a trusted
    /// seller (the site's own charity).
    ///
    /// - Parameters:
    ///   - tip: Nil for the tip that the requester has announced, if any.
    ///   - seen: The total without a tip that the user has seen, or nil to accept any.
    /// - Returns: The outcome. Refusals: `already-paid`, `payment-in-progress`, `illegal-transition`, `bill-changed`.
    /// - Throws: ``DomainError`` `not-found`, `forbidden`, `invalid`; or a store error.
    package func confirmCash(
        _ id: OrderID,
        received: Bool,
        tip: Int64?,
        seen: Int64? = nil,
        by actor: Actor,
        once key: RequestKey,
        answer: (OrderView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Self.validate(tip: tip ?? 0)
        return try await Requests(context.services).run(key, .init(.changedOrder, id)) { txn in
            let (found, role) = try await txn.order(id, for: actor, context)
            guard role != .requester else { throw DomainError.forbidden }
            try Self.requireUnpaid(found.record, as: role)
            var editor = try await OrderEditor(found.record, context, in: txn)
            if received {
                try Self.requireNotRaised(editor.order, above: seen)
                try await editor.confirmCash(tip: tip, by: actor.user, as: role)
            } else {
                try await editor.denyCash(by: actor.user, as: role)
            }
            try await editor.save()
            return answer(try await txn.orderView(of: editor.order, as: role))
        } explaining: { reason, _ in
            reason == .boundReached ? .orderBalanceLimit : nil
        }
    }

    /// Returns the order's latest card payment, asking the gateway if it has not ended. Show it only to the requester.
    package func cardPayment(of order: Order) async throws -> Payment? {
        guard let id = order.billing.payment?.id else { return nil }
        return try await payments.payment(id, for: order.requester)
    }

    // MARK: Checks

    private func ownOrder(_ id: OrderID, _ actor: Actor, _ view: some RecordView) async throws -> Order {
        let (found, role) = try await view.order(id, for: actor, context)
        guard role == .requester else { throw DomainError.forbidden }
        return found.record
    }

    @inline(never) private func check(_ money: Money, by card: CardSource) throws {
        var faults = ValidationErrorCollector()
        try payments.check(
            money,
            by: card,
            source: "/source/type",
            amount: "/source/type",
            currency: "/source/type",
            &faults
        )
        try faults.finish()
    }

    @inline(never) private static func validate(tip: Int64) throws(DomainError) {
        guard !BillPrices.fees.contains(tip) else { return }
        throw .invalid("/tip", "out-of-range", "must be from 0 to \(BillPrices.fees.upperBound) minor units")
    }

    /// Nobody pays, or confirms cash for, more than the total that they have seen.
    @inline(never) private static func requireNotRaised(_ order: Order, above seen: Int64?) throws(DomainError) {
        if let seen, order.bill.total - order.bill.tip > seen { throw .billChanged }
    }

    @inline(never) private static func requireUnpaid(_ order: Order, as role: Order.Role) throws(DomainError) {
        switch order.status {
        case .unpaid where order.awaitsMinutes:
            throw DomainError(.conflict, "illegal-transition", "A manager must first state how long the work took.")
        case .unpaid: return
        case .processing:
            throw DomainError(.conflict, "payment-in-progress", "A card payment of the order is under way.")
        case .closed: throw DomainError(.conflict, "already-paid", "The order is paid or waived already.")
        case .accepted, .arrived, .started, .cancelled: throw order.illegalTransition(for: role)
        }
    }

    @inline(never) private static func requirePayable(_ order: Order, isCash: Bool, at now: Instant) throws(DomainError)
    {
        try requireUnpaid(order, as: .requester)
        if isCash, order.billing.payment?.status == .disputed { throw .cashDisputed }
        if !isCash, let until = order.cashAwaitedUntil, now < until {
            let detail =
                "The associate has been asked to confirm cash. If they do not, pay another way from \(until) on."
            throw DomainError(.conflict, "payment-in-progress", detail)
        }
    }
}

extension Order {
    /// Announced cash excludes other payments until this time, so that the requester does not pay twice. It ends so
    /// that an associate who never answers cannot keep the order unpaid.
    package var cashAwaitedUntil: Instant? {
        guard let payment = billing.payment, payment.status == .awaitingCash else { return nil }
        return payment.at.advanced(by: .seconds(terms.rules.paymentSeconds))
    }
}

extension DomainError {
    static let walletTooLow = DomainError(.conflict, "insufficient-funds", "The wallet balance is too low.")

    static let billChanged = DomainError(.conflict, "bill-changed", "The bill has just changed. Nothing was paid.")

    static let orderBalanceLimit = DomainError(
        .conflict,
        "balance-limit",
        "The amount exceeds an account's balance limit."
    )

    fileprivate static let cashDisputed = DomainError(
        .conflict,
        "cash-disputed",
        "The cash payment is disputed. A manager decides."
    )
}
