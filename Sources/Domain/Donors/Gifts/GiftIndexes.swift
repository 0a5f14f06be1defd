package import DomainCore
import DomainDonations
package import KVStore

extension Table {
    static let indexedDonations = Table.extended(120)
    static let donationWords = Table.extended(121)
    static let donationGatewayIDs = Table.extended(122)
    static let lateDonations = Table.extended(123)
    static let offlineGiftWords = Table.extended(124)
    static let voidGifts = Table.extended(125)
    static let unnamedGiftWords = Table.extended(410)
}

extension IndexedDonation: TableRecord {
    /// The limit is shared by all of a donation's organizations, so that the job's commit stays within the limits of a
    /// transaction.
    private static let maxWordEntries = 128

    static let byWord = TableIndex<IndexedDonation>(
        .donationWords,
        "donation-words",
        key: "organization │ term │ donation │ donor",
        entries: { donation in
            let terms = SearchTerms(texts: donation.texts)
            return donation.organizations.flatMap {
                terms.entries(
                    in: DonorKeys.rows(.donationWords, of: $0),
                    position: donation.id.rawValue,
                    suffix: donation.donor.rawValue,
                    limit: max(1, maxWordEntries / donation.organizations.count)
                )
            }
        },
        record: key(listedIn:)
    )

    static let byGatewayID = TableIndex<IndexedDonation>(
        .donationGatewayIDs,
        "donation-gateway-ids",
        key: "organization │ gateway's id │ donation │ donor",
        entries: { donation in
            guard let id = donation.gatewayID else { return [] }
            return donation.organizations.map { donation.entry(in: list(ofGatewayID: id, $0)) }
        },
        record: key(listedIn:)
    )

    /// The card gifts that were settled long after their charge. ``GiftTimeline`` needs them to find a period's end.
    static let late = TableIndex<IndexedDonation>(
        .lateDonations,
        "late-donations",
        key: "organization │ given at │ settled at │ donation │ donor",
        entries: { donation in
            guard let (given, settled) = donation.delay else { return [] }
            return donation.organizations.map {
                let list = DonorKeys.rows(.lateDonations, of: $0)
                return donation.entry(in: list.appending(given.milliseconds).appending(settled.milliseconds))
            }
        },
        record: key(listedIn:)
    )

    static let table = RecordTable<IndexedDonation>(
        TableDeclaration(
            .indexedDonations,
            "indexed-donations",
            key: "donor │ donation",
            value: .record(IndexedDonation.self),
            personalData: .erased("ids and times, without the donation's texts"),
            references: { try DonationKeys.donation(DonationID($0.number(at: 8)), of: UserID($0.number(at: 0))) }
        ),
        indexes: [byWord, byGatewayID, late],
        key: { key($0.id, of: $0.donor) }
    )

    static func key(_ id: DonationID, of donor: UserID) -> DomainKey {
        Table.indexedDonations.rows(of: donor).appending(id)
    }

    static func list(ofGatewayID id: String, _ organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.donationGatewayIDs, of: organization).appending(id)
    }

    private func entry(in list: DomainKey) -> IndexEntry { IndexEntry(list.appending(id).appending(donor)) }

    @Sendable private static func key(listedIn entry: ScannedEntry) -> DomainKey {
        key(DonationID(entry.trailingNumber(1)), of: UserID(entry.trailingNumber(0)))
    }
}

extension OfflineGift {
    /// A reference up to this length is also found by its end, so that a cheque's number is found without its leading
    /// zeros.
    private static let shortReferenceBytes = 10
    private static let maxWordEntries = 96

    static let byWord = TableIndex<OfflineGift>(
        .offlineGiftWords,
        "offline-gift-words",
        key: "organization │ term │ gift",
        backfill: .giftSearch,
        entries: { $0.contact == nil ? [] : $0.wordEntries(in: .offlineGiftWords) },
        record: key(endingIn:)
    )

    /// Like ``byWord``, for the gifts without a donor. The entries of a released index cannot change.
    static let unnamedByWord = TableIndex<OfflineGift>(
        .unnamedGiftWords,
        "unnamed-offline-gift-words",
        key: "organization │ term │ gift",
        backfill: Backfill("unnamed-offline-gift-words", since: 9),
        entries: { $0.contact == nil ? $0.wordEntries(in: .unnamedGiftWords) : [] },
        record: key(endingIn:)
    )

    /// The void gifts of each donor. The donor's own list omits void gifts, but a search for the donor's name finds
    /// them.
    static let voidByDonor = TableIndex<OfflineGift>(
        .voidGifts,
        "void-offline-gifts",
        key: "organization │ donor │ gift",
        backfill: .giftSearch,
        entries: { gift in
            guard gift.isVoid, let donor = gift.contact else { return [] }
            return [IndexEntry(DonorKeys.rows(.voidGifts, of: gift.organization).appending(donor).appending(gift.id))]
        },
        record: key(endingIn:)
    )

    var wordCount: Int { searchTerms?.entryCount(limit: Self.maxWordEntries) ?? 0 }

    private func wordEntries(in table: Table) -> [IndexEntry] {
        let scope = DonorKeys.rows(table, of: organization)
        return searchTerms?.entries(in: scope, position: id.rawValue, limit: Self.maxWordEntries) ?? []
    }

    private var searchTerms: SearchTerms? {
        if reference == nil, note == nil { return nil }
        let short = reference.flatMap { $0.utf8.count <= Self.shortReferenceBytes ? $0 : nil }
        return SearchTerms(names: [short], texts: [reference, note])
    }

    @Sendable private static func key(endingIn entry: ScannedEntry) throws -> DomainKey {
        DonorKeys.gift(OfflineGiftID(entry.trailingNumber(0)), of: OrganizationID(try entry.number(at: 0)))
    }
}

extension ScannedEntry {
    /// Returns one of the numbers that the key ends with; 0 is the last.
    fileprivate func trailingNumber(_ index: Int) -> UInt64 {
        keyBytes.dropLast(8 * index).suffix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}

extension Snapshot {
    /// Returns a time by which all of an organization's gifts of a period were settled.
    package func lastSettlement(
        ofGiftsTo organization: OrganizationID,
        from start: Instant,
        before end: Instant
    ) async throws -> Instant {
        let list = DonorKeys.rows(.lateDonations, of: organization)
        var last = end.advanced(by: IndexedDonation.usualDelay)
        let first = list.place(of: list.appending(start.milliseconds).bytes)
        for try await item in ListCursor(pageSize: 100, after: first, { try await entries(under: list, $0) }) {
            let entry = try ScannedEntry(item)
            guard entry.trailingNumber(3) < end.milliseconds else { break }
            last = max(last, Instant(milliseconds: entry.trailingNumber(2)))
        }
        return last
    }
}
