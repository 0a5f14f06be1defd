import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

extension Table {
    static let accountSums = Table.extended(340)
}

/// A change of the gateway's balance that is neither an event's money nor an ``AccountMovement``.
package struct AccountSum: Sendable {
    package enum Kind: Sendable {
        /// Part of the balance before the ledger's first payment.
        case opening
        /// Another system's charge, refund or chargeback.
        case otherIncome
        /// The fee of other income.
        case fee
        /// One currency's side of a converted payment.
        case conversion
        /// Any other change, such as a reserve.
        case other
    }

    package let kind: Kind
    /// The change of the gateway's balance. It is negative if the balance falls.
    package let money: Money
    package let created: Instant
}

extension Reconciliation {
    /// Passes new ``AccountSum``s and ``OrderMovement``s, and then the gateway's balance, to the books of the site's
    /// charity. Takes at least one step, even after the deadline.
    ///
    /// - Returns: False if time ran out, or if another run has entered new movements.
    func passOnSums(until deadline: Instant) async throws -> Bool {
        if keepers.isEmpty { return true }
        while true {
            let snapshot = try await services.database.snapshot()
            guard let charity = try await snapshot.siteCharity(), let begin = try await progress(in: snapshot).begin
            else { return true }
            let queue = ListCursor(pageSize: Self.batchSize) {
                try await snapshot.page(BalanceEntry.toSum, under: BalanceEntry.toSumKey, $0)
            }
            let entries = try await queue.page(PageRequest(limit: Self.batchSize)).items
            let orders = try await snapshot.unbookedOrderMovements().batch
            if entries.isEmpty, orders.isEmpty { return try await passOnBalance(to: charity, at: snapshot) }
            if !entries.isEmpty { try await passOnSums(of: entries.map(\.record), to: charity, begin: begin) }
            for keeper in keepers where !orders.isEmpty {
                _ = try await services.database.transact { try await keeper.book(orders: orders, for: charity, in: $0) }
            }
            if services.now >= deadline { return false }
        }
    }

    private func passOnSums(of entries: [BalanceEntry], to charity: OrganizationID, begin: Instant) async throws {
        _ = try await services.database.transact { txn in
            guard try await txn.siteCharity() == charity else { return }
            var due: [AccountSum] = []
            for old in entries where try await txn.record(at: ReconciliationKeys.entry(old.id))?.record == old {
                var entry = old
                entry.isSummed = true
                try await txn.save(entry, replacing: old)
                due += entry.sums(begin: begin).filter { $0.money.amount != 0 }
            }
            for keeper in keepers where !due.isEmpty { try await keeper.add(due, for: charity, in: txn) }
        }
    }

    /// Passes the ledger's view of the gateway's balance to the keepers. Returns false if movements are still due.
    private func passOnBalance(to charity: OrganizationID, at snapshot: Snapshot) async throws -> Bool {
        guard try await !snapshot.hasRows(under: BalanceEntry.toPassOnKey) else { return false }
        let balance = try await expectedBalance(in: snapshot)
        for keeper in keepers { try await keeper.explain(balance, for: charity, at: snapshot, services) }
        return true
    }
}

extension BalanceEntry {
    fileprivate static let toSumKey = DomainKey(.accountSums, in: Bucket(0))

    static let toSum = TableIndex<BalanceEntry>(
        .accountSums,
        "account-sums",
        key: "created │ gateway's id",
        backfill: .accountSums,
        entries: { entry in
            guard !entry.isSummed, entry.outcome != .waiting,
                entry.outcome == .foreign || entry.isConverted || entry.isOfAccount
            else { return [] }
            return [IndexEntry(toSumKey.appending(entry.created.milliseconds).appending(entry.id))]
        },
        record: { row in
            var key = row.key
            _ = try key.number()
            return ReconciliationKeys.entry(try key.text())
        }
    )

    /// The fee in the payment's currency, rounded half up like the events' fees.
    var convertedFee: Int64 {
        guard let money, let settled, settled.amount != 0 else { return 0 }
        let paid = Int128(money.amount.magnitude)
        let received = Int128(settled.amount.magnitude)
        let magnitude = (Int128(fee.magnitude) * paid + received / 2) / received
        return fee.signum() * Int64(min(magnitude, Int128(Money.greatestAmount)))
    }

    /// Returns the sums that the entry adds to the charity's books.
    ///
    /// - Parameter begin: The time of the ledger's first payment.
    fileprivate func sums(begin: Instant) -> [AccountSum] {
        guard let settled, let net else { return [] }
        func sum(_ kind: AccountSum.Kind, _ money: Money) -> AccountSum {
            AccountSum(kind: kind, money: money, created: max(created, begin))
        }
        if outcome != .foreign, !isOfAccount, let money {
            // The events bear the fee in the payment's currency, so the net amount is converted.
            let taken = Money(convertedFee - money.amount, money.currency)
            return [sum(.conversion, taken), sum(.conversion, net)]
        }
        if created < begin { return [sum(.opening, net)] }
        guard outcome == .foreign else { return [] }
        switch kind {
        // Payouts and fees are foreign only before the first payment, which may be in the same second.
        case .payout, .fee: return [sum(.opening, net)]
        case .other where intent == nil: return [sum(created == begin ? .opening : .other, net)]
        case .charge, .refund, .refundFailure, .dispute, .other:
            return [sum(.otherIncome, settled), sum(.fee, Money(-fee, settled.currency))]
        }
    }
}
