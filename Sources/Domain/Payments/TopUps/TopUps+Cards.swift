public import DomainCore
import DomainLedger
public import KVStore

/// Top-ups through the payment gateway.
extension TopUps {
    /// Tops up the caller's wallet from a token or on the gateway's hosted page.
    package func take(
        _ money: Money,
        by source: CardSource,
        once key: RequestKey,
        answer: @Sendable (TopUp) -> RecordedResponse
    ) async throws -> IdempotentResult {
        guard source.isCheckout else {
            return try await take(money, from: source.name, returnURL: source.returnURL, once: key, answer: answer)
        }
        guard let payments else {
            throw DomainError.invalid("/source/type", "unsupported-source", Payments.missingGateway)
        }
        return try await pay(money, from: source, payments, once: key, answer: answer)
    }

    package func pay(
        _ money: Money,
        from source: CardSource,
        _ payments: Payments,
        once key: RequestKey,
        answer: @Sendable (TopUp) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var faults = ValidationErrorCollector()
        if !(1...Money.greatestAmount).contains(money.amount) {
            faults.add("/amount", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        } else {
            try payments.check(money, by: source, &faults)
        }
        try faults.finish()
        let user = key.caller
        let id = TransferID(try await services.ids.mint(at: [Home(of: user)])[0])
        let order = CardOrder(
            payer: user,
            money: money,
            source: source,
            item: try await payments.text(for: user, by: source) { _ in .topUp },
            for: .init(.topUp, id)
        )
        return try await payments.take(order, once: key) { payment, txn in
            try await begin(id, user, money, source.name, payment: payment.id, in: txn)
        } explaining: { reason, refusedKey in
            guard reason == .boundReached else { return nil }
            return limits.refusal(at: refusedKey, of: user)
                ?? DomainError(.conflict, "balance-limit", "The amount exceeds the gateway account's limit.")
        } answer: { payment, txn in
            let key = WalletKeys.topUp(TransferID(payment.purpose.id), of: user)
            guard var topUp = try await txn.record(TopUp.self, at: key)?.record else {
                throw TransactionError.unreadable("a top-up was begun and has no record")
            }
            topUp.nextAction = payment.nextAction
            return answer(topUp)
        }
    }

    /// Returns the top-up, refreshed from the current state of its payment.
    package func look(at known: TopUp, paidBy id: PaymentID) async throws -> TopUp {
        guard known.status == .processing, let payments else { return known }
        let payment = try await payments.payment(id, for: known.user)
        var topUp = known
        if payment.status != .processing {
            let key = WalletKeys.topUp(known.id, of: known.user)
            topUp = try await services.database.snapshot().record(at: key)?.record ?? known
        }
        topUp.nextAction = payment.nextAction
        return topUp
    }
}

/// Applies the outcome of a payment to its top-up. See ``PaymentPurpose``.
public struct TopUpPurpose: PaymentPurpose {
    let services: Services

    public init(_ services: Services) { self.services = services }

    public var kind: Payment.Purpose.Kind { .topUp }

    /// Credits the wallet.
    public func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
        let entry = try await services.mintEntry()
        return { txn in
            try await end(payment, in: txn) { topUp in
                topUp.status = .succeeded
                try await Ledger.resolve(topUp.id, to: .posted(entry), in: txn)
            }
            return .kept
        }
    }

    /// Voids the pending transfer.
    public func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void {
        { txn in
            try await end(payment, in: txn) { topUp in
                topUp.status = .declined
                try await Ledger.resolve(topUp.id, to: .voided, in: txn)
            }
        }
    }

    private func end(
        _ payment: Payment,
        in txn: Transaction,
        _ change: (inout TopUp) async throws -> Void
    ) async throws {
        let key = WalletKeys.topUp(TransferID(payment.purpose.id), of: payment.payer)
        guard var topUp = try await txn.record(TopUp.self, at: key)?.record else {
            throw TransactionError.unreadable("a top-up was begun and has no record")
        }
        try await change(&topUp)
        try TopUpLimits.end(topUp, in: txn)
        txn.put(topUp, at: key)
    }
}
