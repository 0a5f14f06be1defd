import DomainCore
import KVStore

/// The right to send one confirmation of a payment's intent. The claim is committed before the request is sent.
///
/// Claims keep requests, readers and jobs on all nodes from confirming at the same time. Claims rely on clocks, so they
/// do not guarantee a single charge. That guarantee comes from the gateway, which charges an intent only once.
struct ConfirmationClaim: Record, Hashable {
    /// How long a confirmation counts as in flight. The gateway keeps working on it after a node has stopped waiting.
    static let duration = Duration.seconds(20)

    /// The number of claims so far, including this one.
    let number: UInt64
    let at: Instant
    var unknownFields = UnknownFields()

    init(_ number: UInt64, at: Instant) {
        self.number = number
        self.at = at
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        number = try reader.number(1)
        at = try reader.instant(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, number)
        writer.instant(2, at)
    }
}

extension Payment {
    /// Returns whether the payment is so old that the payer no longer expects a charge, so no charge may be started.
    func isTooOldToCharge(at now: Instant) -> Bool { now.duration(since: begun) > ChargeStep.confirmationTimeout }
}

extension Payments {
    /// Claims a further confirmation.
    ///
    /// - Returns: False if another confirmation may be in flight, if the payment may no longer be confirmed, or if the
    ///   claim's outcome is unknown.
    func claimConfirmation(of known: Payment) async -> Bool {
        let key = PaymentKeys.payment(known.id, of: known.payer)
        let claimed = try? await services.database.transact { txn in
            let now = try await txn.now()
            guard let old = try await txn.record(Payment.self, at: key)?.record, old.status == .processing,
                !old.isAbandoned, !old.isTooOldToCharge(at: now)
            else { return false }
            var payment = old
            if let last = payment.confirmation, now.duration(since: last.at) < ConfirmationClaim.duration {
                return false
            }
            // An intent that was attached before feature level 3 may have been confirmed once.
            payment.confirmation = ConfirmationClaim((payment.confirmation?.number ?? 1) + 1, at: now)
            try await txn.save(payment, replacing: old)
            return true
        }
        return claimed?.value ?? false
    }
}
