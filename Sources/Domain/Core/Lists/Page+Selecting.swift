package import KVStore

extension PageRequest {
    /// The maximum number of underlying pages read for one filtered page.
    private static let maxFilterPages = 6

    /// Filters a list until the page is full or the scan budget (a few thousand items or a few MiB) is spent. The
    /// result may be short or empty and still have a next page.
    ///
    /// - Parameter list: Reads one unfiltered page. Every call must use the same snapshot.
    package func select<Item>(
        where isIncluded: (Item) -> Bool,
        in list: (PageRequest) async throws(TransactionError) -> Page<Item>
    ) async throws(TransactionError) -> Page<Item> {
        var items: [Item] = []
        var places: [[UInt8]] = []
        var after = after
        var size = max(limit, Self.usualLimit)
        for _ in 0..<Self.maxFilterPages {
            let part = try await list(PageRequest(limit: size, after: after))
            for (item, cursor) in zip(part.items, part.places) where isIncluded(item) {
                if items.count == limit { return Page(items: items, places: places, next: places.last) }
                items.append(item)
                places.append(cursor)
            }
            after = part.next
            if after == nil || items.count == limit { break }
            size = min(4 * size, Self.limits.upperBound)
        }
        return Page(items: items, places: places, next: after)
    }
}
