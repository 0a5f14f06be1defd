import DomainAccounts
package import DomainCore
package import DomainEvents
import DomainLedger
package import KVStore

/// Lists and settles debts, for administrators. A debt is a balance below zero; see ``Ledger``. The caller must check
/// the administrator's role.
package struct Debts: Sendable {
    let services: Services

    package init(_ services: Services) { self.services = services }

    /// Returns the current debts: those of wallets, then of events, then of associates.
    package func all(_ page: PageRequest) async throws(TransactionError) -> Page<Debt> {
        let snapshot = try await services.database.snapshot()
        return try await page.select(
            // A guest user's debt is left out, because it is about to be written off.
            where: { $0.money.amount > 0 && $0.debtor.user?.isGuest != true },
            in: { part throws(TransactionError) in
                let listed: Page<Stored<DebtAccount>> = try await snapshot.records(under: DebtKeys.debtors, part)
                var debts: [Debt] = []
                for account in listed.items.map(\.record) {
                    let money = Money(try await snapshot.debt(of: account), account.currency)
                    debts.append(Debt(debtor: account.debtor, money: money))
                }
                return Page(items: debts, places: listed.places, next: listed.next)
            }
        )
    }

    /// Returns a user name or an event's name, or nil if there is no such record.
    package func name(of debtor: Debtor) async throws(TransactionError) -> String? {
        try await services.database.snapshot().name(of: debtor)
    }

    package func named(_ debts: Page<Debt>) async throws(TransactionError) -> Page<NamedDebt> {
        let snapshot = try await services.database.snapshot()
        var named: [NamedDebt] = []
        for debt in debts.items { named.append(NamedDebt(debt: debt, name: try await snapshot.name(of: debt.debtor))) }
        return Page(items: named, places: debts.places, next: debts.next)
    }

    /// Returns all write-offs, their reversals and repayments, newest first.
    package func settlements(_ page: PageRequest) async throws(TransactionError) -> Page<DebtSettlement> {
        let snapshot = try await services.database.snapshot()
        let found: Page<Stored<DebtSettlement>> = try await snapshot.records(under: DebtKeys.settlements, page)
        return Page(items: found.items.map(\.record), places: found.places, next: found.next)
    }

    /// Writes off a debt or records its repayment, in full or in part.
    ///
    /// - Returns: The outcome. Refusals: `no-debt`, also if the debt is smaller than the amount; `payouts-open`.
    /// - Throws: ``DomainError`` `not-found`, `invalid`; or ``TransactionError``.
    package func settle(
        _ debtor: Debtor,
        _ order: DebtSettlement.Order,
        once key: RequestKey?,
        answer: (DebtSettlement) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try order.validate()
        let account = DebtAccount(debtor, try await currency(of: debtor, order))
        let ids = try await services.ids.mint(Fund.allCases.count).map { TransferID($0) }
        return try await Requests(services).run(key, .init(.debtSettlement, ids[0])) { txn in
            let parts = try Self.parts(of: order.amount, try await txn.balances(of: account), ids)
            if order.kind == .writeOff { try await Self.requireNoOpenPayout(of: account, txn) }
            let now = try await txn.now()
            let settlement = DebtSettlement(
                order.kind,
                of: account,
                parts,
                made: now,
                by: order.author,
                reason: order.reason
            )
            try await settlement.post(in: txn)
            try AssociateDebtSettled.schedule(after: settlement, in: txn)
            if order.kind == .writeOff {
                let key = DebtKeys.writeOffs(of: account)
                var writeOffs = try await txn.record(WriteOffs.self, at: key)?.record ?? WriteOffs()
                writeOffs.add(settlement.money.amount, at: now)
                txn.put(writeOffs, at: key)
            }
            return answer(settlement)
        }
    }

    /// An open payout has already lowered the balance. If it ended unpaid after a write-off, the debtor would get the
    /// forgiven amount as a gift.
    private static func requireNoOpenPayout(of account: DebtAccount, _ txn: Transaction) async throws {
        let list: DomainKey
        switch account.debtor {
        case .user: return
        case .event(let event): list = PayoutKeys.payouts(of: event)
        case .associate(let user): list = PayoutKeys.payouts(ofAssociate: user)
        }
        let payouts = try await txn.allRecords(Payout.self, under: list).map(\.record)
        guard let open = payouts.first(where: { $0.status.isOpen && $0.money.currency == account.currency }) else {
            return
        }
        let detail = "Payout \(open.id) is open, and its money may repay this debt. Record how it has ended first."
        throw DomainError(.conflict, "payouts-open", detail)
    }

    private func currency(of debtor: Debtor, _ order: DebtSettlement.Order) async throws -> Currency {
        guard case .event(let id) = debtor else {
            guard let currency = order.currency else {
                throw DomainError.invalid("/currency", "missing", "is required for a user's debt")
            }
            return currency
        }
        guard let event = try await services.database.snapshot().event(id)
        else { throw DomainError.notFound }
        guard order.currency ?? event.currency == event.currency else {
            throw DomainError.invalid("/currency", "currency-mismatch", "must be \(event.currency), as for the event")
        }
        return event.currency
    }

    /// Assigns an amount, or the whole debt, to the balances that are below zero.
    private static func parts(
        of amount: Int64?,
        _ balances: [(fund: Fund, amount: Int64)],
        _ ids: [TransferID]
    ) throws(DomainError) -> [DebtSettlement.Part] {
        let debt = -balances.reduce(0) { $0 + $1.amount }
        guard debt > 0 else { throw DomainError(.conflict, "no-debt", "Nothing is owed in this currency.") }
        var left = amount ?? min(debt, Money.greatestAmount)
        guard left <= debt else { throw DomainError(.conflict, "no-debt", "Only \(debt) minor units are owed.") }
        var parts: [DebtSettlement.Part] = []
        for balance in balances where balance.amount < 0 && left > 0 {
            let part = min(left, -balance.amount)
            parts.append(DebtSettlement.Part(balance.fund, part, as: ids[parts.count]))
            left -= part
        }
        return parts
    }
}

