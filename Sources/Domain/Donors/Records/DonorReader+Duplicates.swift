internal import DomainCore
internal import KVStore

/// Two donors who may be the same.
package struct DonorDuplicate: Sendable {
    package let donor: Donor
    package let other: Donor
    /// What they have in common.
    package let traits: [DonorTrait]

    /// Returns nil if they have nothing in common, or if staff have told them apart.
    fileprivate init?(_ donor: Donor, _ other: Donor) {
        guard donor.mayBe(other), donor.name != nil, other.name != nil else { return nil }
        (self.donor, self.other) = (donor, other)
        traits = DonorTrait.allCases.filter { trait in
            let values = Set(donor.records.compactMap { trait.value(in: $0.details) })
            return other.records.compactMap { trait.value(in: $0.details) }.contains(where: values.contains)
        }
        if traits.isEmpty { return nil }
    }
}

extension DonorReader {
    /// A record is compared with this many others that have the same trait.
    private static let maxSimilar = 10
    /// One page examines this many thousand index entries.
    private static let maxScans = 20

    func duplicates(of donor: Donor) async throws -> [DonorDuplicate] {
        let lists = donor.records.flatMap { record in
            DonorTrait.allCases.compactMap { DonorKeys.matches(record.details, in: $0, of: organization)?.trait }
        }
        let ids = try await snapshot.donorIDs(under: lists, limit: donor.records.count + Self.maxSimilar)
        try await load(ids)
        var seen: Set<DonorID> = []
        return ids.compactMap(self.donor).filter { seen.insert($0.id).inserted }.compactMap {
            DonorDuplicate(donor, $0)
        }
    }

    /// Returns a page of the organization's possible duplicates. They are neighbours in ``DonorRecord/byTrait``, so
    /// nothing is stored for them. A cursor is the entry of a pair's first record, and the distance to the second.
    func duplicates(_ page: PageRequest) async throws -> Page<DonorDuplicate> {
        let index = DonorKeys.rows(.donorMatches, of: organization)
        var (items, places, after) = ([DonorDuplicate](), [[UInt8]](), page.after)
        for _ in 0..<Self.maxScans {
            // Without the distance and the entry's last byte, so that the entry itself is read again.
            let start = after.map { Array($0.dropLast(2)) }
            let cursor = ListCursor(after: start) { [snapshot] in try await snapshot.entries(under: index, $0) }
            let found = try await cursor.collect(limit: PageRequest.limits.upperBound)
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
        return Page(items: items, places: places, next: after)
    }

    /// Two donors are listed once: at their first common trait, and the first records that have its lowest value.
    private func duplicate(at first: [UInt8], _ second: [UInt8]) -> DonorDuplicate? {
        let ids = [DonorID(endOf: first), DonorID(endOf: second)]
        guard let a = donor(ids[0]), let b = donor(ids[1]),
            let found = a.records[0].createdAt <= b.records[0].createdAt ? DonorDuplicate(a, b) : DonorDuplicate(b, a),
            let trait = found.traits.first, trait.rawValue == first[0]
        else { return nil }
        let values = [a, b].map { Set($0.records.compactMap { trait.value(in: $0.details) }) }
        let value = values[0].intersection(values[1]).min()
        return [a, b].map { $0.records.first { trait.value(in: $0.details) == value }?.id } == ids ? found : nil
    }
}
