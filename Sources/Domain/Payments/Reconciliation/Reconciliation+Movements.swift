import DomainAccounts
package import DomainCore
package import DomainLedger
package import KVStore

extension Table {
    static let accountMovements = Table.extended(179)
}

/// A change of the gateway's balance that belongs to no payment, such as a payout or an account fee.
package struct AccountMovement: Sendable {
    package let id: TransferID
    /// The account on the other side of the transfer: `bank`, `gatewayFees` or `suspense`.
    package let account: LedgerAccount.Platform
    /// The change of the gateway's balance. It is negative if the balance falls.
    package let money: Money
    package let created: Instant
    /// The day on which the payout is due at the bank.
    package let arrival: CalendarDate?
    /// The gateway's id of the payout or, for any other movement, of the balance transaction.
    package let gatewayID: String
}

/// The capability that keeps the books of the charity that owns the gateway's account.
package protocol AccountKeeper: Capability {
    /// Books movements. Each movement is passed once, in the commit that marks its entry as passed on.
    static func book(_ movements: [AccountMovement], for charity: OrganizationID, in txn: Transaction) async throws

    /// Called in each run that has read the gateway's whole list, once all movements are passed on.
    static func accountReconciled(of charity: OrganizationID, _ services: Services) async throws

    /// Books sums. Each sum is passed once, in the commit that marks its entry as summed.
    static func add(_ sums: [AccountSum], for charity: OrganizationID, in txn: Transaction) async throws

    /// Books the orders' movements that are not booked yet, if the site still belongs to that charity.
    static func book(orders movements: [OrderMovement], for charity: OrganizationID, in txn: Transaction) async throws

    /// Receives the gateway's balance according to the ledger. At the snapshot, the keeper has received all movements
    /// and sums.
    static func explain(
        _ balance: CurrencySums,
        for charity: OrganizationID,
        at snapshot: Snapshot,
        _ services: Services
    ) async throws
}

extension Reconciliation {
    /// Passes new ``AccountMovement``s to the books of the site's charity. Takes at least one step, even after the
    /// deadline. On a platform the entries wait, in case the site later belongs to one charity.
    ///
    /// - Returns: False if time ran out.
    func passOnMovements(_ gateway: any PaymentGateway, until deadline: Instant) async throws -> Bool {
        if keepers.isEmpty { return true }
        while true {
            let snapshot = try await services.database.snapshot()
            guard let charity = try await snapshot.siteCharity(), let begin = try await progress(in: snapshot).begin
            else { return true }
            let queue = ListCursor(pageSize: Self.batchSize) {
                try await snapshot.page(BalanceEntry.toPassOn, under: BalanceEntry.toPassOnKey, $0)
            }
            let entries = try await queue.page(PageRequest(limit: Self.batchSize)).items
            if entries.isEmpty {
                for keeper in keepers { try await keeper.accountReconciled(of: charity, services) }
                return true
            }
            var batch: [(entry: BalanceEntry, movements: [AccountMovement])] = []
            for entry in entries.map(\.record) where batch.isEmpty || services.now < deadline {
                // Skip the account's movements before the first payment, which earlier releases booked in the ledger.
                batch.append((entry, entry.created < begin ? [] : try await movements(of: entry, gateway, snapshot)))
            }
            try await passOn(batch, to: charity)
            if services.now >= deadline { return false }
        }
    }

    private func passOn(
        _ batch: [(entry: BalanceEntry, movements: [AccountMovement])],
        to charity: OrganizationID
    ) async throws {
        _ = try await services.database.transact { txn in
            guard try await txn.siteCharity() == charity else { return }
            var due: [AccountMovement] = []
            for (old, movements) in batch
            where try await txn.record(at: ReconciliationKeys.entry(old.id))?.record == old {
                var entry = old
                entry.isPassedOn = true
                try await txn.save(entry, replacing: old)
                due += movements
            }
            for keeper in keepers where !due.isEmpty { try await keeper.book(due, for: charity, in: txn) }
        }
    }

    private func movements(
        of entry: BalanceEntry,
        _ gateway: any PaymentGateway,
        _ snapshot: Snapshot
    ) async throws -> [AccountMovement] {
        var arrival: CalendarDate?
        if entry.kind == .payout, let id = entry.source {
            let known = try await snapshot.record(GatewayPayout.self, at: GatewayPayoutKeys.payout(id))?.record
            arrival = known?.arrival
            // Fetch the date, because the bank may get a payout before the gateway has listed its transactions.
            if arrival == nil, known?.state == .pending {
                arrival = try await gateway.fetchPayout(id, timeout: Self.requestTimeout).get().arrival
            }
        }
        return try await snapshot.transfers(entry.transfers).map(\.record).compactMap { transfer in
            guard case .platform(let debit, _) = transfer.debit, case .platform(let credit, _) = transfer.credit else {
                return nil
            }
            let (account, sign) = debit == .gatewayClearing ? (credit, Int64(1)) : (debit, -1)
            return AccountMovement(
                id: transfer.id,
                account: account,
                money: Money(sign * transfer.money.amount, transfer.money.currency),
                created: entry.created,
                arrival: account == .bank ? arrival : nil,
                gatewayID: entry.source ?? entry.id
            )
        }
    }
}

extension BalanceEntry {
    static let toPassOnKey = DomainKey(.accountMovements, in: Bucket(0))

    static let toPassOn = TableIndex<BalanceEntry>(
        .accountMovements,
        "account-movements",
        key: "created │ gateway's id",
        value: .record(BalanceEntry.self),
        backfill: .accountMovements,
        entries: { entry in
            guard entry.isOfAccount, !entry.transfers.isEmpty, !entry.isPassedOn else { return [] }
            return [IndexEntry(toPassOnKey.appending(entry.created.milliseconds).appending(entry.id), entry)]
        },
        record: { ReconciliationKeys.entry(try $0.record(BalanceEntry.self).id) }
    )
}
