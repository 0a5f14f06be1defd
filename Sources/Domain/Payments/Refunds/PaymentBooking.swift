import DomainCore
import DomainLedger
import KVStore

/// Writes the transfers of one commit in which the gateway takes back or returns money of a payment. Chargebacks,
/// external refunds and withheld refunds use it. ``Repayment`` explains *withheld* and *reclaimed* money.
struct PaymentBooking {
    /// The maximum number of transfer ids that the payer's side and a fee need.
    private static let idCount = 6

    var payment: Payment
    private let stored: Payment
    private var ids: ArraySlice<TransferID>
    private let now: Instant
    private let txn: Transaction

    /// Returns the ids for one booking.
    ///
    /// - Parameter extra: The number of further calls to ``move(_:from:to:_:label:)``.
    static func mintIDs(for payment: PaymentID, extra: Int = 0, _ services: Services) async throws -> [TransferID] {
        let homes = Array(repeating: Home(namedBy: payment), count: idCount + extra)
        return try await services.ids.mint(at: homes).map { TransferID($0) }
    }

    /// Reads the payment. ``finish()`` writes it back.
    init(_ id: PaymentID, of payer: UserID, _ ids: [TransferID], at now: Instant, in txn: Transaction) async throws {
        guard let stored = try await txn.payment(id, of: payer) else {
            throw TransactionError.unreadable("payment \(id) has no record")
        }
        payment = stored.record
        self.stored = stored.record
        self.ids = ids[...]
        self.now = now
        self.txn = txn
    }

    func finish() async throws(TransactionError) { try await txn.save(payment, replacing: stored) }

    var clearing: LedgerAccount { platform(.gatewayClearing) }

    func platform(_ account: LedgerAccount.Platform) -> LedgerAccount { .platform(account, Home(namedBy: payment.id)) }

    mutating func nextID() -> TransferID { ids.removeFirst() }

    // MARK: The payer's side

    /// Covers an amount that the gateway has returned to the payer and that no event holds. Withheld money is used
    /// first, and the remainder is taken from the payer's wallet.
    mutating func takeFromPayer(_ amount: Int64, _ kind: Transfer.Kind) async throws(TransactionError) {
        let withheld = min(amount, payment.withheld)
        if payment.payer.isGuest, amount > withheld { try await coverForGuest(amount - withheld) }
        payment.repayment.withheld -= withheld
        payment.repayment.reclaimed += amount - withheld
        try move(withheld, from: platform(.suspense), to: clearing, kind, label: .withheld)
        try overdrawWallet(amount - withheld, kind, label: .reclaimed)
    }

    /// Writes off the part of an amount that exceeds the money owed to the guest for this payment. The other money in
    /// the guest user's account may be owed to other people who have typed the same email address.
    private mutating func coverForGuest(_ amount: Int64) async throws(TransactionError) {
        let missing = max(0, amount - (try await txn.liability(for: payment)))
        if payment.reclaimed == 0 { payment.repayment.writtenOff = 0 }
        guard missing > 0 else { return }
        payment.repayment.writtenOff? += missing
        try await txn.writeOff(
            missing,
            ofGuest: DebtAccount(.user(payment.payer), payment.money.currency),
            as: nextID()
        )
    }

    /// The reverse of ``takeFromPayer(_:_:)``.
    ///
    /// - Parameter delay: The delay before withheld money is refunded.
    mutating func giveToPayer(_ amount: Int64, _ kind: Transfer.Kind, resendAfter delay: Duration = .zero) async throws
    {
        let reclaimed = min(amount, payment.reclaimed)
        payment.repayment.reclaimed -= reclaimed
        payment.repayment.withheld += amount - reclaimed
        try await returnToWallet(reclaimed, kind, label: .reclaimed)
        try move(amount - reclaimed, from: clearing, to: platform(.suspense), kind, label: .withheld)
        try scheduleResend(after: delay)
    }

    /// Schedules a ``RefundResend`` if the payment has withheld money.
    mutating func scheduleResend(after delay: Duration = .zero) throws(TransactionError) {
        guard payment.withheld > 0 else { return }
        let job = RefundResend(payment, revision: nextID().rawValue)
        try txn.schedule(job, at: Home(namedBy: payment.id), due: now.advanced(by: delay))
    }

    /// Moves an amount from the payer's wallet to the gateway's clearing account, even if the wallet goes into debt.
    mutating func overdrawWallet(
        _ amount: Int64,
        _ kind: Transfer.Kind,
        label: Transfer.Label? = nil
    ) throws(TransactionError) {
        guard amount > 0 else { return }
        var transfer = transfer(Money(amount, payment.money.currency), .wallet(payment.payer), clearing, kind, label)
        transfer.mayOverdraw = true
        try Ledger.post(transfer, in: txn)
        txn.listDebtor(DebtAccount(.user(payment.payer), payment.money.currency))
    }

