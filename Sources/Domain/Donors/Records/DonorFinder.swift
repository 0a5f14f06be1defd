package import DomainCore
package import KVStore

/// Finds the donors who may be a given person: those with the person's email address or with a similar name.
package struct DonorFinder {
    /// If at least this many records share a last name, only donors with exactly the same name are compared. A person
    /// with only an initial has no exact name, and so gets a higher limit.
    private static let maxNamesakes = 32
    private static let maxNamesakesOfInitial = 256

    private struct Person {
        let details: ContactDetails
        let firstName: String?
        let lastNames: [DomainKey]
        var donors: [Donor] = []
    }

    package let reader: DonorReader

    package var snapshot: Snapshot { reader.snapshot }
    package var organization: OrganizationID { reader.organization }

    package init(of organization: OrganizationID, in snapshot: Snapshot) {
        reader = DonorReader(of: organization, in: snapshot)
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
        let scope = DonorKeys.rows(.donorWords, of: organization)
        let (first, spellings) = Self.plainParts(of: details.name) ?? Self.parts(of: PersonName(details.name))
        return Person(
            details: details,
            firstName: first,
            lastNames: spellings.map { SearchTerms.list(of: $0, in: scope) }
        )
    }

    private static func parts(of name: PersonName) -> (String?, [String]) {
        (name.first.searchWords.first, name.spellingsOfLastName)
    }

    /// A fast path for the usual name of two words without an umlaut. Parsing such names in full would take longer than
    /// finding their donors.
    private static func plainParts(of name: String) -> (String?, [String])? {
        guard name.utf8.allSatisfy({ $0 == 32 || (97...122).contains($0 | 0x20) }) else { return nil }
        let words = name.searchWords
        guard words.count == 2, words[1].utf8.count > 1, PersonName.startOfLastName(in: words) == 1,
            !zip(words[1].utf8, words[1].utf8.dropFirst()).contains(where: {
                "aou".utf8.contains($0) && "ae".utf8.contains($1)
            })
        else { return nil }
        return (words[0], [words[1]])
    }

    private func addDonors(to people: inout [Person]) async throws {
        func list(_ trait: DonorTrait, _ person: Person) -> [DomainKey] {
            trait.value(in: person.details).map { [DonorKeys.records(with: trait, $0, of: organization)] } ?? []
        }
        let mailLists = people.map { list(.email, $0) }
        var found: [DomainKey: [DonorID]] = [:]
        try await read(people.flatMap(\.lastNames) + mailLists.joined(), limit: Self.maxNamesakes, into: &found)
        let crowded = Set(found.keys.filter { found[$0]?.count == Self.maxNamesakes })
        let initials = people.filter { $0.firstName?.count == 1 }.flatMap(\.lastNames).filter(crowded.contains)
        try await read(initials, limit: Self.maxNamesakesOfInitial, into: &found)
        let nameLists = people.map { person in
            guard person.lastNames.contains(where: crowded.contains) else { return person.lastNames }
            return list(.name, person) + (person.firstName?.count == 1 ? person.lastNames : [])
        }
        try await read(nameLists.joined().filter { found[$0] == nil }, limit: Self.maxNamesakes, into: &found)
        try await reader.load((nameLists + mailLists).joined().flatMap { found[$0] ?? [] })
        var names: [String: PersonName.Comparison] = [:]
        func comparison(_ name: String) -> PersonName.Comparison {
            let found = names[name] ?? PersonName.Comparison(PersonName(name))
            names[name] = found
            return found
        }
        for (index, person) in people.enumerated() {
            var ids = nameLists[index].flatMap { found[$0] ?? [] }.filter { id in
                guard let name = reader.records[id]?.details.name else { return false }
                if name == person.details.name { return true }
                guard Self.mayHave(person.firstName, name) else { return false }
                return comparison(person.details.name).matches(comparison(name))
            }
            ids += mailLists[index].flatMap { found[$0] ?? [] }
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

    private func read(_ lists: [DomainKey], limit: Int, into found: inout [DomainKey: [DonorID]]) async throws {
        var seen: Set<DomainKey> = []
        let distinct = lists.filter { seen.insert($0).inserted }
        for (list, keys) in zip(distinct, try await snapshot.firstKeys(under: distinct, limit: limit)) {
            found[list] = keys.map { DonorID(endOf: $0) }
        }
    }
}