extension DebtSettlement {
    /// An administrator's request to settle a debt.
    package struct Order: Hashable, Sendable {
        let kind: Kind
        let currency: Currency?
        let amount: Int64?
        let reason: String
        let author: UserID

        /// - Parameters:
        ///   - kind: A write-off, or a repayment that the debtor has made into the platform's bank account.
        ///   - currency: Required for a user's debt.
        ///   - amount: Minor units, or nil for the whole debt.
        package init(_ kind: Kind, currency: Currency? = nil, amount: Int64? = nil, reason: String, by author: UserID) {
            precondition(kind != .writeOffReversal, "only returning money reverses a write-off")
            self.kind = kind
            self.currency = currency
            self.amount = amount
            self.reason = reason
            self.author = author
        }

        fileprivate func validate() throws(DomainError) {
            var errors = ValidationErrorCollector()
            if let amount, !(1...Money.greatestAmount).contains(amount) {
                errors.add("/amount", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
            }
            errors.check("/reason", reason, characters: 1...500, lines: true)
            try errors.finish()
        }
    }
}

extension RequestSubject.Kind {
    static let debtSettlement = RequestSubject.Kind(70)
}

extension Snapshot {
    /// Returns an event's debt, in minor units of its currency, or 0.
    package func debt(of event: Event) async throws(TransactionError) -> Int64 {
        try await debt(of: DebtAccount(.event(event.id), event.currency))
    }

    fileprivate func name(of debtor: Debtor) async throws(TransactionError) -> String? {
        switch debtor {
        case .user(let id), .associate(let id): try await user(id)?.username.description
        case .event(let id): try await event(id)?.details.name
        }
    }

    fileprivate func debt(of account: DebtAccount) async throws(TransactionError) -> Int64 {
        switch account.debtor {
        case .user, .associate: max(0, -(try await balance(of: account.debtor.account(.gifts), account.currency)))
        case .event(let event): try await EventBalance(event, account.currency, in: self).debt
        }
    }
}
