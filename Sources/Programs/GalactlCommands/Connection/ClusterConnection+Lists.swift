import Glibc
import NIOHTTP1

/// The beginning of a list.
struct ListPrefix<Item> {
    var items: [Item] = []
    /// Whether the list has further items.
    var isTruncated = false

    /// Returns the items, and reports on standard error if `--limit` has left some out.
    func reportingTruncation() -> [Item] {
        guard isTruncated else { return items }
        Console.write(Array("showing the first \(items.count); raise --limit for more\n".utf8), to: STDERR_FILENO)
        return items
    }
}

struct ListPage<Item: Decodable>: Decodable {
    let items: [Item]
    let nextCursor: String?
}

/// Follows the cursors of the API's lists. A page may be short or empty before the end.
///
/// `query` has further parameters, each beginning with `&`.
extension ClusterConnection {
    private static let maxPageItems = 1_000

    /// Returns a whole list.
    func list<Item: Decodable>(_ path: String, query: String = "") async throws -> [Item] {
        try await list(path, query: query, limit: .max).items
    }

    func list<Item: Decodable>(_ path: String, query: String = "", limit: Int) async throws -> ListPrefix<Item> {
        var items: [Item] = []
        // Only a further item proves that the list goes on: a cursor may lead to an empty page.
        try await forEachPage(of: path, query: query, limit: limit == .max ? limit : limit + 1) { (page: [Item]) in
            items += page
        }
        return ListPrefix(items: Array(items.prefix(limit)), isTruncated: items.count > limit)
    }

    func forEachPage<Item: Decodable>(
        of path: String,
        query: String = "",
        limit: Int = .max,
        _ body: ([Item]) -> Void
    ) async throws {
        var remaining = limit
        var position = ""
        while remaining > 0 {
            let target = "\(path)?limit=\(min(remaining, Self.maxPageItems))\(query)\(position)"
            let page = try await request(.GET, target).decoded(ListPage<Item>.self)
            body(page.items)
            guard let cursor = page.nextCursor else { return }
            remaining = remaining - page.items.count
            position = "&cursor=\(cursor)"
        }
    }
}
