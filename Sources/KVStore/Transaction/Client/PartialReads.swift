/// The number and size of the entries in a range.
package struct RangeSize: Hashable, Sendable {
    package var keys = 0
    package var keyBytes = 0
    /// A counter has eight.
    package var valueBytes = 0

    package init() {}

    package init(of entries: [EntryPage.Entry]) {
        for item in entries { add(keyBytes: item.key.count, valueBytes: item.entry.storedBytes) }
    }

    mutating func add(keyBytes: Int, valueBytes: Int) {
        keys += 1
        self.keyBytes += keyBytes
        self.valueBytes += valueBytes
    }

    mutating func remove(keyBytes: Int, valueBytes: Int) {
        keys -= 1
        self.keyBytes -= keyBytes
        self.valueBytes -= valueBytes
    }

    mutating func add(_ other: RangeSize) {
        keys += other.keys
        keyBytes += other.keyBytes
        valueBytes += other.valueBytes
    }
}

extension StoredEntry {
    /// The number of bytes that the read has left out at the end of the value.
    package var omittedBytes: Int { Int(omitted) }

    /// The length of the whole value; eight for a counter.
    package var storedBytes: Int { sizeBytes + omittedBytes }

    package init(prefix: [UInt8], omittedBytes: Int, version: Timestamp) {
        self.init(.bytes(prefix), version: version)
        omitted = UInt32(omittedBytes)
    }

    /// Returns the entry with at most so many bytes of its value, or with all for nil. A counter is always whole.
    package func truncated(to valueBytes: Int?) -> StoredEntry {
        guard let valueBytes, case .bytes(let value) = content, value.count > valueBytes else { return self }
        return StoredEntry(
            prefix: Array(value[..<valueBytes]),
            omittedBytes: storedBytes - valueBytes,
            version: version
        )
    }
}

extension EntryPage {
    /// Returns the part of a page of whole entries that a scan has asked for.
    package func projected(by limit: ScanLimit) -> EntryPage {
        if limit.onlyCounts {
            var page = EntryPage(entries: [], next: next)
            page.counted = RangeSize(of: entries)
            return page
        }
        guard let bytes = limit.valueBytes else { return self }
        return EntryPage(entries: entries.map { Entry(key: $0.key, entry: $0.entry.truncated(to: bytes)) }, next: next)
    }

    /// Returns this page joined with the one that begins at its `next`.
    func followed(by later: EntryPage) -> EntryPage {
        var page = EntryPage(entries: entries.isEmpty ? later.entries : entries + later.entries, next: later.next)
        page.counted = counted
        page.counted.add(later.counted)
        return page
    }
}

extension TransactionBackend {
    /// Like ``read(_:at:patience:)``, for any number of keys, with only the first bytes of each value.
    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        valueBytes: Int,
        timeout: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        var entries: [StoredEntry?] = []
        while entries.count < keys.count {
            let batch = Array(keys[entries.count...].prefix(TransactionLimits.operations))
            let found: [StoredEntry?]
            if let node = self as? any LoopTransactionBackend {
                found = try await node.transacting(orElse: .stopping) { loop, reply in
                    loop.entries(of: batch, at: timestamp, valueBytes: valueBytes, timeout: timeout, reply: reply)
                }
            } else {
                found = try await read(batch, at: timestamp, patience: timeout).map { $0?.truncated(to: valueBytes) }
            }
            entries += found
        }
        return entries
    }
}