    /// Credits the payer's wallet, and reverses the write-offs that the returned money makes unnecessary.
    mutating func returnToWallet(_ amount: Int64, _ kind: Transfer.Kind, label: Transfer.Label? = nil) async throws {
        guard amount > 0 else { return }
        try move(amount, from: clearing, to: .wallet(payment.payer), kind, label: label)
        if payment.payer.isGuest || payment.refunded > 0 {
            try await txn.listOwedRefunds(to: payment.payer, payment.money.currency)
        }
        let reversible = min(amount, payment.repayment.writtenOff ?? amount)
        payment.repayment.writtenOff? -= reversible
        try await reverseWriteOffs(of: .user(payment.payer), DebtSettlement.Part(.gifts, reversible, as: nextID()))
    }

    // MARK: Write-offs

    /// Records when money was first taken back, so that only later write-offs are reversed if the money returns.
    mutating func noteTaking() async throws(TransactionError) {
        if payment.repayment.firstTaken == nil { payment.repayment.firstTaken = try await txn.now() }
    }

    func reverseWriteOffs(of debtor: Debtor, _ returned: DebtSettlement.Part) async throws(TransactionError) {
        guard let since = payment.repayment.firstTaken else { return }
        try await txn.reverseWriteOffs(of: DebtAccount(debtor, payment.money.currency), returned, since: since)
    }

    // MARK: Transfers

    /// Books a fee of the gateway, or its return if it is negative.
    mutating func pay(fee: Money) async throws(TransactionError) {
        guard fee.amount != 0 else { return }
        try await payment.updateFees(in: txn) { $0.add(fee) }
        let fees = platform(.gatewayFees)
        let (source, target) = fee.amount > 0 ? (fees, clearing) : (clearing, fees)
        try Ledger.post(transfer(Money(abs(fee.amount), fee.currency), source, target, .gatewayFee, nil), in: txn)
    }

    /// Posts a transfer that refers to the payment, unless the amount is zero.
    mutating func move(
        _ amount: Int64,
        from source: LedgerAccount,
        to target: LedgerAccount,
        _ kind: Transfer.Kind,
        label: Transfer.Label? = nil
    ) throws(TransactionError) {
        guard amount > 0 else { return }
        try Ledger.post(transfer(Money(amount, payment.money.currency), source, target, kind, label), in: txn)
    }

    private mutating func transfer(
        _ money: Money,
        _ source: LedgerAccount,
        _ target: LedgerAccount,
        _ kind: Transfer.Kind,
        _ label: Transfer.Label?
    ) -> Transfer {
        // The donation may be anonymous, and a wallet would name the donor.
        let isAnonymous = payment.purpose.kind == .donation && [source, target].contains(.wallet(payment.payer))
        let reference = payment.id.rawValue
        return Transfer(
            id: nextID(),
            from: source,
            to: target,
            money,
            kind,
            reference: reference,
            isAnonymous: isAnonymous
        )
        .labelled(label)
    }
}

extension Transaction {
    /// Refuses the transaction if a payment has changed since a plan read it. Every refund and every change of a
    /// dispute rewrites the payment, so the check also covers the payment's disputes and the shares of its recipients.
    func requireUnchanged(_ payment: Stored<Payment>) async throws(TransactionError) {
        let key = PaymentKeys.payment(payment.record.id, of: payment.record.payer)
        // Read the key instead of only checking it, because another job for this payment may share the transaction.
        guard try await get(key.bytes)?.version == payment.version else { throw .refused(.checkFailed, key: key.bytes) }
    }
}

extension Services {
    private static let maxPlans = 8

    /// Plans and commits a change, and starts again if the store refuses it because the plan is out of date.
    ///
    /// - Parameter plan: Returns the writes, or nil if nothing is left to do.
    func commitPlan(_ plan: (Snapshot) async throws -> JobChanges?) async throws {
        for _ in 0..<Self.maxPlans {
            guard let changes = try await plan(try await database.snapshot()) else { return }
            do {
                _ = try await database.transact(changes)
                return
            } catch TransactionError.refused {}
        }
        throw TransactionError.overloaded
    }
}

extension Snapshot {
    /// Returns a payment that another record refers to.
    func existingPayment(_ id: PaymentID, of payer: UserID) async throws(TransactionError) -> Stored<Payment> {
        guard let stored = try await payment(id, of: payer) else {
            throw .unreadable("payment \(id) has no record")
        }
        return stored
    }
}
