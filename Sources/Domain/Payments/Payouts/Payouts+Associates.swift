package import DomainCore
import DomainLedger
package import KVStore

/// Payouts of associates' earnings. Administrators decide on them as they do on events' payouts.
///
/// An associate's account has no floor, so each step reads the balance in its transaction.
extension Payouts {
    /// The number of an associate's requested payouts that one reversal can void. `approve` refuses any others.
    private static let maxVoided = 50

    /// Requests a payout of a user's earnings and holds the money.
    ///
    /// - Returns: The outcome. Refusal: `insufficient-funds`.
    /// - Throws: ``DomainError`` `invalid`; or ``TransactionError``.
    package func requestEarnings(
        _ money: Money,
        to bankAccount: String,
        once key: RequestKey,
        answer: (Payout) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(money.amount, bankAccount)
        let user = key.caller
        let home = Home(of: key.caller)
        let ids = try await services.ids.mint(at: [home, home])
        let id = PayoutID(ids[0])
        let transferID = TransferID(ids[1])
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.payout, id)) { txn in
            let payable = max(0, try await txn.payableEarnings(of: user, money.currency))
            guard money.amount <= payable else {
                let detail = "At most \(payable) minor units of \(money.currency) can be paid out."
                throw DomainError(.conflict, DomainError.refundUnfunded.code, detail)
            }
            let now = try await txn.now()
            let payout = Payout(ofAssociate: user, id: id, money, to: bankAccount, transfer: transferID, made: now)
            let transfer = Transfer(
                id: transferID,
                from: .associate(user),
                to: .platform(.bank, home),
                money,
                .payout,
                reference: id.rawValue
            )
            try Ledger.hold(transfer, since: now, in: txn)
            try await txn.insert(payout)
            try await recordRequest(of: payout, nil, in: txn)
            try AssociatePayoutChanged(payout).schedule(at: now, in: txn)
            return .concluded(.answered(answer(payout)))
        } explaining: { _, _ in
            nil
        }
        guard case .concluded(let conclusion) = runResult.progress else {
            throw TransactionError.unreadable("a payout is recorded as begun")
        }
        return IdempotentResult(conclusion, isReplay: runResult.isReplay, at: runResult.at)
    }

    @inline(never)
    private func validate(_ amount: Int64, _ bankAccount: String) throws(DomainError) {
        var faults = ValidationErrorCollector()
        if !(1...Money.greatestAmount).contains(amount) {
            faults.add("/amount", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        }
        faults.check("/bankAccount", bankAccount, characters: 1...100)
        try faults.finish()
    }

    /// Returns an associate's payouts, newest first.
    package func payouts(ofAssociate user: UserID, _ page: PageRequest) async throws -> Page<Payout> {
        let found: Page<Stored<Payout>> = try await services.database.snapshot()
            .records(under: PayoutKeys.payouts(ofAssociate: user), page)
        return found.map(\.record)
    }

    func apply(_ decision: Decision, to known: Payout, of associate: UserID) async throws -> Payout {
        let releasesMoney = decision.step == .approve || decision.step == .pay
        let risks = try await risks(of: known, before: decision.step, services.database.snapshot())
        let entries = try await services.mintEntries(known.transfers.count)
        return try await services.database.transact { txn in
            let old = try await admit(decision, toPayoutAt: known.key, in: txn)
            var payout = old
            guard try payout.take(decision.step) else { return payout }
            if releasesMoney, try await txn.payableEarnings(of: associate, payout.money.currency) < 0 {
                try await decision.proceed(with: payout, despite: .earningsUncovered, txn)
            }
            try payout.accept(risks, by: decision)
            decision.record(in: &payout)
            try await record(decision, on: payout, nil, in: txn)
            try await Self.store(payout, replacing: old, entries: entries, in: txn)
            try AssociatePayoutChanged(payout).schedule(at: try await txn.now(), in: txn)
            return payout
        }.value
    }

    /// Returns whether an associate has an open or paid payout in a currency.
    package static func hasPaidOut(
        toAssociate user: UserID,
        _ currency: Currency,
        in txn: Transaction
    ) async throws -> Bool {
        try await txn.allRecords(Payout.self, under: PayoutKeys.payouts(ofAssociate: user))
            .contains { !$0.record.status.isUndone && $0.record.money.currency == currency }
    }

    /// Voids an associate's requested payouts, newest first, until the remaining payouts are covered. If that is not
    /// enough, the admins are warned of the approved ones.
    ///
    /// - Parameter refund: The amount that a refund is about to take in this transaction. Nil after a chargeback, which
    ///   has already lowered the balance.
    package static func voidUncovered(
        ofAssociate user: UserID,
        _ currency: Currency,
        beforeRefundOf refund: Int64? = nil,
        in txn: Transaction
    ) async throws {
        var balance = try await txn.payableEarnings(of: user, currency) - (refund ?? 0)
        let reason = refund == nil ? "A chargeback has taken the money." : "A refund has lowered the balance."
        guard balance < 0 else { return }
        let payouts = try await txn.allRecords(Payout.self, under: PayoutKeys.payouts(ofAssociate: user))
            .map(\.record).filter { $0.money.currency == currency }
        for old in payouts.filter({ $0.status == .requested }).prefix(maxVoided) {
            guard balance < 0 else { return }
            var payout = old
            balance += payout.money.amount
            payout.void(because: reason)
            try await store(payout, replacing: old, entries: [], in: txn)
            try AssociatePayoutChanged(payout).schedule(at: try await txn.now(), in: txn)
        }
        guard balance < 0 else { return }
        for payout in payouts where payout.status == .approved { try await txn.warnOfUncovered(payout) }
    }
}

extension RecordView {
    /// Returns an associate's balance less any debt of their wallet. Open payouts are already deducted, so a negative
    /// result means that they are not covered.
    func payableEarnings(of user: UserID, _ currency: Currency) async throws(TransactionError) -> Int64 {
        let earnings = try await balance(of: .associate(user), currency)
        let wallet = try await balance(of: .wallet(user), currency)
        return Int64(clamping: Int128(earnings) + Int128(min(0, wallet)))
    }
}

extension DomainError {
    static let earningsUncovered = DomainError(
        .conflict,
        payoutUncovered.code,
        "The associate no longer has this money, or owes a part of it. Do not send it."
    )
}
