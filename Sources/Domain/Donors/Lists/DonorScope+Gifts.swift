internal import DomainAccounts
internal import DomainCalendar
internal import DomainCore
internal import DomainDonations
internal import DomainLedger
internal import DomainRecurringGifts
internal import KVStore

/// The list of gifts.
extension DonorScope {
    /// One cause's share of a donation.
    struct Share {
        let stored: Stored<Donation>
        let leg: Donation.Leg

        var donation: Donation { stored.record }
        var givenAt: Instant { donation.made ?? stored.version.instant }
    }

    /// Returns the shares of a donation that the organization may connect with its donor.
    func namedShares(of stored: Stored<Donation>) -> [Share] {
        guard stored.record.status == .succeeded, !stored.record.isAnonymous else { return [] }
        return stored.record.legs.filter { causes[$0.event] != nil }.map { Share(stored: stored, leg: $0) }
    }

    /// Returns a page of gifts, latest first. Of the filter, it applies only the donor and the source.
    func gifts(_ filter: ReceivedGiftFilter, _ page: PageRequest) async throws -> Page<ReceivedGift> {
        if let donor = filter.donor { return try await gifts(from: donor, page) }
        // The cursor is the length of the cursor in the ledger, that cursor, and the one among offline gifts.
        let cursor = page.after ?? []
        var onlineAfter = Array(cursor.dropFirst().prefix(Int(cursor.first ?? 0)))
        var offlineAfter = Array(cursor.dropFirst(1 + onlineAfter.count))
        var place: [UInt8] { [UInt8(truncatingIfNeeded: onlineAfter.count)] + onlineAfter + offlineAfter }
        func request(_ after: [UInt8]) -> PageRequest {
            PageRequest(limit: page.limit, after: after.isEmpty ? nil : after)
        }

        let none = Page<ReceivedGift>(items: [], places: [], next: nil)
        let online = filter.source == .offline ? none : try await onlineGifts(request(onlineAfter))
        let offline = filter.source == .online ? none : try await offlineGifts(request(offlineAfter))
        var (items, places): ([ReceivedGift], [[UInt8]]) = ([], [])
        var (a, b) = (0, 0)
        while true {
            let (isOnlineRead, isOfflineRead) = (a == online.items.count, b == offline.items.count)
            if isOnlineRead, let next = online.next { onlineAfter = next }
            if isOfflineRead, let next = offline.next { offlineAfter = next }
            if isOnlineRead && online.next != nil || isOfflineRead && offline.next != nil { break }
            if isOnlineRead, isOfflineRead { return Page(items: items, places: places, next: nil) }
            if items.count == page.limit { break }
            if isOfflineRead || !isOnlineRead && Self.isLater(online.items[a], than: offline.items[b]) {
                items.append(online.items[a])
                onlineAfter = online.places[a]
                a += 1
            } else {
                items.append(offline.items[b])
                offlineAfter = offline.places[b]
                b += 1
            }
            places.append(place)
        }
        return Page(items: items, places: places, next: place)
    }

    private static func isLater(_ a: ReceivedGift, than b: ReceivedGift) -> Bool {
        (a.date, a.createdAt) > (b.date, b.createdAt)
    }

    private func onlineGifts(_ page: PageRequest) async throws -> Page<ReceivedGift> {
        let found = try await postings(page)
        let kept = found.items.indices.filter { found.items[$0].entry.kind == .donation }
        let ids = try kept.map { index in
            let posting = found.items[index]
            guard let donor = posting.payer else { throw RecordError("transaction \(posting.transfer) has no donor") }
            return (id: DonationID(posting.entry.reference), donor: donor)
        }
        let donations = try await snapshot.donations(ids)
        let shares = try zip(kept, donations).map { index, stored in
            let transfer = found.items[index].transfer
            guard let leg = stored.record.legs.first(where: { $0.transfer == transfer }) else {
                throw RecordError("transaction \(transfer) is not part of its donation")
            }
            return Share(stored: stored, leg: leg)
        }
        return Page(items: try await rows(shares), places: kept.map { found.places[$0] }, next: found.next)
    }

    private func offlineGifts(_ page: PageRequest) async throws -> Page<ReceivedGift> {
        let found = try await snapshot.offlineGifts(merged(offlineLists, page), of: organization)
        return Page(items: try await rows(found.items), places: found.places, next: found.next)
    }

