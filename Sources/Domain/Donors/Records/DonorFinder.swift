package import DomainCore
package import KVStore

/// Finds the known donors that a person may be, before a gift is recorded under that person's name. A form warns of
/// them, a bank statement offers them to staff, and an import looks among their gifts for money that is already
/// recorded.
///
/// A possible donor has the person's email address or a similar name. The finder only lists the possibilities:
/// ``DonorBook`` has the stricter rule by which records are merged without asking.
package struct DonorFinder {
    /// An email address that more records share, such as a placeholder, identifies nobody.
    private static let maxSharersOfAddress = DonorBook.maxRecordsPerDonor
    /// A record with a longer name may have too many terms to be listed under its words.
    private static let maxShortNameBytes = 32

    private struct Person {
        let details: ContactDetails
        let firstName: String?
        let name: NamesakeIndex.Name
        var donors: [Donor] = []
    }

    private let namesakes: NamesakeIndex
    package let reader: DonorReader

    package var snapshot: Snapshot { reader.snapshot }
    package var organization: OrganizationID { reader.organization }

    /// - Parameter namesakes: The index that the organization's previous finder has filled, if any.
    package init(of organization: OrganizationID, in snapshot: Snapshot, namesakes: NamesakeIndex? = nil) {
        reader = DonorReader(of: organization, in: snapshot)
        self.namesakes = namesakes ?? NamesakeIndex(of: organization)
    }

    /// Returns the possible donors of each person, in the order of `all`.
    package func donors(like all: [ContactDetails]) async throws -> [[Donor]] {
        var people: [Person] = []
        var known: [ContactDetails: Int] = [:]
        let indexes = all.map { details in
            if let index = known[details] { return index }
            known[details] = people.count
            people.append(person(details))
            return people.count - 1
        }
        try await addDonors(to: &people)
        return indexes.map { people[$0].donors }
    }

    private func person(_ details: ContactDetails) -> Person {
        if let (first, last) = Self.plainParts(of: details.name) {
            return Person(details: details, firstName: first, name: .init(first: first, spellingsOfLast: [last]))
        }
        let name = PersonName(details.name)
        let first = name.first.searchWords.first
        return Person(
            details: details,
            firstName: first,
            name: .init(first: first ?? name.last.searchWords.first, spellingsOfLast: name.spellingsOfLastName)
        )
    }

    /// A fast path for the usual name of two words without an umlaut. Parsing such names in full would take longer than
    /// finding their donors.
    private static func plainParts(of name: String) -> (first: String, last: String)? {
        guard name.utf8.allSatisfy({ $0 == 32 || (97...122).contains($0 | 0x20) }) else { return nil }
        let words = name.searchWords
        guard words.count == 2, words[1].utf8.count > 1, PersonName.startOfLastName(in: words) == 1,
            !zip(words[1].utf8, words[1].utf8.dropFirst()).contains(where: {
                "aou".utf8.contains($0) && "ae".utf8.contains($1)
            })
        else { return nil }
        return (words[0], words[1])
    }

    private func addDonors(to people: inout [Person]) async throws {
        var named = try await namesakes.records(like: people.map(\.name), in: snapshot)
        for (index, ids) in try await recordsWithLongName(of: people) { named[index] += ids }
        let addressed = try await recordsWithAddress(of: people)
        try await reader.load(Array((named + addressed).joined()))
        var names: [String: PersonName.Comparison] = [:]
        func comparison(_ name: String) -> PersonName.Comparison {
            let found = names[name] ?? PersonName.Comparison(PersonName(name))
            names[name] = found
            return found
        }
        for (index, person) in people.enumerated() {
            var ids = named[index].filter { id in
                guard let name = reader.records[id]?.details.name else { return false }
                if name == person.details.name { return true }
                guard Self.mayHave(person.firstName, name) else { return false }
                return comparison(person.details.name).matches(comparison(name))
            }
            ids += addressed[index]
            var seen: Set<DonorID> = []
            people[index].donors = ids.compactMap(reader.donor).filter { seen.insert($0.id).inserted }
        }
    }

    /// Rules out most namesakes before their names are split into parts. Spellings of an umlaut differ in `a` and `e`.
    private static func mayHave(_ firstName: String?, _ name: String) -> Bool {
        guard let wanted = firstName?.utf8 else { return true }
        let isKept = { (byte: UInt8) in byte != UInt8(ascii: "a") && byte != UInt8(ascii: "e") }
        return name.searchWords.contains { word in
            word.utf8.first == wanted.first
                && (min(word.utf8.count, wanted.count) <= 2
                    || word.utf8.lazy.filter(isKept).elementsEqual(wanted.lazy.filter(isKept)))
        }
    }

    /// Returns the records that have exactly the name of each person with a long name, by the person's index.
    private func recordsWithLongName(of people: [Person]) async throws -> [(index: Int, ids: [DonorID])] {
        let lists = lists(.name, of: people) { $0.name.utf8.count > Self.maxShortNameBytes }
        return zip(lists, try await snapshot.allKeys(in: lists.map(\.range))).map { list, keys in
            (list.index, keys.map { DonorID(endOf: $0) })
        }
    }

    private func recordsWithAddress(of people: [Person]) async throws -> [[DonorID]] {
        let lists = lists(.email, of: people)
        let found = try await snapshot.firstKeys(in: lists.map(\.range), limit: Self.maxSharersOfAddress + 1)
        var ids = [[DonorID]](repeating: [], count: people.count)
        for (list, keys) in zip(lists, found) where keys.count <= Self.maxSharersOfAddress {
            ids[list.index] = keys.map { DonorID(endOf: $0) }
        }
        return ids
    }

    /// Returns the list of the records that share a trait with a person, for each person who has that trait.
    private func lists(
        _ trait: DonorTrait,
        of people: [Person],
        where isIncluded: (ContactDetails) -> Bool = { _ in true }
    ) -> [(index: Int, range: KeyRange)] {
        people.enumerated().compactMap { index, person in
            guard isIncluded(person.details), let value = trait.value(in: person.details) else { return nil }
            return (index, DonorKeys.records(with: trait, value, of: organization).range)
        }
    }
}
