import DomainAccounts
import DomainCore
import DomainDonors
import KVStore

/// Finds the recorded and expected money that may match some lines: by reference, and then by amount, name and day.
///
/// The matcher reaches gifts through a line's possible donors. It cannot find an anonymous online gift, which is in no
/// donor's list. It finds the other offline gifts of the lines' days in ``NearbyGifts``.
///
/// A bank and a platform describe one gift with different ids, days and spellings. The donors' indexes exist already,
/// whereas an index by day and amount would cost a key for each gift, and would put everybody who gave 25 on a busy day
/// into one list. Reading all gifts of the file's period would read a year's card gifts for a year's statement.
final class MoneyMatcher {
    /// Which of the transfers that staff have recorded may match a statement's line: the payer's own, or anybody's.
    enum Payers {
        case own
        /// For a booked line. Booking made a donor from the bank's name for the payer, and staff may have used another
        /// name.
        case any
    }

    /// The most days between a line and its match, apart from the exceptions in ``MoneyCatalog``. A transfer takes
    /// days, but the limit is less than a week, so that a weekly gift does not match the previous one.
    static let maxDays = 5
    /// Bounds the memory. A file whose lines have more matches in all is refused.
    private static let maxMatches = 1_000_000

    private let upload: GiftImport
    private let context: DonorContext
    /// Whether the organization may have stored decisions on the lines of any import, not only of `upload`.
    private let hasDecisions: Bool
    private let isStatement: Bool
    private let payers: Payers
    private var loaded: MoneyCatalog?
    private var nearby: NearbyGifts
    private let namesakes: NamesakeIndex
    private var matchCount = 0

    private var organization: OrganizationID { upload.organization }

    init(_ upload: GiftImport, hasDecisions: Bool, payers: Payers = .own, _ context: DonorContext) {
        self.upload = upload
        self.hasDecisions = hasDecisions
        self.context = context
        isStatement = upload.isStatement
        self.payers = upload.isStatement ? payers : .own
        nearby = NearbyGifts(of: upload.organization)
        namesakes = NamesakeIndex(of: upload.organization)
    }

    /// Loads the catalog at most twice: for the first lines, and in full if later ones are older.
    func catalog(from day: Int, _ snapshot: Snapshot) async throws -> MoneyCatalog {
        if let loaded, loaded.query.since.daysSince1970 <= max(0, day - MoneyCatalog.maxDaysByReference) {
            return loaded
        }
        let catalog = try await MoneyCatalog(for: upload, from: loaded == nil ? day : 0, snapshot, context)
        loaded = catalog
        return catalog
    }

    /// Returns the matches of each line, in the order of the lines. Several lines may match the same money.
    ///
    /// - Throws: ``DomainError`` `invalid` if there are too many matches.
    func matches(of lines: [LineFacts], _ snapshot: Snapshot) async throws -> [LineMatches] {
        guard let firstDay = lines.map(\.day).min(), let lastDay = lines.map(\.day).max() else { return [] }
        let catalog = try await catalog(from: firstDay, snapshot)
        let finder = DonorFinder(of: organization, in: snapshot, namesakes: namesakes)
        var donors = try await finder.donors(of: lines)
        if upload.keepsDecisions {
            try await nearby.scan(near: firstDay...lastDay, of: catalog.query.events, snapshot)
            try await addNearbyDonors(to: &donors, lines, finder.reader)
        }
        let gifts = try await finder.gifts(of: donors, near: lines.map(\.day))
        var all = try zip(lines, donors).map { line, donors in
            let own = donors.flatMap { gifts[$0.id] ?? [] }.compactMap { gift in
                let match = match(line, gift)
                return isStatement ? match?.onStatement(line, gift.offline?.payment) : match
            }
            let recorded = own + catalog.recorded(like: line, from: donors, payers: payers)
            try count(matches: recorded.count)
            return LineMatches(recorded: recorded, due: catalog.due(like: line, from: donors), donors: donors)
        }
        let unrelated = try await addScannedGifts(to: &all, lines, finder.reader)
        try await addAliases(to: &all, lines, among: unrelated, snapshot)
        if hasDecisions { try await applyClaims(to: &all, lines, snapshot) }
        for index in all.indices {
            all[index].recorded.sort { ($0.basis, $0.distance, $0.id.id) < ($1.basis, $1.distance, $1.id.id) }
        }
        return all
    }

