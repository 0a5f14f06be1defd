import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// A planned withdrawal from events' accounts, computed before the transaction that performs it. Refunds, chargebacks,
/// fees and payouts all use it.
///
/// If another transaction withdraws the money first, the store refuses the planned transaction with `bound-reached`.
/// The caller must then plan again and retry.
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

    /// How the fees that an event bears limit a withdrawal.
    enum FeeRule {
        /// Money whose fee is not deducted yet must stay in the event, as must ``BankedFunds``.
        case keepsReserves
        /// An event may go into debt by up to the fees that it has borne.
        case mayOweFees
    }

    private var plans: [Plan] = []
    private let currency: Currency
    private let now: Instant

    /// Locates the money. Returns nil if an event's balance is insufficient.
    ///
    /// - Parameters:
    ///   - shares: Those of one event must be adjacent.
    ///   - reserved: The part of each event's sales that must stay.
    ///   - feeRule: How the fees that the events bear limit the amount.
    ///   - keepsFlaggedMoney: Whether the money that ``RefundTrace`` flags must stay.
    ///   - mayOverdraw: Whether an event that lacks the money goes into debt.
    init?(
        _ shares: [RefundOrder.Share],
        _ currency: Currency,
        _ services: Services,
        reserved: Int64 = 0,
        feeRule: FeeRule? = nil,
        keepsFlaggedMoney: Bool = false,
        mayOverdraw: Bool = false
    ) async throws {
        self.currency = currency
        now = services.now
        let snapshot = try await services.database.snapshot()
        while plans.count < shares.count {
            // The floors span both funds of an event, so its shares are planned together.
            let event = shares[plans.count].event
            let own = Array(shares[plans.count...].prefix { $0.event == event })
            var balance = try await EventBalance(event, currency, in: snapshot)
            balance.reserved = reserved
            if feeRule == .keepsReserves {
                balance.feeMargins = try await snapshot.feeReserves(of: event)
                balance.banked = try await snapshot.bankedFunds(of: event)
            }
            if keepsFlaggedMoney { balance.frozen = try await snapshot.flaggedMoney(of: event) }
            if let found = try await covered(own, by: balance, snapshot) {
                plans += found
            } else if mayOverdraw {
                for share in own { plans.append(try await overdraft(share, snapshot)) }
            } else if feeRule == .mayOweFees, let plan = try await owingFees(own[0], balance, snapshot) {
                plans.append(plan)
            } else {
                return nil
            }
        }
        let homes = plans.flatMap { Array(repeating: Home(of: $0.share.event), count: $0.portions.count) }
        var ids = homes.isEmpty ? [] : try await services.ids.mint(at: homes).map { TransferID($0) }[...]
        for index in plans.indices { plans[index].ids = plans[index].portions.map { _ in ids.removeFirst() } }
    }

    /// Plans a withdrawal of money that has already left. An event that lacks it goes into debt.
    init(overdrawing shares: [RefundOrder.Share], _ currency: Currency, _ services: Services) async throws {
        guard let withdrawal = try await Withdrawal(shares, currency, services, mayOverdraw: true) else {
            preconditionFailure("an overdraft covers any amount")
        }
        self = withdrawal
    }

    /// Plans the withdrawal for a refund and its ``RefundOrder/further`` ones, which the event must cover together. If
    /// the payer has a right to the refund, the event may go into debt.
    init?(for order: RefundOrder, _ services: Services) async throws {
        // A voluntary refund to a card must not use flagged money, which would then leave without a payout's review.
        let isChecked = order.payment != nil && !order.isForWallet && !order.isOwed
        let further = order.further.flatMap(\.order.shares)
        var shares = order.shares
        for share in further { shares[0].amount += share.amount }
        try await self.init(
            shares,
            order.currency,
            services,
            feeRule: .mayOweFees,
            keepsFlaggedMoney: isChecked,
            mayOverdraw: order.isOwed
        )
        if !further.isEmpty { try await divideSales(into: order.shares + further, services) }
    }

    /// Divides the withdrawal from one event's sales into shares that each have their own transfer.
    private mutating func divideSales(into shares: [RefundOrder.Share], _ services: Services) async throws {
        let whole = plans[0]
        precondition(
            plans.count == 1 && shares.allSatisfy { $0.purse == .sales && $0.event == whole.share.event },
            "only the sales of one event can be divided"
        )
        let home = Home(of: whole.share.event)
        let ids = try await services.ids.mint(at: Array(repeating: home, count: shares.count))
        plans = zip(shares, ids).map { share, id in
            Plan(
                share: share,
                portions: [CauseAccount.Portion(amount: share.amount, home: home)],
                ids: [TransferID(id)],
                floors: whole.floors,
                overdraws: whole.overdraws,
                isNewDebtor: whole.isNewDebtor
            )
        }
    }

    private func covered(
        _ shares: [RefundOrder.Share],
        by balance: EventBalance,
        _ snapshot: Snapshot
    ) async throws -> [Plan]? {
        var left = balance
        var found = [Plan]()
        for share in shares {
            guard let plan = try await covered(share, by: &left, snapshot) else { return nil }
            found.append(plan)
        }
        for index in found.indices { found[index].floors = left.floors }
        return found
    }

    /// Plans an overdraft that the balance would cover if the event had borne no fees.
    private func owingFees(
        _ share: RefundOrder.Share,
        _ balance: EventBalance,
        _ snapshot: Snapshot
    ) async throws -> Plan? {
        var gross = balance
        gross.feeMargins = try await snapshot.fees(of: share.event).mapValues { -$0 }
        guard gross.surplus(of: share.purse) >= share.amount else { return nil }
        var plan = try await overdraft(share, snapshot)
        gross.deduct(plan.portions, from: share.purse)
        plan.floors = gross.floors
        return plan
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
        return Plan(share: share, portions: portions)
    }

    private func overdraft(_ share: RefundOrder.Share, _ snapshot: Snapshot) async throws -> Plan {
        let listing = DebtKeys.debtor(DebtAccount(.event(share.event), currency))
        return Plan(
            share: share,
            portions: [CauseAccount.Portion(amount: share.amount, home: Home(of: share.event))],
            overdraws: true,
            // List the debtor only once, or the refunds of a cancelled event would all conflict on this key.
            isNewDebtor: try await snapshot.get(listing.bytes) == nil
        )
    }

    /// Returns the transfers of the share at `index`, for the caller to post or hold. Also adds the withdrawal's
    /// conditions to `txn` and, for an overdraft, lists the debtor and schedules a check of the payouts.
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

    /// Returns the part of the withdrawal that comes from one fund. All parts must be committed together.
    func part(from fund: Fund) -> Withdrawal {
        var part = self
        part.plans.removeAll { $0.share.purse != fund }
        return part
    }

    /// Returns the part of a refund's withdrawal that funds the ``RefundOrder/further`` refund at `index`.
    func part(forFurtherRefund index: Int) -> Withdrawal {
        var part = self
        part.plans = [plans[1 + index]]
        return part
    }

    /// Returns the transfer ids of the share at `index`.
    func ids(of index: Int) -> [TransferID] { plans[index].ids }

    /// Returns whether the share at `index` is taken as an overdraft, which can put its event into debt.
    func overdraws(_ index: Int) -> Bool { plans[index].overdraws }
}

extension Transaction {
    /// Adds an account to the list of debtors. Call this in every transaction with a transfer that may overdraw.
    func listDebtor(_ account: DebtAccount) { put(account, at: DebtKeys.debtor(account)) }
}
