import DomainCore
import DomainLedger
import KVStore

/// A ``BalanceEntry`` with its outcome, ready to be committed. The commit also posts the transfers that no payment,
/// refund or dispute posts for the entry.
struct BalanceBooking {
    private(set) var entry: BalanceEntry
    private var fee = Fee.due
    /// The account on the other side of the transfer, for an entry of the kind `other`.
    private var account: LedgerAccount.Platform?
    /// The fee, if the transaction belongs to an order.
    private var orderFee: OrderMovement?
    /// An incident for the entry's commit to raise, unless the transaction precedes the ledger's first payment.
    var incident: Incident?

    /// Whether the entry's commit must post the gateway's fee for the transaction (`due`), or the ledger has the fee
    /// already (`booked`).
    enum Fee {
        case due
        case booked
        /// The payment books its fee when it learns of it, so only the commit can check whether the fee is still due.
        case unlessBooked(by: Payment)
        /// The fee is due, and is added to this payment's later fees.
        case additional(to: Payment)
    }

    init(_ entry: BalanceEntry, _ outcome: BalanceEntry.Outcome, fee: Fee = .due) {
        self.entry = entry
        self.entry.outcome = outcome
        self.entry.payment = nil
        self.entry.ledger = nil
        self.entry.obstacle = nil
        self.fee = fee
    }

    init(_ entry: BalanceEntry, of payment: Payment, fee: Fee) {
        self.init(entry, .booked, fee: fee)
        if payment.purpose.kind == .order { orderFee = OrderMovement(feeOf: self.entry, order: payment.purpose.id) }
    }

    init(_ entry: BalanceEntry, against account: LedgerAccount.Platform) {
        self.init(entry, .booked)
        self.account = account
    }

    /// Leaves the entry waiting. `obstacle` is shown to administrators, and is nil for a refund that is merely pending.
    init(_ entry: BalanceEntry, waitingFor obstacle: String?) {
        self.entry = entry
        self.entry.obstacle = obstacle.map { String($0.prefix(500)) }
    }

    /// The number of funds whose fee reserves the booking may change.
    fileprivate var feeShareCount: Int {
        switch fee {
        case .unlessBooked(let payment), .additional(let payment): payment.fees?.shares.count ?? 0
        case .due, .booked: 0
        }
    }

    var home: Home { Home(of: Bucket(of: entry.id)) }

    /// Writes the entry, unless it has a final outcome already.
    ///
    /// - Parameter ids: The ids for the transfers of the amount and of the fee.
    fileprivate func write(
        _ ids: (amount: TransferID, fee: TransferID),
        _ progress: inout ReconciliationProgress,
        in txn: Transaction
    ) async throws {
        let key = ReconciliationKeys.entry(entry.id)
        let known = try await txn.record(BalanceEntry.self, at: key)?.record
        if let known {
            guard known.outcome == .waiting else { return }
            progress.totals.remove(known)
        }
        var entry = entry
        // The gateway account may have been in use for years before the ledger's first payment.
        if entry.isOfAccount, known == nil, !progress.hasBegun { entry.outcome = .foreign }
        switch entry.outcome {
        case .foreign, .waiting: break
        case .booked, .suspense:
            let transfers = [amountTransfer(ids.amount), try await feeTransfer(ids.fee, in: txn)].compactMap { $0 }
            for transfer in transfers { try Ledger.post(transfer, in: txn) }
            entry.transfers = transfers.map(\.id)
            if entry.outcome == .suspense { try await updateUnmatchedCharge(in: txn) }
        }
        if let orderFee { try await txn.note(orderFee) }
        if let incident, progress.hasBegun { try await txn.raise(incident) }
        progress.totals.add(entry)
        progress.noteBegin(entry)
        try await GatewayPayout.note(entry, in: txn)
        try await txn.save(entry, replacing: known)
    }

    private func amountTransfer(_ id: TransferID) -> Transfer? {
        switch entry.kind {
        case .payout: Transfer(id, gatewayGains: entry.settled, from: .bank, .payout, .settlement)
        case .fee: Transfer(id, gatewayGains: entry.settled, from: .gatewayFees, .gatewayFee, .gatewayAdjustment)
        case .refund, .refundFailure, .dispute:
            entry.outcome == .suspense ? Transfer(id, gatewayGains: entry.money, from: .suspense, .unmatched) : nil
        case .other:
            account.flatMap {
                let kind: Transfer.Kind = $0 == .gatewayFees ? .gatewayFee : .unmatched
                return Transfer(id, gatewayGains: entry.settled, from: $0, kind, .gatewayAdjustment)
            }
        case .charge: nil
        }
    }

