import APISiteServices
import KVStore

/// A donor's access to their recurring gifts, for the pages and the routes. A guest gets only the shares that no
/// charity's correction of their address has closed.
struct OwnRecurringGifts: Sendable {
    let user: UserID
    private let pass: GuestPass?
    private let platform: Platform

    /// - Parameter pass: Set if the caller acts as a guest user.
    init(of user: UserID, openTo pass: GuestPass?, _ platform: Platform) {
        self.user = user
        self.pass = pass
        self.platform = platform
    }

    func gift(_ id: RecurringGiftID) async throws -> Stored<RecurringGift> {
        let withheld = try await withheldEvents(of: id)
        let stored = try await platform.recurringGifts.gift(id, for: user)
        guard let part = stored.record.without(withheld) else { throw DomainError.notFound }
        return Stored(part, version: stored.version)
    }

    func change(
        _ id: RecurringGiftID,
        _ change: RecurringGifts.Change,
        seen version: Timestamp
    ) async throws -> Stored<RecurringGift> {
        try await platform.recurringGifts.change(id, change, seen: version, by: user, sparing: withheldEvents(of: id))
    }

    func end(_ id: RecurringGiftID) async throws {
        try await platform.recurringGifts.end(id, by: user, sparing: withheldEvents(of: id))
    }

    /// Returns whether the donor has access to all shares.
    func isWhole(_ id: RecurringGiftID) async throws -> Bool { try await withheldEvents(of: id).isEmpty }

    /// Must precede a change of the card and a repair, which apply to all shares.
    ///
    /// - Throws: ``DomainError`` `shared-payment`.
    func requireWhole(_ id: RecurringGiftID) async throws {
        guard try await isWhole(id) else { throw DomainError.sharedPayment }
    }

    private func withheldEvents(of id: RecurringGiftID) async throws -> Set<EventID> {
        try await platform.guests.withheldEvents(of: id, from: pass)
    }
}
