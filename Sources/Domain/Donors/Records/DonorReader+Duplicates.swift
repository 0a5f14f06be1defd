import DomainCore
import KVStore

/// Two donors who may be the same.
package struct DonorDuplicate: Sendable {
    package let donor: Donor
    package let other: Donor
    /// What they have in common. Empty if their names are only similar, like `Ben Birch` and `B. Birch`.
    package let traits: [DonorTrait]

    /// Puts the older donor first.
    fileprivate init?(older a: Donor, _ b: Donor) {
        if a.records[0].createdAt <= b.records[0].createdAt { self.init(a, b) } else { self.init(b, a) }
    }

    /// Returns nil if the donors have neither a common trait nor similar names, if one is nameless, or if staff have
    /// marked them as different people.
    fileprivate init?(_ donor: Donor, _ other: Donor) {
        guard donor.mayBe(other), donor.name != nil, other.name != nil else { return nil }
        self.donor = donor
        self.other = other
        traits = DonorTrait.allCases.filter { trait in
            let values = Set(donor.records.compactMap { trait.value(in: $0.details) })
            return other.records.compactMap { trait.value(in: $0.details) }.contains(where: values.contains)
        }
        guard traits.isEmpty else { return }
        let names = other.records.map(\.details.personName)
        if !donor.records.contains(where: { names.contains(where: $0.details.personName.mayBe) }) { return nil }
    }
}

/// Finds the donors who may be the same person. The pairs are computed for each page, because keeping a list of them
/// current would add three scans for each new donor, in every first gift and every import.
extension DonorReader {
    /// A record is compared with this many others that have the same trait.
    private static let maxSimilar = 10
    /// One page examines this many batches of a thousand index entries.
    private static let maxScans = 20
    /// A name is compared with this many others that have its last name.
    private static let maxNamesakes = 30
    /// The list looks for similar names among this many of the newest records.
    private static let maxNames = 10_000
    /// The first byte of the cursors of similar names. It sorts after every ``DonorTrait``.
    private static let similarNameMark: UInt8 = 0xF0

    func duplicates(of donor: Donor) async throws -> [DonorDuplicate] {
        let lists = donor.records.flatMap { record in
            DonorTrait.allCases.compactMap { DonorKeys.matches(record.details, in: $0, of: organization)?.trait }
        }
        let words = DonorKeys.rows(.donorWords, of: organization)
        let lastNames = Set(donor.records.flatMap(\.details.personName.spellingsOfLastName)).sorted()
            .map { SearchTerms.list(of: $0, in: words) }
        let ids =
            try await snapshot.donorIDs(under: lists, limit: donor.records.count + Self.maxSimilar)
            + snapshot.donorIDs(under: lastNames, limit: Self.maxNamesakes)
        try await load(ids)
        var seen: Set<DonorID> = []
        return ids.compactMap(self.donor).filter { seen.insert($0.id).inserted }.compactMap {
            DonorDuplicate(donor, $0)
        }
    }