    private func feeTransfer(_ id: TransferID, in txn: Transaction) async throws -> Transfer? {
        guard let settled = entry.settled else { return nil }
        let currency = settled.currency
        var due = entry.fee
        switch fee {
        case .due: break
        case .booked: return nil
        case .additional(let known):
            if due != 0 { try await passOn(to: known, in: txn) { $0.add(Money(due, currency)) } }
        case .unlessBooked(let known):
            let key = PaymentKeys.payment(known.id, of: known.payer)
            guard let old = try await txn.record(Payment.self, at: key)?.record else {
                throw TransactionError.unreadable("a payment that has succeeded has no record")
            }
            var payment = old
            // A payment's own fee is in the payment's currency.
            if !entry.isConverted { due -= payment.fee ?? 0 }
            if payment.fee == nil {
                payment.fee = entry.isConverted ? 0 : entry.fee
                try await txn.save(payment, replacing: old)
            }
            try await passOn(to: known, in: txn) { $0.setChargeFee(entry.fee, of: settled) }
        }
        return Transfer(id, gatewayGains: Money(-due, currency), from: .gatewayFees, .gatewayFee)
    }

    /// Records a fee in its payment, if the events that received the payment bear its fees.
    private func passOn(to known: Payment, in txn: Transaction, _ change: (inout RecipientFees) -> Void) async throws {
        guard known.recipientsBearFees, let old = try await txn.payment(known.id, of: known.payer)?.record else {
            return
        }
        var payment = old
        try await payment.updateFees(in: txn, change)
        if payment != old { try await txn.save(payment, replacing: old) }
    }

    private func updateUnmatchedCharge(in txn: Transaction) async throws {
        guard let intent = entry.intent, let money = entry.money else { return }
        // The charge got a payment after this entry was matched. The next run books the entry with that payment.
        if try await txn.rebuiltCharge(intent) != nil { throw TransactionError.overloaded }
        let key = ReconciliationKeys.unmatched(intent)
        var charge =
            try await txn.record(UnmatchedCharge.self, at: key)?.record
            ?? UnmatchedCharge(intent: intent, money: .zero(money.currency), since: entry.created)
        charge.money = Money(charge.money.amount + money.amount, money.currency)
        if charge.money.amount == 0 { txn.delete(key) } else { txn.put(charge, at: key) }
    }
}

extension Reconciliation {
    /// The maximum number of fee shares in a batch. It keeps a commit within a transaction's size if gifts have many
    /// causes.
    private static let maxFeeShares = 200

    /// Writes the entries, their transfers and the new totals. A batch with too many fee shares takes several commits.
    func commit(_ batch: [BalanceBooking]) async throws {
        if batch.isEmpty { return }
        if batch.count > 1, batch.map(\.feeShareCount).reduce(0, +) > Self.maxFeeShares {
            for booking in batch { try await commit([booking]) }
            return
        }
        let ids = try await services.ids.mint(at: batch.flatMap { [$0.home, $0.home] }).map { TransferID($0) }
        _ = try await services.database.transact { txn in
            var progress = try await progress(in: txn)
            for (index, booking) in batch.enumerated() {
                try await booking.write((ids[2 * index], ids[2 * index + 1]), &progress, in: txn)
            }
            txn.put(progress, at: ReconciliationKeys.progress)
        }
    }
}

extension Transfer {
    /// Creates the transfer that raises the ledger's view of the gateway's balance by `money`, or lowers it if `money`
    /// is negative. Returns nil if there is nothing to move.
    ///
    /// - Parameter account: The account on the other side of the transfer.
    init?(
        _ id: TransferID,
        gatewayGains money: Money?,
        from account: LedgerAccount.Platform,
        _ kind: Kind,
        _ label: Label? = nil
    ) {
        guard let money, (1...UInt64(Money.greatestAmount)).contains(money.amount.magnitude) else { return nil }
        let home = Home(namedBy: id)
        let clearing = LedgerAccount.platform(.gatewayClearing, home)
        let other = LedgerAccount.platform(account, home)
        let (debit, credit) = money.amount > 0 ? (clearing, other) : (other, clearing)
        let transfer = Transfer(
            id: id,
            from: debit,
            to: credit,
            Money(abs(money.amount), money.currency),
            kind,
            reference: 0
        )
        self = transfer.labelled(label)
    }
}
