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

    /// Bounds the search for an answer that an import without decisions has stored under a gift whose donor has changed
    /// since. Such an answer can only be looked up gift by gift.
    private static let maxAliasCandidates = 16

    private let organization: OrganizationID
    private var scannedDays: ClosedRange<Int>?
    private var all: [Slot: [OfflineGiftID]] = [:]
    /// The gifts that may match any payer: void gifts, gifts without a donor, and transfers that staff have recorded.
    private var ofAnyPayer: [Slot: [OfflineGiftID]] = [:]
    /// The gifts by the hash of their reference.
    private var byReference: [Slot: [UInt64: [OfflineGiftID]]] = [:]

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
                let reader = DonorReader(of: organization, in: snapshot)
                try await reader.load(gifts.compactMap(\.contact))
                for gift in gifts where !gift.isVoidedByImport {
                    add(gift, hasDonor: gift.contact.flatMap { reader.records[$0] } != nil)
                }
            }
        }
        scannedDays = min(first, scannedDays?.lowerBound ?? first)...max(last, scannedDays?.upperBound ?? last)
    }

    /// Returns the gifts that have a line's amount and a nearby day, except most gifts of other donors.
    ///
    /// - Parameter isNameless: Whether the line names nobody, so that it may be any donor's gift.
    func candidates(for line: LineFacts, isNameless: Bool) -> [OfflineGiftID] {
        let days = (0...MoneyMatcher.maxDays).flatMap { $0 == 0 ? [line.day] : [line.day - $0, line.day + $0] }
        let slots = days.map { Slot(day: $0, amount: line.entry.amount) }.filter { all[$0] != nil }
        if isNameless || slots.isEmpty { return slots.flatMap { all[$0] ?? [] } }
        var found = slots.flatMap { ofAnyPayer[$0] ?? [] }
        if let id = line.transactionID { found += slots.flatMap { byReference[$0]?[importHash(id)] ?? [] } }
        found += slots.lazy.flatMap { all[$0] ?? [] }.prefix(Self.maxAliasCandidates)
        return found
    }

    private mutating func add(_ gift: OfflineGift, hasDonor: Bool) {
        let slot = Slot(day: gift.date.daysSince1970, amount: gift.money.amount)
        all[slot, default: []].append(gift.id)
        if gift.isVoid || !hasDonor || gift.isTransferRecordedByStaff { ofAnyPayer[slot, default: []].append(gift.id) }
        if let reference = gift.reference {
            byReference[slot, default: [:]][importHash(reference), default: []].append(gift.id)
        }
    }
}

extension OfflineGift {
    var isTransferRecordedByStaff: Bool { method == .transfer && importID == nil }
}
