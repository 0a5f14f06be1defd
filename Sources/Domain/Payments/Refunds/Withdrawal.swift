internal import DomainCore
internal import DomainEvents
internal import DomainLedger
internal import KVStore

/// A planned withdrawal from events' accounts, computed before the transaction that performs it.
///
/// If another transaction withdraws the money first, this one is refused with `bound-reached`. Plan again and retry.
struct Withdrawal {
    private struct Plan {
        let share: RefundOrder.Share
        let portions: [CauseAccount.Portion]
        var ids: [TransferID] = []
        var floors: [CounterFloor] = []
        var overdraws = false
        /// Whether the event must be added to the list of debtors.
        var isNewDebtor = false
    }

    private var plans: [Plan] = []
    private let currency: Currency
    private let now: Instant

    /// Locates the money. Returns nil if an event's balance is insufficient.
    ///
    /// - Parameters:
    ///   - reserved: The part of each event's sales that must stay.
    ///   - keepsFlaggedMoney: Whether the money that ``RefundTrace`` flags must stay.
    ///   - mayOverdraw: Whether an event that lacks the money goes into debt. Ignored below feature level 3.
    init?(
        _ shares: [RefundOrder.Share],
        _ currency: Currency,
        _ services: Services,
        reserved: Int64 = 0,
        keepsFlaggedMoney: Bool = false,
        mayOverdraw: Bool = false
    ) async throws {
        self.currency = currency
        now = services.now
        let snapshot = try await services.database.snapshot()
        for share in shares {
            var balance = try await EventBalance(share.event, currency, in: snapshot)
            balance.reserved = reserved
            if keepsFlaggedMoney { balance.frozen = try await snapshot.flaggedMoney(of: share.event) }
            if let plan = try await covered(share, by: &balance, snapshot) {
                plans.append(plan)
            } else if mayOverdraw, services.database.level >= .realMoney {
                plans.append(try await overdraft(share, snapshot))
            } else {
                return nil
            }
        }
        let homes = plans.flatMap { Array(repeating: Home(of: $0.share.event), count: $0.portions.count) }
        var ids = homes.isEmpty ? [] : try await services.ids.mint(at: homes).map { TransferID($0) }[...]
        for index in plans.indices { plans[index].ids = plans[index].portions.map { _ in ids.removeFirst() } }
    }

    /// A payer who has a right to the refund gets it whatever the event holds.
    init?(for order: RefundOrder, _ services: Services) async throws {
        let isChecked = order.payment != nil && !order.isForWallet && !order.isOwed
        try await self.init(
            order.shares,
            order.currency,
            services,
            keepsFlaggedMoney: isChecked,
            mayOverdraw: order.isOwed
        )
    }

    private func covered(
        _ share: RefundOrder.Share,
        by balance: inout EventBalance,
        _ snapshot: Snapshot
    ) async throws -> Plan? {
        guard balance.surplus(of: share.purse) >= share.amount else { return nil }
        let portions =
            switch share.purse {
            case .sales: [CauseAccount.Portion(amount: share.amount, home: Home(of: share.event))]
            case .gifts:
                try await CauseAccount(share.event, currency).portions(
                    of: share.amount,
                    from: share.origin,
                    in: snapshot
                )
            }
        guard let portions else { return nil }
        balance.deduct(portions, from: share.purse)
        return Plan(share: share, portions: portions, floors: balance.floors)
    }

    private func overdraft(_ share: RefundOrder.Share, _ snapshot: Snapshot) async throws -> Plan {
        let listing = DebtKeys.debtor(DebtAccount(.event(share.event), currency))
        return Plan(
            share: share,
            portions: [CauseAccount.Portion(amount: share.amount, home: Home(of: share.event))],
            overdraws: true,
            // The refunds of a cancelled event would otherwise all conflict on this key.
            isNewDebtor: try await snapshot.get(listing.bytes) == nil
        )
    }

    /// Returns the transfers of the share at `index`, for the caller to post or hold in `txn`, and adds the conditions
    /// and consequences of the withdrawal to it.
    ///
    /// - Parameter receiver: Returns the account to credit for a transfer id.
    func transfers(
        of index: Int,
        _ kind: Transfer.Kind,
        reference: UInt64,
        isAnonymous: Bool = false,
        in txn: Transaction,
        to receiver: (TransferID) -> LedgerAccount
    ) throws(TransactionError) -> [Transfer] {
        let plan = plans[index]
        let event = plan.share.event
        for floor in plan.floors { try floor.require(in: txn) }
        if plan.isNewDebtor { txn.listDebtor(DebtAccount(.event(event), currency)) }
        if plan.overdraws { try txn.recheckPayouts(of: event, because: plan.ids[0], at: now) }
        return zip(plan.portions, plan.ids).map { portion, id in
            var transfer =
                switch plan.share.purse {
                case .gifts:
                    CauseAccount(event, currency).debit(
                        portion,
                        to: receiver(id),
                        as: id,
                        kind,
                        reference: reference,
                        isAnonymous: isAnonymous
                    )
                case .sales:
                    Transfer(
                        id: id,
                        from: .eventSales(event),
                        to: receiver(id),
                        Money(portion.amount, currency),
                        kind,
                        reference: reference
                    )
                }
            transfer.mayOverdraw = plan.overdraws
            return transfer
        }
    }

    /// Returns the transfer ids of the share at `index`.
    func ids(of index: Int) -> [TransferID] { plans[index].ids }

    /// Returns whether the share at `index` exceeds what its event has.
    func overdraws(_ index: Int) -> Bool { plans[index].overdraws }
}

extension Transaction {
    /// Call this in every transaction with a transfer that may overdraw.
    func listDebtor(_ account: DebtAccount) { put(account, at: DebtKeys.debtor(account)) }
}