    /// Returns a page of the organization's possible duplicates. Duplicates are neighbours in ``DonorRecord/byTrait``,
    /// so no list of them is stored. A cursor is the entry of a pair's first record, and the distance to the second
    /// record. Donors who have only a similar name come last.
    func duplicates(_ page: PageRequest) async throws -> Page<DonorDuplicate> {
        let index = DonorKeys.rows(.donorMatches, of: organization)
        var items = [DonorDuplicate]()
        var places = [[UInt8]]()
        var after = page.after
        for _ in 0..<Self.maxScans {
            // The scan starts without the distance and the entry's last byte, so that the entry itself is read again.
            let start = after.map { Array($0.dropLast(2)) }
            let cursor = ListCursor(after: start) { [snapshot] in try await snapshot.entries(under: index, $0) }
            let found = try await cursor.page(PageRequest(limit: PageRequest.limits.upperBound))
            let entries = found.places
            let firsts = entries.indices.dropLast(found.next == nil ? 0 : Self.maxSimilar)
            let pairs = firsts.flatMap { first in
                entries.indices[(first + 1)...].prefix(Self.maxSimilar)
                    .prefix { entries[$0].prefix(9) == entries[first].prefix(9) }.map { (first, $0) }
            }
            try await load(pairs.flatMap { [DonorID(endOf: entries[$0]), DonorID(endOf: entries[$1])] })
            for (first, second) in pairs {
                let place = entries[first] + [UInt8(second - first)]
                guard after?.lexicographicallyPrecedes(place) ?? true,
                    let duplicate = duplicate(at: entries[first], entries[second])
                else { continue }
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                items.append(duplicate)
                places.append(place)
            }
            after = found.next == nil ? nil : firsts.last.map { entries[$0] + [.max] }
            if after == nil { break }
        }
        guard after == nil else { return Page(items: items, places: places, next: after) }
        var pairs = try await similarNames().drop { page.after?.lexicographicallyPrecedes($0) == false }
        while !pairs.isEmpty {
            let batch = pairs.prefix(page.limit + 1).map { ($0, DonorID(endOf: $0.dropLast(8)), DonorID(endOf: $0)) }
            pairs = pairs.dropFirst(batch.count)
            try await load(batch.flatMap { [$0.1, $0.2] })
            for (place, first, second) in batch {
                guard let a = donor(first), let b = donor(second), let found = DonorDuplicate(older: a, b),
                    found.traits.isEmpty
                else { continue }
                if items.count == page.limit { return Page(items: items, places: places, next: places.last) }
                items.append(found)
                places.append(place)
            }
        }
        return Page(items: items, places: places, next: nil)
    }

    /// Returns the cursors of the pairs of donors whose names match without being the same, in order.
    ///
    /// This method reads the records, because an index would slow down every first gift and every import.
    private func similarNames() async throws -> [[UInt8]] {
        var groups: [String: [(donor: DonorID, exact: String?, name: PersonName.Comparison)]] = [:]
        var count = 0
        var pages = snapshot.all(DonorRecord.self, under: DonorKeys.rows(.donorRecords, of: organization))
        while count < Self.maxNames, let page = try await pages.nextPage() {
            count += page.items.count
            for record in page.items.map(\.record) where !record.isNameless {
                let name = PersonName.Comparison(record.details.personName)
                let entry = (record.root, DonorTrait.name.value(in: record.details), name)
                for key in name.keys { groups[key, default: []].append(entry) }
            }
        }
        var pairs: Set<[UInt8]> = []
        for group in groups.values where group.count > 1 {
            let sorted = group.sorted { $0.name.given.lexicographicallyPrecedes($1.name.given) }
            for (index, a) in sorted.enumerated() {
                for b in sorted[(index + 1)...].prefix(Self.maxNamesakes)
                where a.donor != b.donor && a.exact != b.exact && a.name.matches(b.name) {
                    let ids = [a.donor, b.donor].sorted().flatMap { [UInt8].newestFirst($0.rawValue) }
                    pairs.insert([Self.similarNameMark] + ids)
                }
            }
        }
        return pairs.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// Returns the duplicate for two index entries, or nil if the two donors are listed elsewhere. A pair is listed
    /// once: at its first common trait, and at the first records that have the lowest common value of that trait.
    private func duplicate(at first: [UInt8], _ second: [UInt8]) -> DonorDuplicate? {
        let ids = [DonorID(endOf: first), DonorID(endOf: second)]
        guard let a = donor(ids[0]), let b = donor(ids[1]),
            let found = DonorDuplicate(older: a, b),
            let trait = found.traits.first, trait.rawValue == first[0]
        else { return nil }
        let values = [a, b].map { Set($0.records.compactMap { trait.value(in: $0.details) }) }
        let value = values[0].intersection(values[1]).min()
        return [a, b].map { $0.records.first { trait.value(in: $0.details) == value }?.id } == ids ? found : nil
    }
}
