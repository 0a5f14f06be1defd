package import DomainAccounts
package import DomainCore
import DomainLedger
package import DomainPayments
import KVStore

/// A refund of an order, with its credit note.
package struct OrderRefund: Hashable, Sendable {
    package let refund: Refund
    package let creditNote: Invoice
    /// Whether the reader may see the commission and the earnings.
    package let showsEarnings: Bool
}

/// Refunds orders to the source of their payment. A cash refund is booked here, but somebody must hand the money back.
package struct OrderRefunds: Sendable {
    private let context: DispatchContext
    private let refunds: Refunds

    init(_ context: DispatchContext, refunds: Refunds) {
        self.context = context
        self.refunds = refunds
    }

    /// Refunds an order in full or in part. For managers, and for admins if the seller is the site's own charity.
    ///
    /// - Parameter amount: Nil for all that has not been refunded.
    /// - Returns: The outcome. Refusals: `not-paid`, `refund-too-large`, `disputed`, `insufficient-funds`,
    ///   `requester-erased`.
    /// - Throws: ``DomainError`` `not-found`, `forbidden`, `invalid`; or a store error.
    package func refund(
        _ id: OrderID,
        amount: Int64?,
        reason: String?,
        by actor: Actor,
        once key: RequestKey,
        answer: (OrderRefund) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Self.validate(amount, reason)
        let snapshot = try await context.services.database.snapshot()
        let requester = try await managedOrder(id, actor, snapshot).requester
        return try await refunds.giveBack(to: requester, once: key) { txn in
            let order = try await managedOrder(id, actor, txn)
            return try plan(order, amount, reason, isErased: try await txn.isErased(requester))
        } reverse: { refund, txn in
            let transfers = try await OrderPurpose(context: context).reverse(for: refund, by: actor.user, in: txn)
            try await Self.requireFunds(for: transfers, of: refund, in: txn)
            return transfers
        } answer: { refund, txn in
            answer(try await Self.withCreditNote(refund, txn))
        }
    }

    /// Lists an order's refunds, oldest first. For its parties and managers.
    ///
    /// - Throws: `not-found`, or a store error.
    package func list(
        of id: OrderID,
        for actor: Actor,
        _ page: PageRequest = PageRequest()
    ) async throws -> Page<OrderRefund> {
        let snapshot = try await context.services.database.snapshot()
        let (order, role) = try await snapshot.order(id, for: actor, context)
        let list = BillingKeys.creditNotes(of: id)
        let notes = try await snapshot.page(Invoice.creditNotes, under: list, page).map(\.record)
        let ids = notes.items.compactMap(\.correction).map { (id: $0.refund, payer: order.record.requester) }
        let found = try await snapshot.refunds(ids)
        guard found.count == notes.items.count else { throw TransactionError.unreadable("a credit note has no refund") }
        let disclosure = try await snapshot.clientDisclosure(of: order.record, to: role)
        let items = zip(found, notes.items).map {
            OrderRefund(refund: $0.record, creditNote: $1.showing(disclosure), showsEarnings: role != .requester)
        }
        return Page(items: items, places: notes.places, next: notes.next)
    }

    /// Returns a refund of an order with its credit note. Checks no access.
    package func withCreditNote(_ refund: Refund) async throws -> OrderRefund {
        try await Self.withCreditNote(refund, context.services.database.snapshot())
    }

    private static func withCreditNote(_ refund: Refund, _ view: some RecordView) async throws -> OrderRefund {
        let key = BillingKeys.creditNote(of: OrderID(refund.purpose.id), for: refund.id)
        guard let entry = try await view.record(InvoiceEntry.self, at: key)?.record,
            let note = try await view.record(Invoice.self, at: entry.invoiceKey)?.record
        else { throw TransactionError.unreadable("refund \(refund.id) has no credit note") }
        return OrderRefund(refund: refund, creditNote: note, showsEarnings: true)
    }

    /// Refuses to return money that has been paid out, unless the seller is the site's own charity. A debt from cash
    /// orders alone does not stand in the way.
    ///
    /// - Parameter transfers: The transfers to the requester, which are not posted yet.
    private static func requireFunds(for transfers: [Transfer], of refund: Refund, in txn: Transaction) async throws {
        let currency = refund.money.currency
        guard let transfer = transfers.first(where: { $0.label == .order }), case .associate(let user) = transfer.debit,
            try await txn.associateBalance(of: user, in: currency) < transfer.money.amount,
            try await !txn.hasTrustedSeller(txn.order(paidBy: refund.purpose)),
            try await Payouts.hasPaidOut(toAssociate: user, currency, in: txn)
        else { return }
        throw DomainError.earningsPaidOut(refundingTo: refund.target)
    }

    private func managedOrder(_ id: OrderID, _ actor: Actor, _ view: some RecordView) async throws -> Order {
        guard let order = try await view.order(id)?.record else { throw DomainError.notFound }
        if try await context.organizers.mayOrganize(actor.user, for: order.organization, in: view) { return order }
        guard order.party(actor.user) == nil else { throw DomainError.forbidden }
        guard actor.isAdmin else { throw DomainError.notFound }
        guard try await view.hasTrustedSeller(order) else { throw DomainError.onlySellerRefunds }
        return order
    }

    @inline(never) private func plan(
        _ order: Order,
        _ amount: Int64?,
        _ reason: String?,
        isErased: Bool
    ) throws -> SaleRefund {
        guard order.billing.invoice != nil, let payment = order.billing.payment else { throw DomainError.notPaid }
        guard order.billing.disputed == 0 else { throw DomainError.disputed }
        let money = Money(amount ?? order.billing.refundable, order.bill.currency)
        guard money.amount > 0, money.amount <= order.billing.refundable else { throw DomainError.refundTooLarge }
        if payment.method == .wallet, isErased {
            throw DomainError(.conflict, "requester-erased", "The requester has deleted their account and its wallet.")
        }
        let step = payment.method == .card ? refunds.payments.step(of: money.currency) : 1
        guard amount == nil || money.amount.isMultiple(of: step) else {
            let detail = "must be a multiple of \(step) minor units, because it goes to a card"
            throw DomainError.invalid("/amount", "unsupported-amount", detail)
        }
        return SaleRefund(
            money,
            to: order.requester,
            of: .init(.order, order.id),
            paidBy: payment.id,
            isCash: payment.method == .cash,
            reason: isErased ? nil : reason
        )
    }

    @inline(never) private static func validate(_ amount: Int64?, _ reason: String?) throws(DomainError) {
        var faults = ValidationErrorCollector()
        if let amount, !(1...Money.greatestAmount).contains(amount) {
            faults.add("/amount", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        }
        if let reason { faults.check("/reason", reason, characters: 1...500, lines: true) }
        try faults.finish()
    }
}

extension DomainError {
    fileprivate static let onlySellerRefunds = DomainError(
        .forbidden,
        "forbidden",
        "Only the seller's managers can refund this order. Ask one, or refund a card payment in the gateway's dashboard."
    )

    fileprivate static func earningsPaidOut(refundingTo target: Refund.Target) -> DomainError {
        let detail =
            "The helper has requested or received a payout, so their balance does not cover this refund. "
            + "Ask them to cancel an open payout, or try again when they have earned more."
        let forCard = " An admin of the site can also refund the payment in the gateway's dashboard."
        return DomainError(.conflict, "insufficient-funds", target == .card ? detail + forCard : detail)
    }
}
