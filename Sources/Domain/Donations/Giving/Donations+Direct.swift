public import DomainCore
public import KVStore

/// The fast path for wallet donations, for callers that run outside a task. Most complete in one commit without reads:
///
///     begin ──▶ commit ──▶ committed: ``Begun/concluded(at:)``
///                   └────▶ anything else: ``conclude(_:after:)`` continues with the same donation
///
/// The outcomes are the same as those of ``give(_:once:answer:)``.
extension Donations {
    /// A donation that is ready to commit.
    ///
    /// This is a class because it is large, and every closure on the response path would otherwise copy it.
    public final class Begun: Sendable {
        /// The request's idempotency key.
        public let key: RequestKey
        /// The donation's writes and the idempotency record.
        public let transaction: PreparedTransaction
        package let gift: Gift
        package let donation: Donation
        let answer: RecordedResponse

        fileprivate init(
            _ gift: Gift,
            _ donation: Donation,
            once key: RequestKey,
            _ transaction: PreparedTransaction,
            _ answer: RecordedResponse
        ) {
            self.key = key
            self.transaction = transaction
            self.gift = gift
            self.donation = donation
            self.answer = answer
        }

        /// Returns the outcome after the transaction has committed.
        public func concluded(at timestamp: Timestamp) -> IdempotentResult {
            IdempotentResult(.answered(answer), isReplay: false, at: timestamp)
        }
    }

    /// Prepares a donation without suspending.
    ///
    /// - Returns: Nil if no ids are available yet, a cause may have to be opened first, or the donation is invalid or
    ///   pays a pledge. Fall back to ``give(_:once:answer:)``, which reports any error.
    public func begin(_ gift: Gift, once key: RequestKey, answer: (Donation) -> RecordedResponse) -> Begun? {
        guard !gift.options.fulfillsPledge, (try? validate(gift)) != nil, let donation = placeNow(gift) else {
            return nil
        }
        let answer = answer(donation)
        let once = IdempotentRequest(database: services.database, key: key)
        let transaction = try? once.prepare(.init(.donation, donation.id), .concluded(.answered(answer))) {
            txn throws(TransactionError) in
            try write(donation, in: txn)
        }
        return transaction.map { Begun(gift, donation, once: key, $0, answer) }
    }

    /// Completes a donation whose first commit failed or has an unknown outcome.
    ///
    /// - Parameter error: The error from that commit.
    /// - Throws: The same errors as ``give(_:once:answer:)``.
    public func conclude(_ begun: Begun, after error: TransactionError) async throws -> IdempotentResult {
        // A conflict means that the commit had no effect.
        let first: TransactionError? = if case .conflict = error { nil } else { error }
        return try await give(begun.donation, of: begun.gift, once: begun.key, begun.answer, after: first)
    }
}
