import DomainAccounts
package import DomainCalendar
package import DomainCore
import DomainDonations
import DomainEvents
import KVStore

/// A donor's online gifts are read from their users' histories, so a gift from a known donor adds no row.
extension DonorReader {
    /// Visits the organization's shares of the users' paid donations that are not anonymous, in batches, each user's
    /// newest first. `firstLimit` is the number of donations in a user's first batch.
    func visitShares(
        of users: [UserID],
        firstLimit: Int = 32,
        until isDone: (UserID) -> Bool = { _ in false },
        _ visit: ([DonorShare]) async throws -> Void
    ) async throws {
        for start in stride(from: 0, to: users.count, by: 100) {
            var unread = users[start...].prefix(100).map { (user: $0, range: DonationKeys.history(of: $0).range) }
            var limit = firstLimit
            while !unread.isEmpty {
                let pages = try await snapshot.scan(unread.map(\.range), limit: limit)
                try await visit(shares(of: pages.flatMap(\.entries).map { try Stored($0.entry, at: $0.key) }))
                unread = zip(unread, pages).compactMap { list, page in
                    isDone(list.user) ? nil : page.next.map { (list.user, KeyRange($0, list.range.upper)) }
                }
                limit = min(4 * limit, max(100, 4_000 / max(1, unread.count)), PageRequest.limits.upperBound)
            }
        }
    }

    func shares(of donations: [Stored<Donation>]) async throws -> [DonorShare] {
        let all = DonorShare.all(of: donations)
        let unknown = Set(all.map(\.leg.event)).filter { isOwnEvent[$0] == nil }.sorted()
        for (id, event) in zip(unknown, try await snapshot.events(unknown)) {
            isOwnEvent[id] = event?.organizationID == organization
        }
        return all.filter { isOwnEvent[$0.leg.event] == true }
    }

    /// Visits the online gifts of some donors, each user's newest first, and then those that were moved to them.
    package func visitShares(
        from donors: [Donor],
        firstLimit: Int = 32,
        until isDone: (UserID) -> Bool = { _ in false },
        _ visit: (DonorID, DonorShare) -> Void
    ) async throws {
        let all = donors.flatMap(\.records)
        let wanted = Set(donors.map(\.id))
        let moved = try await sharesMoved(to: all.map(\.id).filter { stored[$0] != nil })
        let seen = Set(moved.map(\.leg.transfer))
        try await visitShares(of: Set(all.compactMap(\.user)).sorted(), firstLimit: firstLimit, until: isDone) {
            found in
            let shares = found.filter { !seen.contains($0.leg.transfer) }
            for (id, share) in zip(try await roots(of: shares), shares) where wanted.contains(id) { visit(id, share) }
        }
        for (id, share) in zip(try await roots(of: moved), moved) { visit(id, share) }
    }

    private func sharesMoved(to ids: [DonorID]) async throws -> [DonorShare] {
        guard !ids.isEmpty, try await hasMoves() else { return [] }
        var moves: [MovedGift] = []
        for start in stride(from: 0, to: ids.count, by: 256) {
            let lists = ids[start...].prefix(256).map { MovedGift.list(of: $0, organization) }
            let cursor = ListCursor { [snapshot] in try await snapshot.page(MovedGift.byDonor, under: lists, $0) }
            moves += try await cursor.collect().map(\.record)
        }
        let donations = try await snapshot.donations(moves.map { ($0.donation, $0.payer) })
        var transfers = Set(moves.map(\.transfer))
        return try await shares(of: donations).filter { transfers.remove($0.leg.transfer) != nil }
    }

    package func zone() async throws -> NamedTimeZone {
        NamedTimeZone(storedOrUTC: try await snapshot.identity(of: organization)?.profile.timeZone)
    }

    /// Returns a page of a donor's gifts, latest first.
    ///
    /// A cursor is the day and the id, and for an online gift also the number of its share. A cursor from an earlier
    /// release has no day for an online gift.
    func gifts(from donor: Donor, _ page: PageRequest) async throws -> Page<DonorGift> {
        let lacksDay = page.after?.count == 9
        let lists = donor.records.filter { $0.giftCount > 0 }.map { DonorKeys.gifts(from: $0.id, of: organization) }
        let request = PageRequest(limit: page.limit, after: lacksDay ? nil : page.after)
        let offline = try await snapshot.page(OfflineGift.byContact, under: lists, request)
        var found = zip(offline.places, offline.items).map { (place: $0, gift: DonorGift.offline($1.record)) }
        func keepFirst() {
            found = Array(found.sorted { $0.place.lexicographicallyPrecedes($1.place) }.prefix(page.limit + 1))
        }
        let zone = try await zone()
        try await visitShares(from: [donor], firstLimit: PageRequest.limits.upperBound) { _, share in
            let place =
                [UInt8].newestFirst(UInt64(clamping: zone.date(at: share.givenAt).daysSince1970)) + place(of: share)
            guard page.after?.lexicographicallyPrecedes(place.dropFirst(lacksDay ? 8 : 0)) ?? true,
                offline.next.map(place.lexicographicallyPrecedes) ?? true
            else { return }
            found.append((place, .online(share.stored, share.leg)))
            if found.count > 4 * page.limit { keepFirst() }
        }
        keepFirst()
        let kept = found.prefix(page.limit)
        let next = found.count > kept.count ? kept.last?.place : offline.next
        return Page(items: kept.map(\.gift), places: kept.map(\.place), next: next)
    }

    /// Returns a share's sort key: the newest donation first, and within a donation the order that the donor chose.
    func place(of share: DonorShare) -> [UInt8] {
        let earlier = share.donation.legs.prefix { $0.transfer != share.leg.transfer }
        let number = 1 + earlier.count { isOwnEvent[$0.event] == true }
        return [UInt8].newestFirst(share.donation.id.rawValue) + [UInt8(clamping: number)]
    }
}
