import DomainCore
import KVStore

/// Fetches an open dispute from the gateway until it is decided. Losing a dispute moves no money, so reconciliation
/// would not notice the loss if its callback never arrived.
struct DisputeWatch: Job {
    static let kind = JobKind(75, "dispute-watch")
    private static let maxConcurrency = 4

    let dispute: String
    let payment: PaymentID
    let payer: UserID
    /// A unique number, because a payment can have several disputes.
    let revision: UInt64
    /// How often the dispute has been fetched.
    private var polls: UInt64 = 0
    var subject: UInt64 { payment.rawValue }
    var unknownFields = UnknownFields()

    init(_ dispute: Dispute, revision: UInt64) {
        self.dispute = dispute.id
        payment = dispute.payment
        payer = dispute.payer
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        dispute = try reader.text(1)
        payment = try reader.id(2)
        payer = try reader.id(3)
        revision = try reader.number(4)
        polls = try reader.number(5)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, dispute)
        writer.id(2, payment)
        writer.id(3, payer)
        writer.number(4, revision)
        writer.number(5, polls)
    }

    /// The wait before this poll: five minutes, doubling up to a day.
    var delay: Duration { min(.seconds(300 << Int(min(polls, 9))), .days(1)) }

    private func openDispute(in view: some RecordView) async throws -> Dispute? {
        let found = try await view.record(Dispute.self, at: DisputeKeys.dispute(dispute, of: payment, payer))?.record
        return found?.isOpen == true ? found : nil
    }

    static func handler(_ payments: Payments) -> JobHandler {
        let disputes = Disputes(payments.services, payments: payments)
        return JobHandler.call(
            DisputeWatch.self,
            limit: maxConcurrency,
            { job, run in
                guard try await job.openDispute(in: run.snapshot) != nil else { return .done }
                do { try await disputes.heard(ofDispute: job.dispute) } catch let error as GatewayUnavailable {
                    return .refusedForNow(reason: error.reason)
                }
                return .done
            },
            conclude: { job, result, run, txn in
                guard result == .done else {
                    return .again(
                        after: Backoff.delay(after: run.attempt, first: .seconds(60), of: JobIdentity(of: job))
                    )
                }
                guard try await job.openDispute(in: txn) != nil else { return .over }
                // Schedule a new job, because waiting for the bank is not a failed attempt.
                var next = job
                next.polls += 1
                try txn.schedule(next, at: run.home, due: run.now.advanced(by: next.delay))
                return .over
            }
        )
    }
}