    private func count(matches: Int) throws {
        matchCount += matches
        guard matchCount > Self.maxMatches else { return }
        throw DomainError.invalid("/file", "too-many-rows", "has too many rows that resemble recorded money: divide it")
    }

    private func match(_ line: LineFacts, _ gift: DonorFinder.Gift) -> MoneyMatch? {
        let distance = abs(gift.day - line.day)
        guard distance <= Self.maxDays, gift.money == Money(line.entry.amount, upload.currency) else { return nil }
        let reference = MoneyReference(gift.offline == nil ? .onlineGift : .offlineGift, gift.id)
        var match = MoneyMatch(id: reference, basis: .name, distance: distance, row: gift.offline?.row?.short)
        guard let id = line.transactionID else { return match }
        let isFromGateway = line.isFromGateway
        // ``OwnCharges`` has recognized this site's charges, except a `ch_` id that reconciliation has not seen yet.
        guard let offline = gift.offline else { return isFromGateway && !id.hasPrefix("ch_") ? nil : match }
        guard let other = offline.reference else { return match }
        if other != id { return isFromGateway && TransactionSlots.areDistinct(id, other) ? nil : match }
        // The same id on another day is the next payment of a standing order.
        if !isFromGateway, distance > 0, offline.importID != nil { return nil }
        if isFromGateway || distance == 0 && upload.layout?.rules?.funds.isEmpty == false { match.basis = .id }
        return match
    }

    // MARK: Gifts outside the donors' lists

    /// Adds the donors of nearby gifts whom ``DonorFinder`` does not find: those who spell out an umlaut that the
    /// line's last name omits, and those whose email address many others share.
    private func addNearbyDonors(to donors: inout [[Donor]], _ lines: [LineFacts], _ reader: DonorReader) async throws {
        let missing = zip(lines, donors).map { line, found in
            Set(nearby.donors(for: line)).subtracting(found.map(\.id)).sorted()
        }
        try await reader.load(Array(missing.joined()))
        var names: [String: PersonName.Comparison] = [:]
        func comparison(_ name: String) -> PersonName.Comparison {
            let found = names[name] ?? PersonName.Comparison(PersonName(name))
            names[name] = found
            return found
        }
        func isSame(_ person: ContactDetails, _ other: ContactDetails) -> Bool {
            if let email = person.email, let known = other.email, FoldedAddress(email) == FoldedAddress(known) {
                return true
            }
            return comparison(person.name).matches(comparison(other.name))
        }
        for (index, ids) in missing.enumerated() where !ids.isEmpty {
            let people = lines[index].possibleDonors
            for donor in ids.compactMap(reader.donor) {
                let isPayer = donor.records.contains { record in people.contains { isSame($0, record.details) } }
                if isPayer, !donors[index].contains(where: { $0.id == donor.id }) { donors[index].append(donor) }
            }
        }
    }

