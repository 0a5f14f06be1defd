package import DomainAccounts
package import DomainCore
package import DomainDonations
import DomainDonors
import DomainPayments
package import DomainRecurringGifts
import KVStore

// A charity's correction of a guest's address closes that charity's shares to the holder of the address. A divided gift
// stays open without them, so every page and route that shows a guest's gift gets it from the functions in this file.

extension GuestPass {
    /// The user from whom a correction can withhold shares. Nil for a visit, which opens only what it has made itself.
    fileprivate var reader: UserID? { scope == .visit ? nil : account ?? user }
}

extension Snapshot {
    /// Returns whether corrections have closed an object to a pass. A payment is closed with any of its shares.
    ///
    /// - Parameter page: The object's ``GuestOrigin/shown``.
    func isWithheld(_ object: GuestObject, shownAt page: GuestObject, from pass: GuestPass) async throws -> Bool {
        guard let reader = pass.reader else { return false }
        if page.kind == .recurringGift {
            guard let series = try await recurringGift(RecurringGiftID(page.id), of: pass.user)?.record else {
                return true
            }
            return series.without(try await withheldEvents(of: series, from: reader)) == nil
        }
        guard page.kind == .donation else { return false }
        guard let stored = try await donation(DonationID(page.id), of: pass.user) else { return true }
        let withheld = try await withheldEvents(of: stored, from: reader)
        if withheld.isEmpty { return false }
        guard let part = stored.record.without(withheld) else { return true }
        switch object.kind {
        case .donation: return false
        case .transaction: return !part.legs.contains { $0.transfer.rawValue == object.id }
        case .refund:
            let events = try await refund(RefundID(object.id), of: pass.user)?.record.shares.compactMap(\.event)
            return events.map { !withheld.isDisjoint(with: $0) } ?? true
        default: return true
        }
    }
}

extension GuestVisits {
    // MARK: One gift

    /// Returns a donation that a pass opens, without the shares that are withheld from that pass.
    ///
    /// - Parameter pass: Nil if the caller does not act as a guest user.
    /// - Throws: ``DomainError`` `not-found` if nothing is left.
    package func part(of stored: Stored<Donation>, openTo pass: GuestPass?) async throws -> Stored<Donation> {
        guard let reader = pass?.reader, stored.record.legs.count > 1 else { return stored }
        guard let part = try await services.database.snapshot().part(of: stored, openTo: reader) else {
            throw DomainError.notFound
        }
        return part
    }

    /// Returns the events whose shares of a recurring gift are withheld from a pass.
    ///
    /// - Parameter pass: Nil if the caller does not act as a guest user.
    package func withheldEvents(of id: RecurringGiftID, from pass: GuestPass?) async throws -> Set<EventID> {
        guard let pass, let reader = pass.reader else { return [] }
        let snapshot = try await services.database.snapshot()
        guard let series = try await snapshot.recurringGift(id, of: pass.user)?.record else { return [] }
        return try await snapshot.withheldEvents(of: series, from: reader)
    }

    // MARK: Lists

    /// Removes the shares and the donations that are withheld from a user.
    package func keeping(_ page: Page<Stored<Donation>>, openTo reader: UserID) async throws -> Page<Stored<Donation>> {
        // This module is not optimized, so a collection algorithm would allocate for each row of every donor's history.
        var index = 0
        while index < page.items.count, !page.items[index].record.donor.isGuest { index += 1 }
        if index == page.items.count { return page }
        return try await keeping(page, paidBy: page.items.map(\.record.donor), openTo: reader) { stored, snapshot in
            try await snapshot.part(of: stored, openTo: reader)
        }
    }

    /// Removes the shares and the recurring gifts that are withheld from a user.
    package func keeping(
        _ page: Page<Stored<RecurringGift>>,
        openTo reader: UserID
    ) async throws -> Page<Stored<RecurringGift>> {
        try await keeping(page, paidBy: page.items.map(\.record.gift.donor), openTo: reader) { stored, snapshot in
            let withheld = try await snapshot.withheldEvents(of: stored.record, from: reader)
            return stored.record.without(withheld).map { Stored($0, version: stored.version) }
        }
    }

    /// - Parameter openPart: Is called only if something is withheld from the reader.
    private func keeping<Item>(
        _ page: Page<Item>,
        paidBy payers: [UserID],
        openTo reader: UserID,
        _ openPart: (Item, Snapshot) async throws -> Item?
    ) async throws -> Page<Item> {
        let guests = Set(payers.filter(\.isGuest)).sorted()
        if guests.isEmpty { return page }
        let snapshot = try await services.database.snapshot().remembering()
        var organizations: Set<OrganizationID> = []
        for guest in guests {
            organizations.formUnion(try await snapshot.organizationsWithholding(giftsOf: guest, from: reader))
        }
        if organizations.isEmpty { return page }
        var parts: [Item?] = []
        for item in page.items { parts.append(try await openPart(item, snapshot)) }
        let kept = parts.indices.filter { parts[$0] != nil }
        return Page(items: parts.compactMap(\.self), places: kept.map { page.places[$0] }, next: page.next)
    }
}

extension Snapshot {
    fileprivate func part(of stored: Stored<Donation>, openTo reader: UserID) async throws -> Stored<Donation>? {
        let withheld = try await withheldEvents(of: stored, from: reader)
        return stored.record.without(withheld).map { Stored($0, version: stored.version) }
    }
}
