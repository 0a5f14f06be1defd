internal import DomainAccounts
internal import DomainCalendar
internal import DomainCore
internal import DomainDonations
internal import KVStore

/// Finds the gifts that rows may be: those with the same amount and about the same day, from a donor with the row's mail
/// address or a name that may be the row's.
///
/// It goes from the row to its donors, and from them to their gifts. Its cost therefore does not grow with the history,
/// and it cannot find an anonymous gift, which is in no donor's list.
struct SimilarGifts {
    /// A transfer takes days. Less than a week, so that a weekly gift does not resemble the one before it.
    static let maxDays = 5
    /// Of more donors with one last name, only those with the very same name are compared. An initial needs them all.
    private static let maxNamesakes = 32
    private static let maxNamesakesOfInitial = 256
    private static let maxGiftsNearDay = 100

    struct Match {
        let id: UInt64
        let isOnline: Bool
        /// The ``DonorDigest/short`` of its imported row.
        let row: UInt64?
        /// In days.
        let distance: Int
        /// Whether it has the row's id, or an earlier import was told that the row is this gift.
        var hasSameID = false
        var isRemembered = false

        var isSettled: Bool { hasSameID || isRemembered }
    }

    private struct Person {
        let details: ContactDetails
        let firstName: String?
        let lastNames: [DomainKey]
        var donors: [Donor] = []
    }

    private struct Gift {
        let id: UInt64
        let day: Int
        let money: Money
        let offline: OfflineGift?
    }

    private let upload: GiftImport
    private let secrets: any SecretMaker
    private let reader: DonorReader

    private var snapshot: Snapshot { reader.snapshot }

    init(_ upload: GiftImport, _ snapshot: Snapshot, _ context: DonorContext) {
        (self.upload, secrets) = (upload, context.secrets)
        reader = DonorReader(of: upload.organization, in: snapshot)
    }

    /// Returns each row's matches, the likeliest first. A deposit matches by amount and day alone, and after any gift.
    func find(_ rows: [ImportCandidate], deposits: [BankDeposit]) async throws -> [[Match]] {
        var (people, indexes): ([Person], [DonorDigest: Int]) = ([], [:])
        for row in rows where row.mayResemble && indexes[row.donor] == nil {
            guard let details = row.payment.entry.donor else { continue }
            indexes[row.donor] = people.count
            people.append(person(details))
        }
        try await addDonors(to: &people)
        let donors = rows.map { row in row.mayResemble ? indexes[row.donor].map { people[$0].donors } ?? [] : [] }
        let gifts = try await gifts(of: donors, near: rows.map(\.payment.entry.date.daysSince1970))
        var matches = zip(rows, donors).map { row, donors in
            donors.flatMap { gifts[$0.id] ?? [] }.compactMap { match(row, $0) }
        }
        let totals = Dictionary(grouping: deposits.filter { $0.total.currency == upload.currency }, by: \.total.amount)
        for (index, row) in rows.enumerated() where !totals.isEmpty && row.action == .book && row.eventSlot == nil {
            for deposit in totals[row.payment.entry.amount] ?? [] {
                let distance = abs(deposit.date.daysSince1970 - row.payment.entry.date.daysSince1970)
                guard distance <= Self.maxDays else { continue }
                matches[index].append(
                    Match(id: deposit.id, isOnline: true, row: nil, distance: Self.maxDays + 1 + distance)
                )
            }
        }
        let asked = matches.indices.flatMap { row in matches[row].indices.map { (row: row, match: $0) } }
        let keys = asked.map {
            DonorKeys.row(rows[$0.row].alias(of: matches[$0.row][$0.match].id, secrets), of: upload.organization)
        }
        for (place, entry) in zip(asked, try await snapshot.entries(at: keys)) where entry != nil {
            matches[place.row][place.match].isRemembered = true
        }
        return matches.map {
            $0.sorted { ($0.isSettled ? 0 : 1, $0.distance, $0.id) < ($1.isSettled ? 0 : 1, $1.distance, $1.id) }
        }
    }

    private func match(_ row: ImportCandidate, _ gift: Gift) -> Match? {
        let distance = abs(gift.day - row.payment.entry.date.daysSince1970)
        guard distance <= Self.maxDays, gift.money == Money(row.payment.entry.amount, upload.currency) else {
            return nil
        }
        var match = Match(id: gift.id, isOnline: gift.offline == nil, row: gift.offline?.row?.short, distance: distance)
        guard let id = row.payment.transactionID else { return match }
        let isFromGateway = row.repeatableID == nil
        // Only a charge that reconciliation has not seen yet can be this site's without being recognized.
        guard let offline = gift.offline else { return isFromGateway && !id.hasPrefix("ch_") ? nil : match }
        guard let reference = offline.reference else { return match }
        if reference != id { return isFromGateway && TransactionSlots.areDistinct(id, reference) ? nil : match }
        // A standing order.
        if !isFromGateway, distance > 0, offline.importID != nil { return nil }
        match.hasSameID = isFromGateway || distance == 0 && upload.layout?.rules?.funds.isEmpty == false
        return match
    }

    // MARK: Donors

    private func person(_ details: ContactDetails) -> Person {
        let scope = DonorKeys.rows(.donorWords, of: upload.organization)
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

    /// Most names are two words without an umlaut, and reading them in full would take longer than finding their donors.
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
            trait.value(in: person.details).map { [DonorKeys.records(with: trait, $0, of: upload.organization)] } ?? []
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

    /// Rules out most namesakes before their names are read into parts. Spellings of an umlaut differ in `a` and `e`.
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

    /// Returns gifts by the id of their donor. They include those near the day of each of the donor's rows.
    private func gifts(of donors: [[Donor]], near days: [Int]) async throws -> [DonorID: [Gift]] {
        var (ranges, seen): ([KeyRange], Set<DomainKey>) = ([], [])
        for (day, donors) in zip(days, donors) {
            for record in donors.flatMap(\.records) where record.giftCount > 0 {
                let list = DonorKeys.gifts(from: record.id, of: upload.organization)
                let last = list.appendingNewestFirst(UInt64(day + Self.maxDays))
                guard seen.insert(last).inserted else { continue }
                let first = list.appendingNewestFirst(UInt64(max(0, day - Self.maxDays)))
                ranges.append(KeyRange(last.bytes, first.range.upper))
            }
        }
        let listed = try await snapshot.firstKeys(in: ranges, limit: Self.maxGiftsNearDay).joined()
        let keys = Set(try listed.map { try DonorKeys.listed($0).gift }).sorted().map {
            DonorKeys.gift($0, of: upload.organization)
        }
        var found: [DonorID: [Gift]] = [:]
        for case let gift? in try await snapshot.optionalRecords(OfflineGift.self, at: keys) {
            guard let root = gift.contact.flatMap({ reader.records[$0]?.root }) else { continue }
            let day = gift.date.daysSince1970
            found[root, default: []].append(Gift(id: gift.id.rawValue, day: day, money: gift.money, offline: gift))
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
