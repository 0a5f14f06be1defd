import DomainCore
import DomainDonations
import DomainPayments
import KVStore

/// Finds gifts by one of their numbers, or by words.
///
/// Words never find an anonymous online gift. Each word must be in the donor's details or in the gift's own texts. So
/// for any subset of the words, a result has one of those words in its texts, or all of them in its donor's details.
/// The search takes the words that are rare in texts, and reads both groups of gifts from their indexes. If there are
/// too many candidates, results are common enough for a scan to find them.
struct GiftSearch {
    private static let rareWordGifts = 32
    private static let maxGifts = 2_000
    private static let maxDonors = 200
    /// This many of the latest donations are always candidates, because the job that indexes them may not have run.
    private static let unindexedGifts = 10

    private let reader: GiftReader
    private let words: TextSearch
    /// The gifts that have the typed text as one of their numbers.
    private let numbered: [ReceivedGift]

    private var snapshot: Snapshot { reader.snapshot }

    /// Returns nil if nothing was typed.
    init?(_ typed: String, _ reader: GiftReader) async throws {
        words = TextSearch(typed)
        if words.isEmpty { return nil }
        self.reader = reader
        // Documents group the digits of an id, and exports put a number sign before it.
        let number = typed.filter { !$0.isWhitespace && $0 != "#" }
        numbered = try await reader.rows(numbered: number)
    }

    func matches(_ gift: ReceivedGift) -> Bool {
        if numbered.contains(where: { $0.id == gift.id }) { return true }
        return (!gift.isAnonymous || gift.source == .offline)
            && words.matches((gift.donor?.searchTexts ?? []) + [gift.reference, gift.message, gift.tribute])
    }

    /// Returns nil if the indexes do not narrow the search.
    ///
    /// - Parameter isContinued: Whether the first page used the indexes. Later pages accept more candidates, because
    ///   new gifts may have arrived.
    /// - Throws: `invalid` if a later page exceeds even that limit.
    func candidates(isContinued: Bool) async throws -> GiftCandidates? {
        if words.matchesNothing { return GiftCandidates([]) }
        if !isContinued, try await !snapshot.isReadable(OfflineGift.unnamedByWord) { return nil }
        guard let indexed = try await indexedGifts(scale: isContinued ? 4 : 1) else {
            if isContinued { throw DomainError.invalid("/cursor", "out-of-range", "has expired; search again") }
            return nil
        }
        var online = ReceivedGiftFilter()
        online.source = .online
        let latest = try await GiftTimeline(reader, online).page(PageRequest(limit: Self.unindexedGifts))
        return GiftCandidates(numbered + indexed + latest.items)
    }

    /// Returns the candidates from the indexes, or nil if they cannot narrow the search. `scale` multiplies the limits.
    private func indexedGifts(scale: Int) async throws -> [ReceivedGift]? {
        let maxGifts = scale * Self.maxGifts
        for limit in [Self.rareWordGifts, maxGifts] {
            var rare: [String] = []
            var ids: Set<UInt64> = []
            for word in words.words where ids.count < maxGifts {
                guard let found = try await records(containing: word, limit: limit) else { continue }
                rare.append(word)
                ids.formUnion(found)
            }
            let shared = TextSearch(rare.joined(separator: " "))
            guard !rare.isEmpty,
                let donors = try await snapshot.donorIDs(
                    matching: shared,
                    of: reader.organization,
                    limit: scale * Self.maxDonors
                )
            else { continue }
            guard let given = try await gifts(from: donors, limit: maxGifts) else { return nil }
            return try await given + reader.rows(ofRecords: ids.sorted())
        }
        return nil
    }

    /// Returns the ids of the donations and offline gifts whose texts may contain a word, or nil if there are more than
    /// `limit`.
    private func records(containing word: String, limit: Int) async throws -> [UInt64]? {
        let tables = [Table.donationWords, .offlineGiftWords, .unnamedGiftWords]
        let scopes = tables.map { DonorKeys.rows($0, of: reader.organization) }
        guard let index = try await WordSearch(TextSearch(word), scopes: scopes, in: snapshot) else { return nil }
        return try await ListCursor(pageSize: min(limit + 1, 500)) { try await index.candidates($0) }.collect(
            atMost: limit
        )
    }

