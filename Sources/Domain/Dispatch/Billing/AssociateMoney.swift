package import DomainAccounts
package import DomainCore
import DomainLedger
package import DomainPayments
import KVStore

/// A transfer from an associate's wallet that lowers their debt.
package struct AssociateRepayment: Hashable, Sendable {
    package let id: TransferID
    package let money: Money
    /// The associate's balance afterwards, in minor units. It is 0 or negative.
    package let balance: Int64
    package let at: Instant
}

/// Settles an associate's balance: a payout if it is positive, a repayment if it is negative.
package struct AssociateMoney: Sendable {
    private let services: Services
    private let payouts: Payouts

    init(_ services: Services, payouts: Payouts) {
        self.services = services
        self.payouts = payouts
    }

    /// Requests a payout and holds its money. Administrators decide on it through ``Payouts``.
    ///
    /// - Returns: The outcome. Refusal: `insufficient-funds`.
    /// - Throws: ``DomainError`` `not-found` if the actor has never been an associate, or `invalid`; or a store error.
    package func requestPayout(
        _ money: Money,
        bankAccount: String,
        by actor: Actor,
        once key: RequestKey,
        answer: (Payout) -> RecordedResponse
    ) async throws -> IdempotentResult {
        precondition(key.caller == actor.user, "the caller must be the associate")
        try await requireAssociate(actor.user)
        return try await payouts.requestEarnings(money, to: bankAccount, once: key, answer: answer)
    }

    /// Lists the actor's payouts, newest first.
    package func payouts(of actor: Actor, _ page: PageRequest) async throws -> Page<Payout> {
        try await payouts.payouts(ofAssociate: actor.user, page)
    }

    /// Lists the posted changes of the actor's balance, newest first.
    package func entries(of actor: Actor, _ page: PageRequest) async throws -> Page<AssociateEntry> {
        try await services.database.snapshot().associateEntries(of: actor.user, page)
    }

    /// Repays a debt from the actor's wallet.
    ///
    /// - Returns: The outcome. Refusals: `no-debt` if less is owed, `insufficient-funds`.
    /// - Throws: ``DomainError`` `not-found` if the actor has never been an associate, or `invalid`; or a store error.
    package func repay(
        _ money: Money,
        by actor: Actor,
        once key: RequestKey,
        answer: (AssociateRepayment) -> RecordedResponse
    ) async throws -> IdempotentResult {
        guard (1...Money.greatestAmount).contains(money.amount) else {
            throw DomainError.invalid(
                "/amount",
                "out-of-range",
                "must be from 1 to \(Money.greatestAmount) minor units"
            )
        }
        let user = actor.user
        try await requireAssociate(user)
        let id = TransferID(try await services.ids.mint(at: [Home(of: user)])[0])
        return try await Requests(services).run(key, .init(.associateRepayment, id)) { txn in
            let debt = max(0, -(try await txn.associateBalance(of: user, in: money.currency)))
            guard money.amount <= debt else {
                throw DomainError(.conflict, "no-debt", "The debt is \(debt) minor units of \(money.currency).")
            }
            let kind = Transfer.NamedKind.labelledKind
            let transfer = Transfer(
                id: id,
                from: .wallet(user),
                to: .associate(user),
                money,
                kind,
                reference: id.rawValue
            ).labelled(.associateRepayment)
            try Ledger.post(transfer, in: txn)
            try await txn.noteMovement(ofAssociate: transfer)
            return answer(
                AssociateRepayment(id: id, money: money, balance: money.amount - debt, at: try await txn.now())
            )
        } explaining: { reason, _ in
            reason == .boundReached ? .walletTooLow : nil
        }
    }

    /// Throws `not-found` unless the user is or was an associate. A former associate can still settle their balance.
    private func requireAssociate(_ user: UserID) async throws {
        let snapshot = try await services.database.snapshot()
        guard try await snapshot.associate(user) == nil else { return }
        if try await snapshot.associateBalances(of: user).isEmpty { throw DomainError.notFound }
    }
}