    /// Adds void gifts, gifts without a donor, and any gift for a line without a name. A bank may know a donor under
    /// another name, so an unknown payer is also matched with the transfers that staff have recorded.
    ///
    /// - Returns: For each line, the gifts of other donors that have the line's amount.
    private func addScannedGifts(
        to all: inout [LineMatches],
        _ lines: [LineFacts],
        _ reader: DonorReader
    ) async throws -> [[MoneyMatch]] {
        var unrelated = [[MoneyMatch]](repeating: [], count: lines.count)
        guard upload.keepsDecisions else { return unrelated }
        let isNameless = zip(lines, all).map { $0.entry.donor == nil && $1.donors.isEmpty }
        var ids: Set<OfflineGiftID> = []
        for (line, isNameless) in zip(lines, isNameless) {
            try count(matches: nearby.aliasCount(for: line))
            ids.formUnion(nearby.candidates(for: line, isNameless: isNameless))
        }
        let stored = try await reader.snapshot.offlineGifts(withIDs: ids.sorted(), of: organization).compactMap(\.self)
        try await reader.load(stored.compactMap(\.contact))
        let gifts = Dictionary(uniqueKeysWithValues: stored.map { ($0.id, $0) })
        for (index, line) in lines.enumerated() {
            let isUnknownPayer = isStatement && all[index].donors.isEmpty || payers == .any
            var seen = Set(all[index].recorded.map(\.id))
            let earlierCount = all[index].recorded.count
            for gift in nearby.candidates(for: line, isNameless: isNameless[index]).compactMap({ gifts[$0] }) {
                guard var match = match(line, .init(gift)), seen.insert(match.id).inserted else { continue }
                let owner = gift.contact.flatMap { reader.records[$0]?.root }
                let isOwn = all[index].donors.contains { $0.id == owner }
                if match.basis == .name { match.basis = isNameless[index] && owner == nil ? .anonymity : .amount }
                if isOwn, gift.payment.bouncedOn != nil { match.basis = .total }
                let mayBeRenamed = isUnknownPayer && gift.isTransferRecordedByStaff
                if isOwn || match.isSettled || (isNameless[index] || owner == nil || mayBeRenamed) && !gift.isVoid {
                    let possible = isStatement ? match.onStatement(line, gift.payment) : match
                    if let possible { all[index].recorded.append(possible) } else { unrelated[index].append(match) }
                } else {
                    unrelated[index].append(match)
                }
            }
            try count(matches: all[index].recorded.count - earlierCount)
        }
        return unrelated
    }

    // MARK: Earlier answers

    /// Adds the matches that earlier answers have confirmed.
    ///
    /// - Parameter unrelated: Gifts of other donors. Such a gift matches only through an alias, which means that its
    ///   donor has changed since the answer.
    private func addAliases(
        to all: inout [LineMatches],
        _ lines: [LineFacts],
        among unrelated: [[MoneyMatch]],
        _ snapshot: Snapshot
    ) async throws {
        var lookups: [(line: Int, match: MoneyMatch, key: DomainKey)] = []
        for (index, line) in lines.enumerated() {
            guard let content = line.content else { continue }
            for match in all[index].recorded + unrelated[index] where !match.isSettled {
                let alias = ImportedRow.aliasKey(of: content, for: match.id.id, context.secrets)
                lookups.append((index, match, ImportKeys.row(alias, of: organization)))
            }
        }
        for (lookup, entry) in zip(lookups, try await snapshot.entries(at: lookups.map(\.key))) where entry != nil {
            var match = lookup.match
            match.basis = .alias
            all[lookup.line].recorded = [match] + all[lookup.line].recorded.filter { $0.id != match.id }
        }
    }

    /// Drops or weakens the matches that another line accounts for. A bank lists each payment once, so that money
    /// cannot match a line of another day. On the same day, or in a spreadsheet, the line may be an edited copy.
    private func applyClaims(to all: inout [LineMatches], _ lines: [LineFacts], _ snapshot: Snapshot) async throws {
        var seen: Set<MoneyReference> = []
        let ids = all.flatMap(\.recorded).map(\.id).filter { seen.insert($0).inserted }
        let claims = Dictionary(uniqueKeysWithValues: zip(ids, try await snapshot.claims(of: ids, organization)))
        let layout = upload.layout?.fingerprint
        for (index, line) in lines.enumerated() {
            all[index].recorded = all[index].recorded.compactMap { match in
                // The line of a later refund or bounce leaves the money's arrival to be matched.
                let claim = claims[match.id]?.first { other in
                    other.layout == layout && (other.money.amount > 0 || other.date <= line.entry.date)
                }
                guard match.basis != .id, let claim else { return match }
                if isStatement, claim.date != line.entry.date { return nil }
                return MoneyMatch(
                    id: match.id,
                    basis: .amount,
                    distance: match.distance,
                    row: match.row,
                    isClaimed: true
                )
            }
        }
    }
}

extension OfflineGift {
    /// Whether an import voided the gift. A gift that staff have voided keeps its row.
    var isVoidedByImport: Bool { isVoid && importID != nil && row == nil }
}