    /// Returns the donors' gifts, including void ones, or nil if there are too many.
    private func gifts(from donors: [DonorID], limit: Int) async throws -> [ReceivedGift]? {
        var found: [ReceivedGift] = []
        for donor in donors {
            let given = ListCursor { try await snapshot.gifts(fromDonor: donor, of: reader.organization, $0) }
            for try await gift in given {
                if found.count == limit { return nil }
                found.append(reader.row(gift))
            }
        }
        let records = try await snapshot.donors(donors, of: reader.organization).flatMap { $0?.records ?? [] }
        let lists = records.map { DonorKeys.rows(.voidGifts, of: reader.organization).appending($0.id) }
        let void = try await ListCursor { try await snapshot.merged(lists, $0) }.collect(atMost: limit)
        guard let void else { return nil }
        return try await found + reader.rows(ofRecords: void.map { try ScannedEntry($0).number(at: 16) })
    }
}

/// The gifts that may match a search, latest first. A cursor is a marker, and the day, time and id of a gift.
struct GiftCandidates {
    /// The first byte of each cursor. No cursor of a ``GiftTimeline`` begins with this byte.
    private static let marker: UInt8 = 0xFF

    private let sorted: [(place: [UInt8], gift: ReceivedGift)]

    static func owns(_ cursor: [UInt8]) -> Bool { cursor.first == marker }

    init(_ gifts: [ReceivedGift]) {
        var seen: Set<UInt64> = []
        let placed = gifts.filter { seen.insert($0.id).inserted }.map { gift in
            let order = [UInt64(max(0, gift.date.daysSince1970)), gift.createdAt.milliseconds, gift.id]
            return (place: [Self.marker] + order.flatMap([UInt8].newestFirst), gift: gift)
        }
        sorted = placed.sorted { $0.place.lexicographicallyPrecedes($1.place) }
    }

    func page(_ page: PageRequest) -> Page<ReceivedGift> {
        let rest = sorted.drop { !(page.after ?? []).lexicographicallyPrecedes($0.place) }
        let part = rest.prefix(page.limit)
        return Page(
            items: part.map(\.gift),
            places: part.map(\.place),
            next: rest.count > part.count ? part.last?.place : nil
        )
    }
}

extension GiftReader {
    /// Returns the gifts with a number: the id of a transaction, donation, payment or refund, the number of a receipt,
    /// or the gateway's id.
    fileprivate func rows(numbered number: String) async throws -> [ReceivedGift] {
        guard (1...100).contains(number.utf8.count) else { return [] }
        var own: [ReceivedGift] = []
        var donations: [UInt64] = []
        if let id = TransferID(number)?.rawValue {
            own = try await rows(withIDs: [id])
            donations = try await [id, snapshot.donationID(ofPaymentOrRefund: id)].compactMap(\.self)
        } else if number.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) {
            let intent = try await snapshot.intent(ofGatewayID: number) ?? number
            let list = IndexedDonation.list(ofGatewayID: intent, organization)
            donations = try await snapshot.all(IndexedDonation.byGatewayID, under: list).collect().map(
                \.record.id.rawValue
            )
        }
        let certified = try await receipts?.gifts(withReceiptNumber: number, of: organization, in: snapshot) ?? []
        let others = try await rows(ofRecords: donations) + rows(withIDs: certified)
        return own + others.filter { !$0.isAnonymous || $0.source == .offline }
    }

    /// - Parameter ids: The ids of donations and offline gifts.
    fileprivate func rows(ofRecords ids: [UInt64]) async throws -> [ReceivedGift] {
        let keys = ids.map { DonorKeys.gift(OfflineGiftID($0), of: organization) }
        let offline: [OfflineGift?] = try await snapshot.optionalRecords(at: keys)
        let online = try await snapshot.donations(
            withIDs: zip(ids, offline).filter { $1 == nil }.map { DonationID($0.0) }
        )
        return rows(online) + offline.compactMap(\.self).map { row(.offline($0)) }
    }
}
