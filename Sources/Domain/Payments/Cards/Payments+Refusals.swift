import DomainCore
import KVStore

/// Requests that fail although nothing is wrong with the card.
extension Payment {
    /// The error for a payment that the gateway refused because of the operator's account, a mix of test and live mode,
    /// or the amount; otherwise nil. Unlike a decline, this error is not stored as the request's outcome.
    package var failure: (any Error)? {
        guard status == .declined else { return nil }
        switch cause {
        case .unavailable, .wrongMode: return GatewayUnavailable(reason: refusal.detail)
        case .amount:
            let pointer =
                switch purpose.kind {
                case .donation: "/allocations"
                case .reservation, .order: "/source/type"
                case .topUp: "/amount"
                }
            return DomainError.invalid(pointer, "unsupported-amount", refusal.detail)
        default: return nil
        }
    }
}

extension IdempotentRequest {
    /// Deletes the record of a request whose payment has failed, so that a retry with the same key starts a new
    /// payment.
    ///
    /// - Returns: False if a copy of the request has already been answered. That response is kept.
    func release(_ payment: Payment, in txn: Transaction) async throws(TransactionError) -> Bool {
        // A copy of the request may have deleted the record, and a retry may have written a new one.
        guard let record = try await txn.record(RequestRecord.self, at: key.place)?.record,
            record.subject == RequestSubject(.payment, payment.id)
        else { return true }
        guard case .begun = record.progress else { return false }
        txn.delete(key.place)
        return true
    }
}

extension GatewayUnavailable {
    package init(_ reason: String) { self.init(reason: reason) }
}