    private func gifts(from donor: UInt64, _ page: PageRequest) async throws -> Page<ReceivedGift> {
        let contact = DonorContactID(donor)
        if try await snapshot.get(DonorKeys.contact(contact, of: organization).bytes) != nil {
            let found = try await snapshot.offlineGifts(from: contact, of: organization, page)
            let kept = found.items.indices.filter { causes[found.items[$0].event] != nil }
            let rows = try await rows(kept.map { found.items[$0] })
            return Page(items: rows, places: kept.map { found.places[$0] }, next: found.next)
        }
        // A cursor must name a gift that is shown: the id of any other donation would reveal that it exists.
        var (shares, places): ([Share], [[UInt8]]) = ([], [])
        let resumed = page.after.map { Array($0.prefix(8)) }
        let shown = Int(page.after?.dropFirst(8).first ?? 0)
        let history = DonationKeys.history(of: UserID(donor))
        var range = KeyRange(history.bytes + (resumed ?? []), history.range.upper)
        while shares.count <= page.limit {
            let part = try await snapshot.scan(range, limit: PageRequest.limits.upperBound)
            for item in part.entries {
                let place = history.place(of: item.key)
                let named = namedShares(of: try Stored(item.entry, at: item.key)).enumerated()
                for (index, share) in named.dropFirst(place == resumed ? shown : 0) {
                    shares.append(share)
                    places.append(place + [UInt8(clamping: index + 1)])
                }
            }
            guard let next = part.next else { break }
            range = KeyRange(next, range.upper)
        }
        let next = shares.count > page.limit ? places[page.limit - 1] : nil
        let rows = try await rows(Array(shares.prefix(page.limit)))
        return Page(items: rows, places: Array(places.prefix(page.limit)), next: next)
    }

    // MARK: Rows

    /// Returns the donor of each donation, which must not be anonymous.
    func donors(of donations: [Donation]) async throws -> [ListedDonor] {
        let users = try await snapshot.disclose(donations.map { .acting($0.donor) })
        return zip(donations, users).map { donation, user in
            ListedDonor(
                donation.donor,
                name: user.name.map { donation.guest?.name ?? $0 },
                email: user.email,
                allowsContact: user.email != nil && donation.options.allowsContact
            )
        }
    }

    private func rows(_ shares: [Share]) async throws -> [ReceivedGift] {
        let named = shares.map(\.donation).filter { !$0.isAnonymous }
        var donors = try await donors(of: named)[...]
        let statuses = try await snapshot.recurringStatuses(of: named)
        return shares.map { share in
            let donation = share.donation
            var row = ReceivedGift(
                id: share.leg.transfer.rawValue,
                source: .online,
                event: share.leg.event,
                cause: causes[share.leg.event] ?? "",
                money: Money(share.leg.amount, donation.currency),
                date: zone.date(at: share.givenAt),
                createdAt: share.givenAt,
                method: donation.payment == nil ? "wallet" : "card",
                isAnonymous: donation.isAnonymous
            )
            (row.refunded, row.chargedBack) = (share.leg.refunded, share.leg.disputed)
            (row.message, row.tribute) = (donation.message, donation.options.tribute)
            guard !donation.isAnonymous else { return row }
            row.donor = donors.removeFirst()
            row.recurring = donation.recurringGift.flatMap { statuses[$0] }
            return row
        }
    }

    private func rows(_ gifts: [OfflineGift]) async throws -> [ReceivedGift] {
        zip(gifts, try await snapshot.contacts(of: gifts)).map { gift, contact in
            var row = ReceivedGift(
                id: gift.id.rawValue,
                source: .offline,
                event: gift.event,
                cause: causes[gift.event] ?? "",
                money: gift.money,
                date: gift.date,
                createdAt: gift.recordedAt,
                method: gift.method.name,
                isAnonymous: gift.contact == nil
            )
            row.donor = contact.map { ListedDonor($0) }
            (row.isVoid, row.message, row.reference) = (gift.isVoid, gift.note, gift.reference)
            return row
        }
    }
}

extension Posting {
    /// The donor, even of an anonymous donation.
    var payer: UserID? { if case .wallet(let user) = entry.counterpart { user } else { entry.giver } }
}
