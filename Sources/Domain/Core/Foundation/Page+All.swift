extension PageRequest {
    /// The maximum number of pages that ``all(_:)`` reads.
    private static let maxPagesOfAll = 10

    /// Reads a list that is short in ordinary use, such as one user's memberships, so that a caller who filters it does
    /// not stop at the first page. It ends after 10,000 items.
    package static func all<Item>(_ list: (PageRequest) async throws -> Page<Item>) async throws -> [Item] {
        var items: [Item] = []
        var after: [UInt8]?
        for _ in 0..<maxPagesOfAll {
            let page = try await list(PageRequest(limit: limits.upperBound, after: after))
            items += page.items
            guard let next = page.next else { break }
            after = next
        }
        return items
    }
}
