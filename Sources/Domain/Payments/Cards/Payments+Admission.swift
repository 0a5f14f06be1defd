package import DomainCore
import KVStore

/// The checks that come before a call to the gateway: the ledger's mode, and the limits on declined cards.
extension Payments {
    /// Checks that a payer may present a card now. This form is for saving a card without a payment.
    ///
    /// - Returns: The state needed to count the card's declines, or nil if no limit applies.
    /// - Throws: ``GatewayUnavailable``, ``TooManyDeclines`` or ``TransactionError``.
    package func admit(_ payer: UserID, as guest: GuestMark? = nil) async throws -> Screening? {
        try await screen(payer, guest)
    }

    /// Checks a new payment, and marks it so that its decline is counted.
    func admit(_ payment: inout Payment, as guest: GuestMark?, once key: RequestKey) async throws {
        try await services.unlessReplay(of: key) { payment.screening = try await screen(payment.payer, guest) }
    }

    private func screen(_ payer: UserID, _ guest: GuestMark?) async throws -> Screening? {
        try await ledger.requireMatchingMode()
        guard var screening = cardTesting.screening(ledger: try await ledger.id()) else { return nil }
        screening.visit = guest?.visit
        try await cardTesting.check(payer, screening)
        return screening
    }
}

extension Services {
    /// Runs an admission check. A request that is already recorded passes, so that its retry gets its real outcome.
    func unlessReplay(of key: RequestKey, _ check: () async throws -> Void) async throws {
        do {
            try await check()
        } catch  where error is GatewayUnavailable || error is TooManyDeclines {
            guard try await database.snapshot().get(key.place.bytes) != nil else { throw error }
        }
    }
}
