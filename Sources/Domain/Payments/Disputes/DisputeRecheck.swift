import DomainCore
import KVStore

/// Apportions a payment's chargebacks again after a refund that was made earlier but booked later. If the refund and a
/// chargeback have taken the same money from an event, that part of the chargeback passes to the other recipients or to
/// the payer, as if the refund had been booked first.
///
/// The job also runs if the return of a won dispute was booked after the chargeback of the next dispute.
struct DisputeRecheck: Job {
    static let kind = JobKind(71, "dispute-recheck")

    let payment: PaymentID
    let payer: UserID
    /// A unique number, because a payment can need several rechecks.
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

    static func handler(_ payments: Payments) -> JobHandler {
        JobHandler.commit(DisputeRecheck.self) { job, run in
            let payment = try await run.snapshot.existingPayment(job.payment, of: job.payer).record
            for dispute in try await run.snapshot.disputes(of: payment) {
                let change = try await DisputeChange(dispute, to: dispute.amount, by: nil, payments, run.snapshot)
                guard !change.isEmpty else { continue }
                let next = DisputeRecheck(payment, revision: try await run.mint(1)[0])
                return { txn in
                    try await change.write(in: txn)
                    try txn.schedule(next, at: run.home, due: run.now)
                }
            }
            // The shares are final. Together with the refund, they may have taken back a purchase's whole price.
            guard let purpose = try payments.purpose(of: payment) as? any OwingPurpose else { return { _ in } }
            return try await purpose.chargebackReduced(payment)
        }
    }
}
