import DomainCore
import DomainLedger
import KVStore

/// Refunds a payment's withheld money, once the chargeback or dashboard refund that blocked it is booked. See
/// ``Repayment``.
struct RefundResend: Job {
    static let kind = JobKind(72, "refund-resend")

    let payment: PaymentID
    let payer: UserID
    /// A unique number, because the job can be scheduled several times for one payment.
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

    /// Returns the wait after the gateway has refused a refund: none the first time, then from 5 seconds up to about a
    /// day.
    static func delay(after resends: UInt64) -> Duration {
        resends == 0 ? .zero : .seconds(5 << (2 * Int(min(resends - 1, 7))))
    }

    /// The wait after a refund has failed for lack of funds. Staff may already have repeated that refund in the
    /// dashboard, and the wait leaves time to book theirs first.
    static let unfundedDelay = Duration.seconds(60)

    static func handler() -> JobHandler {
        JobHandler.commit(RefundResend.self) { job, run in
            let stored = try await run.snapshot.existingPayment(job.payment, of: job.payer)
            guard let target = try await target(of: stored.record, run.snapshot) else { return { _ in } }
            let ids = try await run.mint(2)
            return { txn in
                try await txn.requireUnchanged(stored)
                try await resend(stored.record, to: target, RefundID(ids[0]), TransferID(ids[1]), at: run.now, in: txn)
            }
        }
    }

    /// Returns where the withheld money can go now, or nil if it must wait. The booking that ends the wait schedules
    /// the job again.
    private static func target(of payment: Payment, _ snapshot: Snapshot) async throws -> Refund.Target? {
        guard payment.withheld > 0 else { return nil }
        let disputes = try await snapshot.disputes(of: payment)
        let chargedBack = disputes.filter { $0.amount > 0 }
        // A card accepts no refund after a lost dispute, and the chargeback has already been deducted.
        if !chargedBack.isEmpty { return chargedBack.allSatisfy(\.isLost) ? .wallet : nil }
        // Every dispute was won, so the card accepts refunds again.
        if !disputes.isEmpty { return .card }
        // Without a dispute, wait until the external refund that has blocked the money is booked.
        return try await snapshot.allEntries(under: RefundKeys.external(of: payment)).collect().isEmpty ? nil : .card
    }

    private static func resend(
        _ known: Payment,
        to target: Refund.Target,
        _ id: RefundID,
        _ transferID: TransferID,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        var refund = Refund(of: known, amount: known.withheld, id: id, transfer: transferID, begun: now)
        refund.isResend = true
        if target == .wallet {
            refund.target = .wallet
            refund.status = .succeeded
        }
        let home = Home(namedBy: known.id)
        let transfer = Transfer(
            id: transferID,
            from: .platform(.suspense, home),
            to: target == .wallet ? .wallet(known.payer) : .platform(.gatewayClearing, home),
            refund.money,
            .refund,
            reference: id.rawValue,
            isAnonymous: known.purpose.kind == .donation
        )
        try Refunds.move(transfer, for: refund, in: txn)
        // The payer was notified of the original refund.
        try await Refunds.write(refund, isNotified: false, in: txn)
        if target == .wallet { try await txn.announceRedirection(of: refund, at: now) }
        var payment = known
        payment.repayment.withheld = 0
        payment.repayment.resends += 1
        try await txn.save(payment, replacing: known)
    }
}
