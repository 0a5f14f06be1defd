import DomainCalendar
import DomainCore
import DomainDonations
import DomainRecurringGifts
import KVStore

/// Anonymous online gifts are left out of all results. A *share* is the part of a donation that went to one of the
/// organization's causes.
extension DonorReader {
    /// Returns the donors who have given online, keyed by their latest online gift. `donors` must be distinct.
    func byLatestShare(_ donors: [Donor]) async throws -> [TransferID: Donor] {
        var awaited: [UserID: Set<DonorID>] = [:]
        for donor in donors {
            for user in donor.records.compactMap(\.user) { awaited[user, default: []].insert(donor.id) }
        }
        var latest: [DonorID: DonorShare] = [:]
        func isDone(_ user: UserID) -> Bool { awaited[user]?.isEmpty ?? true }
        try await visitShares(from: donors, firstLimit: 4, until: isDone) { id, share in
            awaited[share.donation.donor]?.remove(id)
            if isLater(share, than: latest[id]) { latest[id] = share }
        }
        return Dictionary(
            uniqueKeysWithValues: donors.compactMap { donor in latest[donor.id].map { ($0.leg.transfer, donor) } }
        )
    }

    /// Like ``byLatestShare(_:)``, with the donors' summaries. It reads each history once, to its end.
    func summariesByLatestShare(of donors: [Donor], _ zone: NamedTimeZone) async throws -> [TransferID: DonorSummary] {
        var latest: [DonorID: DonorShare] = [:]
        let rows = try await summaries(of: donors, zone) { id, share in
            if isLater(share, than: latest[id]) { latest[id] = share }
        }
        return Dictionary(
            uniqueKeysWithValues: zip(donors, rows).compactMap { donor, row in
                latest[donor.id].map { ($0.leg.transfer, row) }
            }
        )
    }

    private func isLater(_ share: DonorShare, than other: DonorShare?) -> Bool {
        guard let other else { return true }
        guard share.donation.id == other.donation.id else { return share.donation.id > other.donation.id }
        return place(of: share).lexicographicallyPrecedes(place(of: other))
    }

    /// Returns a summary of each donor's gifts, in the order of `donors`, which must be distinct.
    ///
    /// - Parameter visit: Receives each online gift.
    func summaries(
        of donors: [Donor],
        _ zone: NamedTimeZone,
        visiting visit: (DonorID, DonorShare) -> Void = { _, _ in }
    ) async throws -> [DonorSummary] {
        var rows = Dictionary(uniqueKeysWithValues: donors.map { ($0.id, DonorSummary($0)) })
        try await visitShares(from: donors) { id, share in
            rows[id]?.add(share, zone)
            visit(id, share)
        }
        let offline = donors.flatMap(\.records).filter { $0.giftCount > 0 }
        let lists = offline.map { DonorKeys.gifts(from: $0.id, of: organization) }
        for (record, keys) in zip(offline, try await snapshot.firstKeys(under: lists, limit: 1)) {
            let day = try keys.first.map { try DonorKeys.listed($0).date }
            rows[record.root]?.add(record.giftCount, record.given.all, latest: day)
        }
        let ordered = donors.compactMap { rows[$0.id] }
        let series = try await snapshot.recurringGifts(of: ordered.flatMap(\.series))
        return ordered.map { row in
            var row = row
            // By now the records have the details that were stated with all of the gifts.
            row.whole = donor(row.whole.id) ?? row.whole
            row.donor = ListedDonor(row.whole)
            row.recurringGifts = row.series.compactMap { $0.recurringGift.flatMap { series[$0] } }.map { found in
                let own = found.gift.allocations.filter { isOwnEvent[$0.event] == true }
                return (found, Money(own.reduce(0) { $0 + $1.amount }, found.gift.currency))
            }
            let known = row.recurringGifts.map { $0.share.amount > 0 ? $0.gift.status : .ended }
            row.recurring = [RecurringGift.Status.active, .paused, .ended].first(where: known.contains)
            return row
        }
    }
}

extension DonorSummary {
    fileprivate init(_ donor: Donor) { self.init(donor: ListedDonor(donor), whole: donor) }

    fileprivate mutating func add(_ count: Int, _ sums: [Money], latest: CalendarDate?) {
        giftCount += count
        for sum in sums { given.add(sum) }
        lastGift = [lastGift, latest].compactMap(\.self).max()
    }

    fileprivate mutating func add(_ share: DonorShare, _ zone: NamedTimeZone) {
        let donation = share.donation
        add(1, [Money(max(0, share.leg.net), donation.currency)], latest: zone.date(at: share.givenAt))
        lastOnlineGift = max(lastOnlineGift ?? 0, donation.id.rawValue)
        if let id = donation.recurringGift, !series.contains(where: { $0.recurringGift == id }) {
            series.append(donation)
        }
    }
}
