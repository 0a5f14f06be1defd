internal import APIKit
internal import Domain

extension PageCall {
    /// Returns the page selected by `?cursor=` of a list that is shown in another order than it is stored in.
    ///
    /// Each request reads and sorts all that ``PageRequest/all(_:)`` reads. The rest of a longer list follows in further
    /// runs, each sorted by itself, so every item stays reachable. A cursor is
    ///
    ///     offset in the run: 2 bytes │ the stored list's cursor at which the run begins
    func page<Item>(
        limit: Int,
        of list: (PageRequest) async throws -> Page<Item>,
        sorted: ([Item]) async throws -> [Item]
    ) async throws -> Page<Item> {
        let cursor = try page(limit: limit).after ?? []
        let (offset, start) = (cursor.prefix(2).reduce(0) { $0 << 8 | Int($1) }, Array(cursor.dropFirst(2)))
        var rest: [UInt8]? = start.isEmpty ? nil : start
        let stored = try await PageRequest.all { request -> Page<Item> in
            let part = try await list(PageRequest(limit: request.limit, after: rest))
            rest = part.next
            return part
        }
        let run = try await sorted(stored)
        let items = run.dropFirst(offset).prefix(limit)
        let cursors: [[UInt8]] = items.indices.map { index in
            let next: Int = index + 1
            return [UInt8(next >> 8), UInt8(next & 0xFF)] + start
        }
        let next = items.endIndex < run.count ? cursors.last : rest.map { [0, 0] + $0 }
        return Page(items: Array(items), places: cursors, next: next)
    }
}
