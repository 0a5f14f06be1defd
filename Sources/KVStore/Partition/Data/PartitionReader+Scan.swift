/// The maximum size of a scan's result.
public struct ScanLimit: Hashable, Sendable {
    /// The maximum number of entries.
    public let entries: Int
    /// The byte limit for keys and values. The entry that crosses it is included, so a scan always makes progress.
    public let bytes: Int
    /// Whether the scan takes the last entries of its range, in descending order. The page's `next` is then the end of
    /// the remaining range.
    package var isReversed = false
    /// How many of the first bytes of each value are returned, and count towards ``bytes``; nil for all.
    package private(set) var valueBytes: Int?
    /// Whether the page has only the size of its entries, in `counted`. Their number is then not limited.
    package private(set) var onlyCounts = false

    /// The largest allowed entry limit.
    public static let mostEntries = 10_000
    /// The largest allowed byte limit.
    public static let mostBytes = 4 << 20

    public init(entries: Int = mostEntries, bytes: Int = mostBytes) {
        self.entries = entries
        self.bytes = bytes
    }

    /// Limits outside the allowed ranges are clamped.
    package init(entries: Int, bytes: Int = mostBytes, valueBytes: Int?, isReversed: Bool = false) {
        self.init(entries: max(1, min(entries, Self.mostEntries)), bytes: max(1, min(bytes, Self.mostBytes)))
        self.valueBytes = valueBytes.map { max(0, min($0, Self.mostBytes)) }
        self.isReversed = isReversed
    }

    static var counting: ScanLimit {
        var limit = ScanLimit()
        limit.onlyCounts = true
        return limit
    }

    var forOneResponse: ScanLimit { reduced(entries: entries, bytes: min(bytes, WireLimits.readBytes)) }

    /// Returns what is left after the first part of a page, which may be nothing or less.
    func remaining(after page: EntryPage) -> ScanLimit {
        reduced(entries: entries - page.entries.count, bytes: page.entries.reduce(bytes) { $0 - $1.sizeBytes })
    }

    /// Returns a lower limit for the same kind of scan.
    func reduced(entries: Int, bytes: Int) -> ScanLimit {
        var limit = ScanLimit(entries: entries, bytes: bytes)
        limit.isReversed = isReversed
        limit.valueBytes = valueBytes
        limit.onlyCounts = onlyCounts
        return limit
    }

    func check() throws(FieldError) {
        guard 1...Self.mostEntries ~= entries else {
            throw FieldError("entries", "must be from 1 to \(Self.mostEntries)")
        }
        guard 1...Self.mostBytes ~= bytes else {
            throw FieldError("bytes", "must be from 1 to \(Self.mostBytes)")
        }
    }
}

/// A key and its value.
public struct KeyValue: Hashable, Sendable {
    /// The user key, without any prefix.
    public let key: [UInt8]
    public let value: [UInt8]

    public init(key: [UInt8], value: [UInt8]) {
        self.key = key
        self.value = value
    }
}

/// One page of a scan.
public struct ScanPage: Hashable, Sendable {
    /// The entries in key order.
    public let entries: [KeyValue]
    /// The start of the next page; nil at the end of the range.
    public let next: [UInt8]?
}

extension PartitionReader {
    /// Returns the entries in `from..<upTo`, up to the limit. A nil `upTo` means the end of the partition. The page is
    /// empty unless `upTo` is greater than `from`.
    ///
    /// - Throws: ``StateMachineError/limit(_:)`` for a key or a limit that is too large, or a limit below 1.
    public func scan(
        from: ArraySlice<UInt8> = [],
        upTo: ArraySlice<UInt8>? = nil,
        limit: ScanLimit = ScanLimit()
    ) throws(StateMachineError) -> ScanPage {
        do throws(FieldError) { try limit.check() } catch { throw .limit(error) }
        try Self.check("from", from)
        if let upTo { try Self.check("up to", upTo) }
        let range = keys.userRange(from: from, upTo: upTo)
        guard !range.isEmpty else { return ScanPage(entries: [], next: nil) }
        return try callEngine { () throws(EngineError) in
            let iterator = try reader.iterator(over: range)
            var entries: [KeyValue] = []
            var bytes = 0
            var found = try iterator.seekToFirst()
            while found, entries.count < limit.entries, bytes < limit.bytes {
                let entry = KeyValue(key: userKey(iterator), value: iterator.value)
                bytes += entry.key.count + entry.value.count
                entries.append(entry)
                found = try iterator.next()
            }
            return ScanPage(entries: entries, next: found ? userKey(iterator) : nil)
        }
    }

    private func userKey(_ iterator: any EngineIterator) -> [UInt8] {
        iterator.withKey { [UInt8](copying: $0.extracting(droppingFirst: keys.userPrefix.count)) }
    }
}
