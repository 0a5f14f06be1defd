package import DomainAccounts
package import DomainCore
package import DomainDonations
package import DomainRecurringGifts
package import KVStore

/// A donor's access to their recurring gifts, for the pages and the routes. A guest gets only the shares that no
/// charity's correction of their address has closed.
///
/// ``RecurringGifts`` cannot read the corrections, because they belong to the donor records, which depend on it. Each
/// change therefore runs under a ``CommitPrecondition``, which checks them again before the change commits.
package struct OwnRecurringGifts: Sendable {
    package let user: UserID
    private let pass: GuestPass?
    private let guests: GuestVisits
    private let gifts: RecurringGifts

    /// - Parameter pass: Set if the caller acts as a guest user.
    package init(of user: UserID, openTo pass: GuestPass?, _ guests: GuestVisits, _ gifts: RecurringGifts) {
        self.user = user
        self.pass = pass
        self.guests = guests
        self.gifts = gifts
    }

    package func gift(_ id: RecurringGiftID) async throws -> Stored<RecurringGift> {
        let withheld = try await withheldEvents(of: id)
        let stored = try await gifts.gift(id, for: user)
        guard let part = stored.record.without(withheld) else { throw DomainError.notFound }
        return Stored(part, version: stored.version)
    }

    /// Returns whether the donor has access to all shares.
    package func isWhole(_ id: RecurringGiftID) async throws -> Bool { try await withheldEvents(of: id).isEmpty }

    // MARK: Changes of the open shares

    package func change(
        _ id: RecurringGiftID,
        _ change: RecurringGifts.Change,
        seen version: Timestamp
    ) async throws -> Stored<RecurringGift> {
        try await sparingWithheldShares(of: id) { spared in
            try await gifts.change(id, change, seen: version, by: user, sparing: spared)
        }
    }

    package func end(_ id: RecurringGiftID) async throws {
        try await sparingWithheldShares(of: id) { spared in try await gifts.end(id, by: user, sparing: spared) }
    }

    // MARK: Changes of all shares

    /// - Throws: ``DomainError`` `shared-payment` if a share is withheld, and the errors of ``RecurringGifts``.
    package func changeCard(
        _ id: RecurringGiftID,
        returnURL: String,
        once key: RequestKey?,
        answer: (RecurringGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await sparingWithheldShares(of: id) { spared in
            guard spared.isEmpty else { throw DomainError.sharedPayment }
            return try await gifts.changeCard(id, returnURL: returnURL, by: user, once: key, answer: answer)
        }
    }

    /// - Throws: ``DomainError`` `shared-payment` if a share is withheld, and the errors of ``RecurringGifts``.
    package func repair(
        _ id: RecurringGiftID,
        returnURL: String,
        once key: RequestKey,
        answer: @Sendable (RecurringGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await sparingWithheldShares(of: id) { spared in
            guard spared.isEmpty else { throw DomainError.sharedPayment }
            return try await gifts.repair(id, returnURL: returnURL, once: key, answer: answer)
        }
    }

    // MARK: The guard

    /// Passes the events of the withheld shares to a change.
    ///
    /// - Throws: ``DomainError`` `stale` if a correction withholds another share before the change commits.
    private func sparingWithheldShares<Value>(
        of id: RecurringGiftID,
        _ change: (Set<EventID>) async throws -> Value
    ) async throws -> Value {
        guard pass != nil else { return try await change([]) }
        let spared = try await withheldEvents(of: id)
        return try await CommitPrecondition.require {
            guard try await withheldEvents(of: id).isSubset(of: spared) else { throw DomainError.stale }
        } during: {
            try await change(spared)
        }
    }

    private func withheldEvents(of id: RecurringGiftID) async throws -> Set<EventID> {
        try await guests.withheldEvents(of: id, from: pass)
    }
}
