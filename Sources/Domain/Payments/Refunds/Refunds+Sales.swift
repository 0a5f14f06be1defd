package import DomainCore
package import DomainLedger
package import KVStore

/// A purpose whose money goes to accounts that belong to no event, and which books the reversals itself. The orders of
/// associates' services are such a purpose, and tickets are not.
///
/// The seller's share of a payment is the unrefunded amount. The seller's accounts may go below zero, so a chargeback
/// or a refund made at the gateway never fails for lack of funds. The capability may still refuse a refund that a user
/// requests.
package protocol SellerPurpose: PaymentPurpose {
    /// Records a refund that was made at the gateway.
    ///
    /// - Returns: The transfers to the gateway's clearing account, for the caller to post.
    func reverse(for refund: Refund, in txn: Transaction) async throws -> [Transfer]

    /// Moves an amount to the gateway's clearing account, or back if it is negative.
    func changeChargeback(of payment: Payment, by amount: Int64, in txn: Transaction) async throws

    /// Returns whether a user manages the sale, and may therefore see its refunds.
    func isManaged(_ purpose: Payment.Purpose, by user: UserID, in snapshot: Snapshot) async throws -> Bool
}

/// A request to refund a sale of a ``SellerPurpose`` to its source.
package struct SaleRefund: Sendable {
    let payer: UserID
    let purpose: Payment.Purpose
    let money: Money
    /// The card payment, or nil if the sale was paid from a wallet or in cash.
    let payment: PaymentID?
    let isCash: Bool
    let reason: String?
    private(set) var isExternal = false

    package init(
        _ money: Money,
        to payer: UserID,
        of purpose: Payment.Purpose,
        paidBy payment: PaymentID?,
        isCash: Bool,
        reason: String?
    ) {
        self.money = money
        self.payer = payer
        self.purpose = purpose
        self.payment = payment
        self.isCash = isCash
        self.reason = reason
    }

    init(external money: Money, of payment: Payment) {
        self.init(money, to: payment.payer, of: payment.purpose, paidBy: payment.id, isCash: false, reason: nil)
        isExternal = true
    }
}

extension Refunds {
    /// Refunds a sale, once per request key. All closures run inside transactions.
    ///
    /// - Parameters:
    ///   - plan: Checks the request and returns the refund to make.
    ///   - reverse: Records the refund, and returns the transfers to the payer, which are then posted or held.
    /// - Returns: The outcome. Refusals: `refund-too-large`, `disputed`, `not-paid`, and those from the closures.
    package func giveBack(
        to payer: UserID,
        once key: RequestKey,
        plan: (Transaction) async throws -> SaleRefund,
        reverse: (Refund, Transaction) async throws -> [Transfer],
        answer: (Refund, Transaction) async throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        let once = IdempotentRequest(database: services.database, key: key)
        let id = RefundID(try await services.ids.mint(at: [Home(of: payer)])[0])
        let runResult = try await once.run(.init(.refund, id)) { txn in
            let refund = try await begin(try await plan(txn), id, in: txn) { try await reverse($0, txn) }
            guard refund.status == .succeeded else { return .begun }
            return .concluded(.answered(try await answer(refund, txn)))
        } explaining: { _, _ in
            nil
        }
        return try await finish(runResult, once, answer: answer)
    }

    func begin(
        _ sale: SaleRefund,
        _ id: RefundID,
        in txn: Transaction,
        reverse: (Refund) async throws -> [Transfer]
    ) async throws -> Refund {
        var charge: Payment?
        if let payment = sale.payment {
            charge = try await addRefund(sale.money.amount, to: payment, of: sale.payer, in: txn) { _ in sale.isExternal
            }
        }
        let now = try await txn.now()
        var refund = Refund(sale, id: id, charge, begun: now, firstPoll: firstPoll(after: now))
        let transfers = try await reverse(refund)
        refund.shares = [
            Refund.Share(event: nil, purse: .sales, amount: sale.money.amount, transfers: transfers.map(\.id))
        ]
        for transfer in transfers { try Self.move(transfer, for: refund, in: txn) }
        try await Self.write(refund, in: txn)
        return refund
    }
}
