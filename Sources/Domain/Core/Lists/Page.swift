/// A request for one page of a list.
public struct PageRequest: Hashable, Sendable {
    /// The maximum number of items.
    public let limit: Int
    /// The cursor to resume after, or nil to start at the beginning.
    public let after: [UInt8]?

    /// The valid range of ``limit``.
    public static let limits = 1...1_000
    /// The default ``limit``.
    public static let usualLimit = 100
    /// A page ends once its stored or serialized size reaches this many bytes, regardless of ``limit``.
    public static let usualBytes = 1 << 20
    /// The maximum number of scans that find no visible rows before an empty page is returned.
    static let maxScans = 64

    /// - Precondition: `limit` is within ``limits``.
    public init(limit: Int = usualLimit, after: [UInt8]? = nil) {
        precondition(Self.limits.contains(limit), "page limit out of range")
        self.limit = limit
        self.after = after
    }
}

/// One page of a list. It may be short or empty and still have a next page.
public struct Page<Item> {
    /// The items in list order.
    public let items: [Item]
    /// For each item, the cursor that resumes after it.
    public let places: [[UInt8]]
    /// The cursor of the next page, or nil at the end of the list.
    public let next: [UInt8]?

    public init(items: [Item], places: [[UInt8]], next: [UInt8]?) {
        precondition(items.count == places.count, "each item must have a cursor")
        self.items = items
        self.places = places
        self.next = next
    }
}

extension Page {
    package func map<Other, Failure>(_ transform: (Item) throws(Failure) -> Other) throws(Failure) -> Page<Other> {
        Page<Other>(items: try items.map(transform), places: places, next: next)
    }
}

extension Page: Sendable where Item: Sendable {}
