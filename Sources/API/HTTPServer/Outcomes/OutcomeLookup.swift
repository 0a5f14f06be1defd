import APIRequestHandling
import Domain

/// Finds out the outcome of a request with an idempotency key. Pass a response through ``StoredResponses`` before
/// returning it.
struct OutcomeLookup {
    enum Outcome: Sendable {
        /// The response that was sent, or would have been.
        case answered(RecordedResponse)
        case refused(DomainError)
        /// The request is still in progress.
        case processing
        /// The request has had no effect so far, and a retry with the same key takes effect once. A finished request is
        /// also absent once its record has expired, after at least 48 hours.
        case absent
    }

    let platform: Platform
    private var topUps: TopUps { platform.topUps }
    private var donations: Donations { platform.donations }
    private var payments: Payments { platform.payments }
    private var refunds: Refunds { platform.refunds }
    private var reservations: Reservations { platform.tickets.reservations }

    func outcome(of key: String, in scope: String, by user: UserID) async throws -> Outcome {
        do {
            switch try await platform.requests.outcome(caller: user, route: scope, key: key) {
            case .absent: return .absent
            case .begun(let topUp): return try await begun(topUp, user)
            case .paying(let id): return try await paying(id, user)
            case .refunding(let id):
                let refund = try await refunds.refund(id, for: user, isPrivileged: true).refund
                return refund.status == .processing ? .processing : .answered(try await answer(refund))
            case .concluded(.answered(let answer)): return .answered(answer)
            case .concluded(.refused(let error)): return .refused(error)
            }
        } catch  where error.deniesAccess {
            // The request has begun, but its caller can no longer read what it paid for.
            return .processing
        }
    }

    /// Derives the outcome of an unfinished request from the state of its top-up.
    private func begun(_ id: TransferID?, _ user: UserID) async throws -> Outcome {
        guard let id else { return .processing }
        let topUp = try await topUps.look(at: id, of: user)
        switch topUp.status {
        case .processing: return .processing
        case .succeeded: return .answered(WalletSchemas.answer(topUp))
        case .declined: return .refused(topUp.refusal)
        }
    }

    /// Derives the outcome of an unfinished request from the state of its card payment.
    private func paying(_ id: PaymentID, _ user: UserID) async throws -> Outcome {
        let payment = try await payments.payment(id, for: user)
        switch payment.status {
        case .processing: return .processing
        case .declined: return .refused(payment.refusal)
        case .succeeded: break
        }
        switch payment.purpose.kind {
        case .topUp: return try await begun(TransferID(payment.purpose.id), user)
        case .donation:
            let id = DonationID(payment.purpose.id)
            let found = try await donations.donation(id, for: user, isPrivileged: false)
            for provider in Assembly.parts(as: (any DonationOutcomeProvider.Type).self) {
                if let response = try await provider.response(for: found.record, requestedBy: user, platform) {
                    return .answered(response)
                }
            }
            return .answered(DonationSchemas.answer(found.record))
        case .reservation:
            let found = try await reservations.reservation(ReservationID(payment.purpose.id), for: user)
            return .answered(ReservationSchemas.answer(found))
        case .order:
            let view = try await platform.orders.order(OrderID(payment.purpose.id), for: Actor(user: user, roles: []))
            return .answered(BillSchemas.paid(view))
        }
    }

    /// Returns the response to a refund request.
    private func answer(_ refund: Refund) async throws -> RecordedResponse {
        if refund.purpose.kind == .order {
            return BillSchemas.refunded(try await platform.orderRefunds.withCreditNote(refund))
        }
        guard refund.purpose.kind == .reservation else { return PaymentSchemas.answer(refund) }
        return ReservationSchemas.answer(try await reservations.refund(refund))
    }
}
