package import APISiteServices

extension PageCall {
    /// Returns the page selected by `?cursor=` of a list that is shown in another order than it is stored in.
    ///
    /// Each request reads and sorts the whole list, so a list that can be long needs an index instead. A cursor is an
    /// offset.
    package func page<Item>(
        limit: Int,
        of list: @escaping (PageRequest) async throws -> Page<Item>,
        sorted: ([Item]) async throws -> [Item]
    ) async throws -> Page<Item> {
        let offset = (try page(limit: limit).after ?? []).prefix(4).reduce(0) { $0 << 8 | Int($1) }
        let all = try await sorted(ListCursor(list).collect())
        let items = all.dropFirst(offset).prefix(limit)
        let cursors = items.indices.map { index in withUnsafeBytes(of: UInt32(index + 1).bigEndian) { Array($0) } }
        return Page(items: Array(items), places: cursors, next: items.endIndex < all.count ? cursors.last : nil)
    }
}
