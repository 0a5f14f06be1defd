package import DomainCore
import KVStore

extension GiftReader {
    /// One page reads this many batches of up to a thousand gifts, and then returns a cursor.
    private static let maxScans = 24

    /// Returns a page of gifts, latest first, including void offline gifts unless the filter names a donor. A filtered
    /// page may be short or empty and still have a next page. The reader checks no permission; its caller must.
    package func page(_ filter: ReceivedGiftFilter, _ page: PageRequest) async throws -> Page<ReceivedGift> {
        let search = try await GiftSearch(filter.search, self)
        let read = try await source(for: filter, search, after: page.after)
        var items: [ReceivedGift] = []
        var places: [[UInt8]] = []
        var after = page.after
        var size = page.limit
        for _ in 0..<Self.maxScans {
            let part = try await read(PageRequest(limit: size, after: after))
            var gifts = part.items
            if search != nil { try await addDonors(to: &gifts, where: filter.admits) }
            for (gift, place) in zip(gifts, part.places)
            where causes[gift.event] != nil && filter.admits(gift) && search?.matches(gift) ?? true {
                items.append(gift)
                places.append(place)
            }
            after = part.next
            if after == nil || items.count >= page.limit { break }
            size = min(max(4 * size, 100), PageRequest.limits.upperBound)
        }
        return Page(
            items: try await completed(Array(items.prefix(page.limit))),
            places: Array(places.prefix(page.limit)),
            next: items.count > page.limit ? places[page.limit - 1] : after
        )
    }

    package func all(_ filter: ReceivedGiftFilter = ReceivedGiftFilter()) -> ListCursor<ReceivedGift, any Error> {
        ListCursor(pageSize: 500) { try await page(filter, $0) }
    }

    /// Chooses the shortest list that contains all results. A cursor continues the list that it came from.
    private func source(
        for filter: ReceivedGiftFilter,
        _ search: GiftSearch?,
        after cursor: [UInt8]?
    ) async throws -> (PageRequest) async throws -> Page<ReceivedGift> {
        if let donor = filter.donor {
            return { try await snapshot.gifts(fromDonor: DonorID(donor), of: organization, $0).map(row) }
        }
        if let search, cursor.map(GiftCandidates.owns) ?? true,
            let candidates = try await search.candidates(isContinued: cursor != nil)
        {
            return { candidates.page($0) }
        }
        let timeline = try await GiftTimeline(self, filter)
        return { try await timeline.page($0) }
    }
}
