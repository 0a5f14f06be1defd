internal import DomainCalendar
internal import DomainCore
internal import DomainDonations
internal import DomainLedger
internal import DomainRecurringGifts
internal import KVStore

/// The list of donors: first those who gave online, by their latest gift, and then the contacts, newest first.
extension DonorScope {
    private enum Section: UInt8 {
        case online = 0
        case contacts = 1
    }

    /// Examines one page of ledger entries or contacts, and returns the donors among them that match.
    func donors(matching search: TextSearch, _ page: PageRequest) async throws -> Page<DonorSummary> {
        let section = Section(rawValue: page.after?.first ?? 0) ?? .contacts
        let after = page.after.flatMap { $0.count > 1 ? Array($0.dropFirst()) : nil }
        let request = PageRequest(limit: page.limit, after: after)
        let found = section == .online ? try await onlineDonors(search, request) : try await contacts(search, request)
        let end = section == .online ? [Section.contacts.rawValue] : nil
        return Page(
            items: found.items,
            places: found.places.map { [section.rawValue] + $0 },
            next: found.next.map { [section.rawValue] + $0 } ?? end
        )
    }

    /// Returns nil for a user who has given nothing, or only anonymously.
    func donor(_ id: UInt64) async throws -> DonorSummary? {
        let key = DonorKeys.contact(DonorContactID(id), of: organization)
        if let contact = try await snapshot.record(DonorContact.self, at: key) {
            return try await summaries(of: [contact.record]).first
        }
        guard let latest = try await latestShares(of: [UserID(id)])[UserID(id)] else { return nil }
        return try await summaries(of: donors(of: [latest.donation])).first
    }

    // MARK: Users

    /// A donor is listed at their latest gift, so that the list needs no memory of earlier pages.
    private func onlineDonors(_ search: TextSearch, _ page: PageRequest) async throws -> Page<DonorSummary> {
        let found = try await postings(page)
        let named = zip(found.items, found.places).filter { $0.0.entry.kind == .donation && !$0.0.entry.isAnonymous }
        let latest = try await latestShares(of: Set(named.compactMap(\.0.payer)).sorted())
        let listed: [(donation: Donation, place: [UInt8])] = named.compactMap { posting, place in
            guard let share = posting.payer.flatMap({ latest[$0] }), share.leg.transfer == posting.transfer else {
                return nil
            }
            return (share.donation, place)
        }
        let hits = zip(try await donors(of: listed.map(\.donation)), listed).filter { search.matches($0.0.searchTexts) }
        return Page(items: try await summaries(of: hits.map(\.0)), places: hits.map(\.1.place), next: found.next)
    }

    private func latestShares(of users: [UserID]) async throws -> [UserID: Share] {
        var latest: [UserID: Share] = [:]
        try await visitShares(of: users, firstLimit: 4) { index, share in
            latest[users[index]] = share
            return false
        }
        return latest
    }

    private func summaries(of donors: [ListedDonor]) async throws -> [DonorSummary] {
        var rows = donors.map { DonorSummary(donor: $0) }
        var recurring: [(row: Int, donation: Donation)] = []
        var seen: Set<RecurringGiftID> = []
        try await visitShares(of: donors.map { UserID($0.id) }, firstLimit: 32) { index, share in
            let donation = share.donation
            rows[index].giftCount += 1
            rows[index].given.add(Money(max(0, share.leg.net), donation.currency))
            rows[index].lastGift = rows[index].lastGift ?? zone.date(at: share.givenAt)
            if donation.options.allowsContact, rows[index].donor.email != nil { rows[index].donor.allowsContact = true }
            if let id = donation.recurringGift, seen.insert(id).inserted { recurring.append((index, donation)) }
            return true
        }
        let statuses = try await snapshot.recurringStatuses(of: recurring.map(\.donation))
        for (index, donation) in recurring {
            let known = [rows[index].recurring, donation.recurringGift.flatMap { statuses[$0] }]
            rows[index].recurring = [RecurringGift.Status.active, .paused, .ended].first(where: known.contains)
        }
        return rows
    }

    /// Visits each user's named shares, newest first, for as long as `visit` returns true for that user.
    private func visitShares(of users: [UserID], firstLimit: Int, _ visit: (Int, Share) -> Bool) async throws {
        for start in stride(from: 0, to: users.count, by: 100) {
            var unread = users.indices.dropFirst(start).prefix(100).map {
                ($0, DonationKeys.history(of: users[$0]).range)
            }
            var limit = firstLimit
            while !unread.isEmpty {
                let pages = try await snapshot.scan(unread.map(\.1), limit: limit)
                unread = try zip(unread, pages).compactMap { user, page in
                    for item in page.entries {
                        for share in namedShares(of: try Stored(item.entry, at: item.key)) where !visit(user.0, share) {
                            return nil
                        }
                    }
                    return page.next.map { (user.0, KeyRange($0, user.1.upper)) }
                }
                limit = min(4 * limit, max(100, 4_000 / max(1, unread.count)), PageRequest.limits.upperBound)
            }
        }
    }

    // MARK: Contacts

    private func contacts(_ search: TextSearch, _ page: PageRequest) async throws -> Page<DonorSummary> {
        let found = try await snapshot.contacts(of: organization, page)
        let hits = zip(found.items, found.places).filter { search.matches(ListedDonor($0.0).searchTexts) }
        return Page(items: try await summaries(of: hits.map(\.0)), places: hits.map(\.1), next: found.next)
    }

    private func summaries(of contacts: [DonorContact]) async throws -> [DonorSummary] {
        let lists = contacts.map { DonorKeys.gifts(from: $0.id, of: organization).range }
        var heads: [EntryPage] = []
        for start in stride(from: 0, to: lists.count, by: 256) {
            heads += try await snapshot.scan(Array(lists[start...].prefix(256)), limit: 1)
        }
        // After many voided gifts, a scan can stop before it has found an entry.
        for index in heads.indices {
            while heads[index].entries.isEmpty, let next = heads[index].next {
                heads[index] = try await snapshot.scan(KeyRange(next, lists[index].upper), limit: 1)
            }
        }
        return try zip(contacts, heads).map { contact, head in
            DonorSummary(
                donor: ListedDonor(contact),
                giftCount: contact.giftCount,
                given: contact.given,
                lastGift: try head.entries.first.map { try DonorKeys.listed($0.key).date }
            )
        }
    }
}
