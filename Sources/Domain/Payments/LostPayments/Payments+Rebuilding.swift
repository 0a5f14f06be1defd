import DomainCore
import KVStore

/// Rebuilds the payments that a restore or a recovery has lost, from the ``ChargeMemo`` of their charges.
///
///     charge without a payment ─▶ first commit again, with the intent attached ─▶ settled like any other
///                              └▶ obstacle ─▶ suspense ─▶ assigned or refunded by an administrator
///
/// The first path writes a ``RebuiltCharge``, and the second an ``UnmatchedIntent``. Each commit reads both records, so
/// a charge takes only one path, once. Reconciliation then books the charge's refunds and disputes as usual.
///
/// A payment for promises becomes an ordinary gift if its paddle was lost too. It also does if the payer's first
/// promise was lost, unless they bought the tickets and their party has a paddle.
///
/// A recurring gift lists its customer's charges before it is charged after a loss. Before it saves a card under a new
/// customer, it reads the account's new transactions instead.
///
/// Tickets are rebuilt as an expired hold, which a late payment renews. If their places have been resold, the charge is
/// not refunded automatically, because the organizer may prefer to add a seat.
extension Payments {
    private static let rebuiltSource = "rebuilt"

    /// Books a charge of this ledger whose payment is missing, or was given up because the store did not know of the
    /// charge. Idempotent.
    ///
    /// - Returns: Whether a payment has been rebuilt for the charge, now or earlier. A successful charge that cannot be
    ///   rebuilt is booked to `suspense`. For any other status, nothing is booked.
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The caller must then try again.
    @discardableResult
    func recover(_ intent: PaymentIntent) async throws -> Bool {
        guard intent.status == .succeeded else { return false }
        guard let memo = intent.memo else {
            try await bookUnmatched(intent)
            return false
        }
        let snapshot = try await services.database.snapshot()
        if try await snapshot.rebuiltCharge(intent.id) != nil { return true }
        if try await snapshot.unmatchedIntent(intent.id) != nil { return false }
        do {
            try await rebuild(intent, memo, snapshot)
        } catch let obstacle as RebuildObstacle {
            try await bookUnmatched(intent, because: obstacle)
        } catch let error as DomainError {
            throw GatewayUnavailable(reason: error.detail)
        }
        return try await services.database.snapshot().rebuiltCharge(intent.id) != nil
    }

    private func rebuild(_ intent: PaymentIntent, _ memo: ChargeMemo, _ snapshot: Snapshot) async throws {
        guard let money = intent.money, let named = intent.payment else { return }
        if let known = try await find(named), known.status != .declined {
            if known.intent == intent.id { return }
            throw RebuildObstacle("Its payment has another charge, so the payer may have paid twice.")
        }
        guard let purpose = (try? self.purpose(memo.purpose.kind)) as? any RebuildablePurpose else {
            throw RebuildObstacle("It paid for \(memo.purpose.kind.name) \(memo.purpose.id).")
        }
        try await ledger.requireMatchingMode()
        let payer = try await LostPayer.of(intent, memo, at: matchingGateway(), snapshot)
        let purchase = try await purpose.rebuild(LostCharge(payer: payer.id, money: money, memo: memo), snapshot)
        var order = order(for: purchase, money, payer)
        if memo.keepsCard || memo.occurrence != nil {
            order.keepsCard = memo.keepsCard
            order.keptCard = intent.keptCard
        }
        let payment = try await payment(for: order, chargedBy: intent.id, naming: named, begun: memo.begun)
        let isWritten = try await services.database.transact { txn in
            guard try await txn.rebuiltCharge(intent.id) == nil, try await txn.unmatchedIntent(intent.id) == nil else {
                return false
            }
            try await write(payment, purchase, payer, RebuiltCharge(payment.id), of: intent.id, in: txn)
            try await txn.recordLostPayment(begun: memo.begun)
            return true
        }.value
        if isWritten { _ = try await refresh(payment, intent) }
    }

    func order(for purchase: RebuiltPurchase, _ money: Money, _ payer: LostPayer) -> CardOrder {
        var order = CardOrder(payer: payer.id, money: money, source: Self.rebuiltSource, for: purchase.purpose)
        order.giftPart = purchase.giftPart
        return order
    }

    /// Returns a processing payment with the intent attached. It gets the id that the intent names, if that id is free.
    func payment(
        for order: CardOrder,
        chargedBy intent: String,
        naming named: PaymentID,
        begun: Instant
    ) async throws -> Payment {
        let isTaken = try await find(named) != nil
        let id = isTaken ? PaymentID(try await services.ids.mint(at: [Home(of: order.payer)])[0]) : named
        var payment = Payment(id: id, order, begun: begun, firstPoll: services.now.advanced(by: .seconds(5)))
        payment.intent = intent
        payment.fees = fees(for: order)
        return payment
    }

    /// Writes a rebuilt payment with its payer, its purchase and its link. The payment is settled in a later commit.
    func write(
        _ payment: Payment,
        _ purchase: RebuiltPurchase,
        _ payer: LostPayer,
        _ link: RebuiltCharge,
        of intent: String,
        in txn: Transaction
    ) async throws {
        try await payer.write(in: txn)
        try await insert(payment, in: txn)
        try await purchase.write(payment, txn)
        try txn.insert(link, at: RebuiltCharge.key(intent))
    }
}
