import DomainAccounts
import DomainCore
import DomainDonors
import KVStore

/// An index of all offline gifts near the days of a file's lines, for the matches that a line's donors do not lead to.
///
/// It holds only ids and reads each day once, so a long file can be compared with a long history.
struct NearbyGifts {
    private struct Slot: Hashable {
        let day: Int
        let amount: Int64
    }

    /// A slot, and the hash of an email address or of one of a name's ``PersonName/Comparison/keys``.
    private struct DonorSlot: Hashable {
        let slot: Slot
        let key: UInt64
    }

    private let organization: OrganizationID
    private var scannedDays: ClosedRange<Int>?
    private var all: [Slot: [OfflineGiftID]] = [:]
    /// The gifts that may match any payer: those without a donor, and transfers that staff have recorded. It also has
    /// the gifts of which nothing is left, because a donor's record may not count them.
    private var ofAnyPayer: [Slot: [OfflineGiftID]] = [:]
    /// The gifts by the hash of their reference.
    private var byReference: [Slot: [UInt64: [OfflineGiftID]]] = [:]
    /// The donors of the gifts, by their names and email addresses.
    private var byDonor: [DonorSlot: [DonorID]] = [:]
    /// The gifts under which an import may have stored an alias, which can only be looked up gift by gift.
    private var aliased: [Slot: [OfflineGiftID]] = [:]
    /// The time at which the last import that may have stored aliases was confirmed. Nil until it has been read.
    private var lastAliasTime: Instant??

    init(of organization: OrganizationID) { self.organization = organization }

    /// Extends the index to the gifts that may match lines on some days.
    mutating func scan(near days: ClosedRange<Int>, of events: [EventID], _ snapshot: Snapshot) async throws {
        let first = max(0, days.lowerBound - MoneyMatcher.maxDays)
        let last = days.upperBound + MoneyMatcher.maxDays
        var missing = [first...last]
        if let known = scannedDays {
            missing = []
            if first < known.lowerBound { missing.append(first...known.lowerBound - 1) }
            if last > known.upperBound { missing.append(known.upperBound + 1...last) }
        }
        for span in missing {
            try await snapshot.forEachOfflineGift(to: events, of: organization, days: span) { gifts in
                if lastAliasTime == nil, !gifts.isEmpty { lastAliasTime = .some(try await readLastAliasTime(snapshot)) }
                let reader = DonorReader(of: organization, in: snapshot)
                try await reader.load(gifts.compactMap(\.contact))
                for gift in gifts where !gift.isVoidedByImport {
                    add(gift, from: gift.contact.flatMap(reader.donor))
                }
            }
        }
        scannedDays = min(first, scannedDays?.lowerBound ?? first)...max(last, scannedDays?.upperBound ?? last)
    }

    /// Returns the gifts that have a line's amount and a nearby day, except most gifts of other donors.
    ///
    /// - Parameter isNameless: Whether the line names nobody, so that it may be any donor's gift.
    func candidates(for line: LineFacts, isNameless: Bool) -> [OfflineGiftID] {
        let slots = slots(near: line)
        if isNameless || slots.isEmpty { return slots.flatMap { all[$0] ?? [] } }
        var found = slots.flatMap { ofAnyPayer[$0] ?? [] }
        if let id = line.transactionID { found += slots.flatMap { byReference[$0]?[importHash(id)] ?? [] } }
        return found + slots.flatMap { aliased[$0] ?? [] }
    }

    /// Returns how many of a line's candidates need a search for an alias.
    func aliasCount(for line: LineFacts) -> Int { slots(near: line).reduce(0) { $0 + (aliased[$1]?.count ?? 0) } }

    /// Returns the donors who gave a line's amount on a nearby day, and whose name or address may be the line's.
    func donors(for line: LineFacts) -> [DonorID] {
        let slots = slots(near: line)
        if slots.isEmpty { return [] }
        return line.possibleDonors.flatMap(Self.keys).flatMap { key in
            slots.flatMap { byDonor[DonorSlot(slot: $0, key: key)] ?? [] }
        }
    }

    private func slots(near line: LineFacts) -> [Slot] {
        let days = (0...MoneyMatcher.maxDays).flatMap { $0 == 0 ? [line.day] : [line.day - $0, line.day + $0] }
        return days.map { Slot(day: $0, amount: line.entry.amount) }.filter { all[$0] != nil }
    }

    private static func keys(of details: ContactDetails) -> [UInt64] {
        let email = details.email.map { [FoldedAddress($0).text] } ?? []
        return (PersonName.Comparison(PersonName(details.name)).keys + email).map { importHash($0) }
    }

    /// Only a row without a ``LineID`` stores an alias, and only if staff were asked about it.
    private func readLastAliasTime(_ snapshot: Snapshot) async throws -> Instant? {
        var last: Instant?
        for try await stored in snapshot.all(GiftImport.byOrganization, under: ImportKeys.imports(of: organization)) {
            let upload = stored.record
            guard let confirmed = upload.confirmedAt, upload.status != .undone,
                upload.preview.forecast?.probablyKnown ?? 0 > 0
            else { continue }
            // A row has no id only after many repeated rows, so the plan of a shorter file need not be read.
            if upload.keepsDecisions {
                guard upload.position.line >= LineCounter.maxRepetitions,
                    try await snapshot.record(ImportLinks.self, at: upload.linksKey)?.record.plan.firstUncountedLine
                        != nil
                else { continue }
            }
            last = max(last ?? confirmed, confirmed)
        }
        return last
    }

    private mutating func add(_ gift: OfflineGift, from donor: Donor?) {
        let slot = Slot(day: gift.date.daysSince1970, amount: gift.money.amount)
        all[slot, default: []].append(gift.id)
        if gift.isVoid || gift.net.amount == 0 || donor == nil || gift.isTransferRecordedByStaff {
            ofAnyPayer[slot, default: []].append(gift.id)
        }
        if case let time?? = lastAliasTime, gift.recordedAt <= time { aliased[slot, default: []].append(gift.id) }
        if let donor {
            for key in Set(donor.records.flatMap { Self.keys(of: $0.details) }) {
                byDonor[DonorSlot(slot: slot, key: key), default: []].append(donor.id)
            }
        }
        if let reference = gift.reference {
            byReference[slot, default: [:]][importHash(reference), default: []].append(gift.id)
        }
    }
}

extension OfflineGift {
    var isTransferRecordedByStaff: Bool { method == .transfer && importID == nil }
}
