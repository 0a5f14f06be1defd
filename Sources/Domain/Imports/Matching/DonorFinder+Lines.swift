import DomainCalendar
import DomainCore
import DomainDonations
import DomainDonors
import KVStore

/// Finds the possible donors of a file's lines, and the gifts of those donors.
extension DonorFinder {
    struct Gift {
        let id: UInt64
        /// Days since 1970.
        let day: Int
        let money: Money
        /// Nil for an online gift.
        let offline: OfflineGift?
    }

    /// Returns each line's possible donors, beginning with the known donor of its payer.
    func donors(of lines: [LineFacts]) async throws -> [[Donor]] {
        let names = lines.map(\.possibleDonors)
        var found = try await donors(like: Array(names.joined()))[...]
        try await reader.load(lines.compactMap(\.knownDonor))
        return zip(lines, names).map { line, names in
            defer { found.removeFirst(names.count) }
            if names.count == 1, line.knownDonor == nil { return found[found.startIndex] }
            var seen: Set<DonorID> = []
            let known = line.knownDonor.flatMap(reader.donor).map { [$0] } ?? []
            return (known + found.prefix(names.count).joined()).filter { seen.insert($0.id).inserted }
        }
    }

    /// Returns the range of an index of offline gifts that holds the possible matches for lines on some days.
    private static func range(near days: ClosedRange<Int>, in list: DomainKey) -> KeyRange {
        let last = list.appendingNewestFirst(UInt64(days.upperBound + MoneyMatcher.maxDays))
        let first = list.appendingNewestFirst(UInt64(max(0, days.lowerBound - MoneyMatcher.maxDays)))
        return KeyRange(last.bytes, first.range.upper)
    }

    /// Returns gifts by the id of their donor. The result includes the gifts near the day of each of the donor's rows.
    func gifts(of donors: [[Donor]], near days: [Int]) async throws -> [DonorID: [Gift]] {
        var ranges: [KeyRange] = []
        var seen: Set<KeyRange> = []
        for (day, donors) in zip(days, donors) {
            for record in donors.flatMap(\.records) where record.giftCount > 0 {
                let range = Self.range(near: day...day, in: DonorKeys.gifts(from: record.id, of: organization))
                if seen.insert(range).inserted { ranges.append(range) }
            }
        }
        let listed = try await snapshot.allKeys(in: ranges).joined()
        let keys = Set(try listed.map { try DonorKeys.listed($0).gift }).sorted().map {
            DonorKeys.gift($0, of: organization)
        }
        var found: [DonorID: [Gift]] = [:]
        for case let gift? in try await snapshot.optionalRecords(OfflineGift.self, at: keys) {
            guard let root = gift.contact.flatMap({ reader.records[$0]?.root }) else { continue }
            found[root, default: []].append(Gift(gift))
        }
        var roots: Set<DonorID> = []
        let distinct = donors.joined().filter { roots.insert($0.id).inserted }
        guard !distinct.isEmpty else { return found }
        let zone = try await reader.zone()
        try await reader.visitShares(from: distinct) { root, share in
            let day = zone.date(at: share.givenAt)
            let money = Money(share.leg.amount, share.donation.currency)
            found[root, default: []].append(
                Gift(id: share.leg.transfer.rawValue, day: day.daysSince1970, money: money, offline: nil)
            )
        }
        return found
    }
}

extension DonorFinder.Gift {
    init(_ gift: OfflineGift) {
        self.init(id: gift.id.rawValue, day: gift.date.daysSince1970, money: gift.money, offline: gift)
    }
}
