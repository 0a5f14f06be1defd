import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// Changing and ending promo codes. A change applies to later reservations. Held and sold places keep their discount,
/// and still count towards the code's limits.
extension PromoCodes {
    /// Replaces the terms of the code with the same text. Restricted to the event's organizers.
    ///
    /// - Throws: ``DomainError``: `not-found`, also if the user is not an organizer, or `invalid`; or
    ///   ``TransactionError``.
    package func replace(
        _ terms: PromoCode,
        by user: UserID,
        once key: RequestKey?,
        answer: (Used) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Self.validate(terms)
        let known = try await code(terms.code, of: terms.event, for: user)
        return try await update(known, .promoCodeChanged, by: user, once: key, answer: answer) { stored, txn in
            try await Self.requireTypes(of: terms, in: txn)
            var code = terms
            code.code = stored.code
            code.made = stored.made
            code.unknownFields = stored.unknownFields
            return code
        }
    }

    /// Ends a code now, unless it has already ended. Restricted to the event's organizers.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer; or ``TransactionError``.
    package func end(
        _ text: String,
        of event: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (Used) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let known = try await code(text, of: event, for: user)
        return try await update(known, .promoCodeEnded, by: user, once: key, answer: answer) { stored, txn in
            let now = try await txn.now()
            var code = stored
            code.starts = stored.starts.map { min($0, now) }
            code.ends = min(stored.ends ?? now, now)
            return code
        }
    }

    /// Applies a change to a stored code, and records the change in the activity log.
    ///
    /// - Parameter known: The code with its usage, read earlier. Reading the usage counters in the transaction would
    ///   conflict with every sale.
    private func update(
        _ known: Used,
        _ action: ActivityAction,
        by user: UserID,
        once key: RequestKey?,
        answer: (Used) -> RecordedResponse,
        _ change: (PromoCode, Transaction) async throws -> PromoCode
    ) async throws -> IdempotentResult {
        try await requests.run(key, .init(.event, known.code.event)) { txn in
            let event = try await context.event(known.code.event, organizedBy: user, or: .notFound, in: txn)
            guard let stored = try await txn.record(PromoCode.self, at: known.code.key)?.record else {
                throw DomainError.notFound
            }
            let code = try await change(stored, txn)
            if code != stored {
                txn.put(code, at: code.key)
                let owner = event.organizationID
                try await context.services.recordActivity(action, by: user, for: owner, event: event.id, in: txn)
            }
            return answer(Used(code: code, currency: known.currency, discount: known.discount, tickets: known.tickets))
        }
    }
}

extension ActivityAction {
    fileprivate static let promoCodeChanged = ActivityAction("promo-code-changed", "changed a promo code")
    fileprivate static let promoCodeEnded = ActivityAction("promo-code-ended", "ended a promo code")
}
