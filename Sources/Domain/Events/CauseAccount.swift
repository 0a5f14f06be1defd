package import DomainCore
package import DomainLedger
package import KVStore

/// An event's donation account, as used by card payments, refunds, disputes and payouts.
///
/// An event's balance is the sum of several counters in different partitions, and each donation picks one: see
/// ``CauseHomes``. For that reason no other code may create transfers from or to `LedgerAccount.cause`. A
/// `CauseAccount` creates the transfers, and ``Ledger`` applies them. Mint their ids at ``home``.
///
///     let account = CauseAccount(event, currency, in: leg.home)
///
///     // A share of a card payment: pending until the gateway responds.
///     account.checkOpen(in: txn)
///     let share = account.credit(1_250, from: clearing, as: id, .donation, reference: payment)
///     try Ledger.hold(share, since: now, in: txn)
///     // Later:
///     try await Ledger.resolve(id, at: leg.home, to: .posted(entry), in: txn)
///     try account.countDonation(in: txn)
///
///     // A refund, dispute or payout: locate the money, then withdraw it with one transfer per portion.
///     let snapshot = try await services.database.snapshot()
///     guard let portions = try await account.portions(of: 1_250, from: leg.home, in: snapshot)
///     else { …insufficient funds… }
///     let ids = try await services.ids.mint(at: portions.map { _ in account.home })
///     // In the transaction, with `Ledger.post` or `Ledger.hold`:
///     for (portion, id) in zip(portions, ids) {
///         let transfer = account.debit(portion, to: bank, as: TransferID(id), kind, reference: payout)
///         try Ledger.hold(transfer, since: now, in: txn)
///     }
///
/// If another transaction withdraws the money first, this one is refused with `bound-reached`. Recompute the portions
/// and retry.
package struct CauseAccount: Hashable, Sendable {
    package let event: EventID
    package let currency: Currency
    /// The home that receives credits, or nil for the event's own home, which is always open if the event is.
    private let creditHome: Home?

    package init(_ event: EventID, _ currency: Currency, in home: Home? = nil) {
        self.event = event
        self.currency = currency
        creditHome = home
    }

    /// The home for the ids of transfers from and to this account.
    package var home: Home { Home(of: event) }

    /// Counts one donation. Call it in the transaction that posts the donation's transfer.
    package func countDonation(in txn: Transaction) throws(TransactionError) {
        try txn.add(1, to: EventKeys.giftCount(event, in: creditHome).bytes)
    }

    // MARK: Credits

    /// Adds a commit-time check that the event accepts donations in this currency. If it does not, the transaction is
    /// refused with `check-failed`.
    package func checkOpen(in txn: Transaction) {
        txn.check(EventKeys.openCause(event, currency, in: creditHome).bytes, .exists)
    }

    /// Returns a transfer that credits the event with its share of a payment.
    ///
    /// - Parameters:
    ///   - amount: The amount in minor units, at least 1.
    ///   - reference: The id of the record that the transfer belongs to.
    package func credit(
        _ amount: Int64,
        from payer: LedgerAccount,
        as id: TransferID,
        _ kind: Transfer.Kind,
        reference: UInt64,
        isAnonymous: Bool = false
    ) -> Transfer {
        Transfer(
            id: id,
            from: payer,
            to: .cause(event),
            Money(amount, currency),
            kind,
            reference: reference,
            isAnonymous: isAnonymous,
            causeHome: creditHome
        )
    }

    // MARK: Debits

    /// An amount that a single transfer can withdraw.
    package struct Portion: Hashable, Sendable {
        /// The amount in minor units.
        package let amount: Int64
        /// The home whose counter holds the amount.
        package let home: Home

        package init(amount: Int64, home: Home) {
            self.amount = amount
            self.home = home
        }
    }

    /// Returns the balance, which can be negative. Pending payouts and refunds are already deducted, but not the
    /// amounts that must stay in the event, so a payout may be limited to less. See `EventBalance`.
    package func available(in snapshot: Snapshot) async throws(TransactionError) -> Int64 {
        let sum = try await balances(in: snapshot).reduce(Int128(0)) { $0 + Int128($1.amount) }
        return Int64(clamping: sum)
    }

    /// Returns the keys of the counters that add up to the available balance and to the number of donations.
    package func counters(in homes: CauseHomes) -> (balances: [DomainKey], gifts: [DomainKey]) {
        let homes = homes.all
        return (homes.map { balance(in: $0) }, homes.map { EventKeys.giftCount(event, in: $0) })
    }

    private func balances(in snapshot: Snapshot) async throws(TransactionError) -> [Portion] {
        let homes = try await snapshot.homes(of: event).all
        let amounts = try await snapshot.counters(homes.map { balance(in: $0) })
        return zip(homes, amounts).map { Portion(amount: $1, home: $0) }
    }

    private func balance(in home: Home) -> DomainKey { LedgerKeys.balance(of: .cause(event), currency, in: home) }

    /// Locates an amount among the account's counters.
    ///
    /// - Parameters:
    ///   - amount: The amount in minor units, at least 1.
    ///   - origin: The home that received the money being returned, or nil for the event's own. It is preferred if it
    ///     covers the whole amount.
    /// - Returns: The fewest portions that add up to `amount`, or nil if the balance is insufficient.
    package func portions(
        of amount: Int64,
        from origin: Home? = nil,
        in snapshot: Snapshot
    ) async throws(TransactionError) -> [Portion]? {
        let balances = try await balances(in: snapshot).sorted { ($0.amount, $1.home) > ($1.amount, $0.home) }
        let first = origin ?? home
        if balances.contains(where: { $0.home == first && $0.amount >= amount }) {
            return [Portion(amount: amount, home: first)]
        }
        var portions: [Portion] = []
        var missing = amount
        for balance in balances where missing > 0 && balance.amount > 0 {
            let part = min(missing, balance.amount)
            portions.append(Portion(amount: part, home: balance.home))
            missing -= part
        }
        return missing == 0 ? portions : nil
    }

    /// Returns a transfer that withdraws a portion.
    ///
    /// - Parameter reference: The id of the record that the transfer belongs to.
    package func debit(
        _ portion: Portion,
        to payee: LedgerAccount,
        as id: TransferID,
        _ kind: Transfer.Kind,
        reference: UInt64,
        isAnonymous: Bool = false
    ) -> Transfer {
        Transfer(
            id: id,
            from: .cause(event),
            to: payee,
            Money(portion.amount, currency),
            kind,
            reference: reference,
            isAnonymous: isAnonymous,
            causeHome: portion.home == home ? nil : portion.home
        )
    }
}
