package import KVStore

/// Reads a paged list to its end, with one page in memory at a time.
///
///     for try await ticket in snapshot.all(Ticket.self, under: prefix) { … }
///     let memberships = try await ListCursor { try await organizations.memberships(of: user, $0) }.collect()
///
/// A page may be short or empty before the end, so code that decides on a whole list must not stop at the first page.
///
/// No method returns a part of the list as if it were the whole. A decision gets all items, or nil from
/// ``collect(atMost:where:)``. Only ``page(_:where:)`` takes a limit, and its result says where the list continues.
package struct ListCursor<Item, Failure: Error>: AsyncSequence, AsyncIteratorProtocol {
    private let read: (PageRequest) async throws(Failure) -> Page<Item>
    /// Nil after the last page.
    private var request: PageRequest?
    private var buffer: ArraySlice<Item> = []

    package init(
        pageSize: Int = PageRequest.limits.upperBound,
        after: [UInt8]? = nil,
        _ read: @escaping (PageRequest) async throws(Failure) -> Page<Item>
    ) {
        self.read = read
        request = PageRequest(limit: pageSize, after: after)
    }

    package func makeAsyncIterator() -> Self { self }

    package mutating func next(isolation: isolated (any Actor)?) async throws(Failure) -> Item? {
        while buffer.isEmpty {
            guard let page = try await nextPage() else { return nil }
            buffer = page.items[...]
        }
        return buffer.removeFirst()
    }

    /// Returns nil after the last page.
    package mutating func nextPage() async throws(Failure) -> Page<Item>? {
        guard let current = request else { return nil }
        let page = try await read(current)
        request = page.next.map { PageRequest(limit: current.limit, after: $0) }
        return page
    }

    /// Visits each page that has items, for callers that batch further reads.
    package func forEachPage(_ body: ([Item]) async throws -> Void) async throws {
        var cursor = self
        while let page = try await cursor.nextPage() {
            if !page.items.isEmpty { try await body(page.items) }
        }
    }

    package func collect(where isIncluded: (Item) -> Bool = { _ in true }) async throws(Failure) -> [Item] {
        var cursor = self
        var items = [Item]()
        while let page = try await cursor.nextPage() { items += page.items.filter(isIncluded) }
        return items
    }

    /// Returns all selected items, or nil if there are more than `count`.
    package func collect(
        atMost count: Int,
        where isIncluded: (Item) -> Bool = { _ in true }
    ) async throws(Failure) -> [Item]? {
        var cursor = self
        var items = [Item]()
        while items.count <= count, let page = try await cursor.nextPage() { items += page.items.filter(isIncluded) }
        return items.count <= count ? items : nil
    }

    package func first(where isIncluded: (Item) -> Bool = { _ in true }) async throws(Failure) -> Item? {
        var cursor = self
        while let page = try await cursor.nextPage() {
            if let item = page.items.first(where: isIncluded) { return item }
        }
        return nil
    }

    package func isEmpty() async throws(Failure) -> Bool { try await first() == nil }

    /// Returns a page of the selected items, for a paged list or for one step of a job. The page is short only if the
    /// list has ended.
    package func page(
        _ wanted: PageRequest,
        where isIncluded: (Item) -> Bool = { _ in true }
    ) async throws(Failure) -> Page<Item> {
        var cursor = self
        if let after = wanted.after { cursor.request = request.map { PageRequest(limit: $0.limit, after: after) } }
        var items = [Item]()
        var places = [[UInt8]]()
        while items.count < wanted.limit, let page = try await cursor.nextPage() {
            for (item, place) in zip(page.items, page.places) where isIncluded(item) {
                if items.count == wanted.limit { return Page(items: items, places: places, next: places.last) }
                items.append(item)
                places.append(place)
            }
        }
        return Page(items: items, places: places, next: cursor.request?.after)
    }
}

extension RecordView {
    /// Returns all records under a prefix.
    package func all<R: Record>(
        _ type: R.Type = R.self,
        under prefix: DomainKey
    ) -> ListCursor<Stored<R>, TransactionError> {
        ListCursor { request throws(TransactionError) in try await records(under: prefix, request) }
    }

    package func allEntries(under prefix: DomainKey) -> ListCursor<EntryPage.Entry, TransactionError> {
        ListCursor { request throws(TransactionError) in try await entries(under: prefix, request) }
    }
}
