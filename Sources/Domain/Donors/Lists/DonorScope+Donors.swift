import DomainCore
import DomainDonations
import DomainLedger
import KVStore

/// The list of donors: first those who gave online, by their latest gift, and then the others, newest first.
extension DonorScope {
    /// The first byte of a cursor.
    private enum Section: UInt8 {
        /// The donors with an online gift, and then (`offline`) those without one.
        case online = 0
        case offline = 1
        /// All results of a search, in the order of the list.
        case sortedHits = 2
        /// The results of a search that has too many to sort, newest donor first.
        case hits = 3
        /// For a search of common words: the donors with exactly that name, and then the other results.
        case namesakes = 4
        case otherHits = 5

        func page(_ found: Page<DonorSummary>, then next: Section? = nil) -> Page<DonorSummary> {
            Page(
                items: found.items,
                places: found.places.map { [rawValue] + $0 },
                next: found.next.map { [rawValue] + $0 } ?? next.map { [$0.rawValue] }
            )
        }
    }

    /// Sorting reads the gifts of every result, so it is limited to this many results or one page, whichever is more.
    private static let maxSortedHits = 50

    /// A page ends at this cursor, because finding the further results needs an intersection of long lists.
    static let afterNamesakes = [Section.otherHits.rawValue]

    /// Examines one page of an index or of the ledger, and returns the donors in it that match.
    ///
    /// - Parameter wanted: How many donors the caller still needs. The result may have more.
    func donors(matching search: TextSearch, _ page: PageRequest, wanted: Int) async throws -> Page<DonorSummary> {
        let reader = DonorReader(of: organization, in: snapshot)
        let section = page.after?.first.map { Section(rawValue: $0) ?? .offline }
        let after = page.after.flatMap { $0.count > 1 ? Array($0.dropFirst()) : nil }
        let request = PageRequest(limit: page.limit, after: after)
        switch section {
        case nil:
            if let named = try await reader.donors(withCommonName: search, limit: Self.maxSortedHits) {
                return Section.namesakes.page(try await sorted(named, request, reader), then: .otherHits)
            }
            if let found = try await reader.search(search, PageRequest(limit: max(page.limit, Self.maxSortedHits))) {
                if found.next == nil { return Section.sortedHits.page(try await sorted(found, request, reader)) }
                return try await hits(found.prefix(page.limit), reader)
            }
        case .sortedHits:
            if let found = try await reader.search(search, PageRequest(limit: PageRequest.limits.upperBound)) {
                return Section.sortedHits.page(try await sorted(found, request, reader))
            }
        case .hits: if let found = try await reader.search(search, request) { return try await hits(found, reader) }
        case .namesakes:
            let named = try await reader.donors(named: search, limit: PageRequest.limits.upperBound)
            return Section.namesakes.page(try await sorted(named, request, reader), then: .otherHits)
        case .otherHits:
            if let found = try await reader.search(search, request) {
                let others = found.keeping { donor in !donor.records.contains { $0.isNamed(search) } }
                return Section.otherHits.page(try await summaries(of: others, reader))
            }
        case .offline: return Section.offline.page(try await offlineDonors(search, request, reader))
        case .online: break
        }
        let scan = PageRequest(limit: page.limit, after: section == .online ? after : nil)
        let online = try await onlineDonors(search, scan, wanted: wanted, reader)
        guard online.items.isEmpty, online.next == nil else { return Section.online.page(online, then: .offline) }
        return Section.offline.page(try await offlineDonors(search, PageRequest(limit: page.limit), reader))
    }

    /// Returns nil for an unknown id, such as that of a user who has given nothing, or only anonymously.
    func donor(_ id: UInt64) async throws -> DonorSummary? {
        let reader = DonorReader(of: organization, in: snapshot)
        return try await reader.summaries(of: reader.donors([DonorID(id)]).compactMap(\.self), zone).first
    }

    private func hits(_ found: Page<Donor>, _ reader: DonorReader) async throws -> Page<DonorSummary> {
        Section.hits.page(try await summaries(of: found, reader))
    }

    private func sorted(
        _ found: Page<Donor>,
        _ page: PageRequest,
        _ reader: DonorReader
    ) async throws -> Page<DonorSummary> {
        let rows = try await summaries(of: found, reader).items
            .filter { page.after?.lexicographicallyPrecedes($0.sortKey) ?? true }
            .sorted { $0.sortKey.lexicographicallyPrecedes($1.sortKey) }
        return Page(items: rows, places: rows.map(\.sortKey), next: nil).prefix(page.limit)
    }

    /// Lists each donor at the position of their latest gift, so that a page need not know the earlier pages.
    private func onlineDonors(
        _ search: TextSearch,
        _ page: PageRequest,
        wanted: Int,
        _ reader: DonorReader
    ) async throws -> Page<DonorSummary> {
        var named = try await histories.donations(page).keeping { !$0.entry.isAnonymous }
        let ids = named.items.compactMap { posting in posting.payer.map { (DonationID(posting.entry.reference), $0) } }
        reader.expectPayers(ids.map(\.1))
        let shares = try await reader.shares(of: snapshot.donations(ids))
        var donors = Set(try await reader.roots(of: shares)).sorted().compactMap(reader.donor)
            .filter { $0.matches(search) }
        if page.after != nil {
            // Many of these donors are on earlier pages, so only the start of each history is read at first.
            let latest = try await reader.byLatestShare(donors)
            named = named.keeping { latest[$0.transfer] != nil }.prefix(wanted)
            donors = named.items.compactMap { latest[$0.transfer] }
        }
        let rows = try await reader.summariesByLatestShare(of: donors, zone)
        let listed = named.keeping { rows[$0.transfer] != nil }
        return Page(items: listed.items.compactMap { rows[$0.transfer] }, places: listed.places, next: listed.next)
    }

    private func offlineDonors(
        _ search: TextSearch,
        _ page: PageRequest,
        _ reader: DonorReader
    ) async throws -> Page<DonorSummary> {
        let roots = try await reader.offlineRecords(page)
            .keeping { $0.parent == nil && reader.donor($0.id)?.matches(search) == true }
        let found = Page(items: roots.items.compactMap { reader.donor($0.id) }, places: roots.places, next: roots.next)
        return try await summaries(of: found, reader).keeping { $0.lastOnlineGift == nil }
    }

    /// Omits a user whose gifts were all moved to others.
    private func summaries(of donors: Page<Donor>, _ reader: DonorReader) async throws -> Page<DonorSummary> {
        Page(items: try await reader.summaries(of: donors.items, zone), places: donors.places, next: donors.next)
            .keeping { $0.giftCount > 0 || $0.whole.records.contains { $0.kind == .contact } }
    }
}

extension DonorSummary {
    fileprivate var sortKey: [UInt8] { [UInt8].newestFirst(lastOnlineGift ?? 0) + [UInt8].newestFirst(donor.id) }
}

extension Page {
    fileprivate func prefix(_ limit: Int) -> Page {
        guard items.count > limit else { return self }
        return Page(items: Array(items[..<limit]), places: Array(places[..<limit]), next: places[limit - 1])
    }
}
