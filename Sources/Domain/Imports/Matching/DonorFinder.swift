internal import DomainCalendar
internal import DomainCore
internal import DomainDonations
internal import KVStore

/// Finds the donors who have a line's email address or a name that may be its payer's, and their gifts.
struct DonorFinder {
    /// If more donors share a last name, only donors with exactly the same name are compared. A payer with only an
    /// initial has no exact name, and so gets a higher limit.
    private static let maxNamesakes = 32
    private static let maxNamesakesOfInitial = 256
    private static let maxGiftsNearDay = 100

    private struct Person {
        let details: ContactDetails
        let firstName: String?
        let lastNames: [DomainKey]
        var donors: [Donor] = []
    }

    struct Gift {
        let id: UInt64
        let day: Int
        let money: Money
        let offline: OfflineGift?
    }

    let reader: DonorReader

    private var snapshot: Snapshot { reader.snapshot }
    private var organization: OrganizationID { reader.organization }

    init(of organization: OrganizationID, in snapshot: Snapshot) {
        reader = DonorReader(of: organization, in: snapshot)
    }

    // MARK: Donors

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

    func donors(like all: [ContactDetails]) async throws -> [[Donor]] {
        var (people, known): ([Person], [ContactDetails: Int]) = ([], [:])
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

    /// Rules out most namesakes before their names are parsed. It ignores `a` and `e`, in which the spellings of an
    /// umlaut differ.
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

    // MARK: Gifts

    /// Returns the range of an index of offline gifts that holds the possible matches for lines on some days.
    static func range(near days: ClosedRange<Int>, in list: DomainKey) -> KeyRange {
        let last = list.appendingNewestFirst(UInt64(days.upperBound + MoneyMatcher.maxDays))
        let first = list.appendingNewestFirst(UInt64(max(0, days.lowerBound - MoneyMatcher.maxDays)))
        return KeyRange(last.bytes, first.range.upper)
    }

    /// Returns gifts by the id of their donor. The result includes the gifts near the day of each of the donor's rows.
    func gifts(of donors: [[Donor]], near days: [Int]) async throws -> [DonorID: [Gift]] {
        var (ranges, seen): ([KeyRange], Set<KeyRange>) = ([], [])
        for (day, donors) in zip(days, donors) {
            for record in donors.flatMap(\.records) where record.giftCount > 0 {
                let range = Self.range(near: day...day, in: DonorKeys.gifts(from: record.id, of: organization))
                if seen.insert(range).inserted { ranges.append(range) }
            }
        }
        let listed = try await snapshot.firstKeys(in: ranges, limit: Self.maxGiftsNearDay).joined()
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
            let (day, money) = (zone.date(at: share.givenAt), Money(share.leg.amount, share.donation.currency))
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
