import DomainCore
import DomainLedger
import KVStore

/// Moves a payment's fees from its recipients to `gateway-fees`, or back if the gateway has returned a fee. An event
/// that no longer has the money goes into debt.
///
/// The commit that learns of a fee books it as the platform's expense, and reserves the amount in the events' funds.
/// The reserved money therefore cannot be paid out before this job has run.
///
/// Every fee is first the platform's, so that reconciliation does not depend on who bears it. The commit that learns of
/// a fee cannot deduct it, because a debit must be planned against the event's counters, and a refused plan would hold
/// up a settlement or a batch of reconciliation. Crediting only the net amount is not possible either: the fee may be
/// unknown, and receipts and totals are gross.
struct FeeDeduction: Job {
    static let kind = JobKind(76, "fee-deduction")

    let payment: PaymentID
    let payer: UserID
    /// The value of ``RecipientFees/revision`` when the job was scheduled.
    let revision: UInt64
    var subject: UInt64 { payment.rawValue }
    var unknownFields = UnknownFields()

    init(_ payment: Payment, revision: UInt64) {
        self.payment = payment.id
        payer = payment.payer
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        payer = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, payer)
        writer.number(3, revision)
    }

    static func handler(_ services: Services) -> JobHandler {
        JobHandler.commit(FeeDeduction.self) { job, run in
            let stored = try await run.snapshot.existingPayment(job.payment, of: job.payer)
            // If the fees have a newer revision, its job does this job's work too.
            guard let fees = stored.record.fees, fees.revision == job.revision else { return { _ in } }
            let due = fees.due(of: stored.record.money)
            let changes = zip(fees.shares, due).map {
                RefundOrder.Share($0.event, $0.fund, amount: $1 - $0.deducted, from: $0.home)
            }
            let take = try await take(changes.filter { $0.amount > 0 }, of: stored.record, services)
            let give = try await give(changes.filter { $0.amount < 0 }, of: stored.record, services)
            return { txn in
                try await txn.requireUnchanged(stored)
                try await take(txn)
                try await give(txn)
                for change in changes where change.amount != 0 {
                    try txn.add(change.amount, to: EventFunds.spent(.fees, from: change.purse, of: change.event).bytes)
                }
                var payment = stored.record
                try await payment.updateFees(in: txn) {
                    for index in due.indices { $0.shares[index].deducted = due[index] }
                }
                try await txn.save(payment, replacing: stored.record)
            }
        }
        .reading(FeeDeduction.self) { [PaymentKeys.payment($0.payment, of: $0.payer)] }
        .sharingCommits()
    }

    private static func take(
        _ shares: [RefundOrder.Share],
        of payment: Payment,
        _ services: Services
    ) async throws -> JobChanges {
        let withdrawal = try await Withdrawal(overdrawing: shares, payment.money.currency, services)
        return { txn in
            for index in shares.indices {
                let transfers = try withdrawal.transfers(
                    of: index,
                    .gatewayFee,
                    reference: payment.id.rawValue,
                    in: txn
                ) {
                    .platform(.gatewayFees, Home(namedBy: $0))
                }
                for transfer in transfers { try Ledger.post(transfer, in: txn) }
            }
        }
    }

    /// Returns the writes that give fees back to the events.
    ///
    /// - Parameter shares: The shares to give back, with negative amounts.
    private static func give(
        _ shares: [RefundOrder.Share],
        of payment: Payment,
        _ services: Services
    ) async throws -> JobChanges {
        if shares.isEmpty { return { _ in } }
        // Organizers see the ids, so they must not reveal the payer's home.
        let homes = shares.flatMap { [Home(of: $0.event), Home(of: $0.event)] }
        let ids = try await services.ids.mint(at: homes).map { TransferID($0) }
        return { txn in
            for (index, share) in shares.enumerated() {
                let account = DebtAccount(.event(share.event), payment.money.currency)
                let transfer = Transfer(
                    id: ids[2 * index],
                    from: .platform(.gatewayFees, Home(of: share.event)),
                    to: account.debtor.account(share.purse),
                    Money(-share.amount, account.currency),
                    .gatewayFee,
                    reference: payment.id.rawValue
                )
                try Ledger.post(transfer, in: txn)
                let returned = DebtSettlement.Part(share.purse, -share.amount, as: ids[2 * index + 1])
                try await txn.reverseWriteOffs(of: account, returned, since: payment.firstTakenBack ?? payment.begun)
            }
        }
    }
}
