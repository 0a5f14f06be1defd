package import KVStore

/// Reads keys with metadata from a snapshot or in a transaction.
package struct RecordSource {
    package enum Content: Sendable {
        case values
        /// The values stay at the partition, and the records' are empty.
        case metadata
    }

    package struct Page: Sendable {
        /// There may be none, and still a rest.
        package let records: [KeyRecord]
        /// Nil after the last page.
        package let rest: KeySelection?
    }

    /// A page ends with the value that crosses it.
    private static let pageBytes = 1 << 20

    let scope: KeyScope
    let source: any EntrySource
    /// Set if each page waits for its turn.
    var queue: NamespaceShares?
    /// Called with the number of keys of each page or count.
    var didScan: (Int) -> Void = { _ in }

    /// Nil in a transaction.
    package var snapshot: Snapshot? { source as? Snapshot }

    package func get(_ key: [UInt8], _ content: Content) async throws -> KeyRecord? {
        let row = try scope.stored(key)
        let entry =
            switch content {
            case .values: try await source.get(row)
            case .metadata: try await source.get([row], valueBytes: KeyRecord.envelopeBytes)[0]
            }
        return try entry.map { try KeyRecord(key: key, $0) }
    }

    /// Returns the first keys of a selection, at most `limit`.
    package func page(_ selection: KeySelection, _ content: Content, limit: Int) async throws -> Page {
        try Task.checkCancellation()
        let range = try scope.stored(selection)
        if range.isEmpty { return Page(records: [], rest: nil) }
        let scanLimit = ScanLimit(
            entries: min(limit, ScanLimit.mostEntries),
            bytes: Self.pageBytes,
            valueBytes: content == .values ? nil : KeyRecord.envelopeBytes
        )
        let turn = try await queue?.waitForScan()
        defer { withExtendedLifetime(turn) {} }
        let page = try await source.scan(range, scanLimit)
        // A transaction's own writes come on top of the limit.
        let next = page.entries.count > limit ? page.entries[limit].key : page.next
        let entries = page.entries.prefix(limit)
        didScan(entries.count)
        return Page(
            records: try entries.map { try KeyRecord(key: Array($0.key[scope.base.count...]), $0.entry) },
            rest: next.flatMap(scope.known).map {
                KeySelection(prefix: selection.prefix, start: $0, end: selection.end)
            }
        )
    }

    /// Passes all keys of a selection to `body`, in order, a page at a time.
    package func scan(_ selection: KeySelection, _ content: Content, _ body: ([KeyRecord]) throws -> Void) async throws
    {
        var rest = KeySelection?.some(selection)
        while let selection = rest {
            let page = try await page(selection, content, limit: .max)
            try body(page.records)
            rest = page.rest
        }
    }

    package func count(_ selection: KeySelection) async throws -> Int {
        let range = try scope.stored(selection)
        let count = range.isEmpty ? 0 : try await source.size(of: range).keys
        didScan(count)
        return count
    }
}

extension NamespaceView {
    /// Reads the present or a past revision. `body` also gets the present revision, and must not wait for a client.
    package func read<Value>(
        at past: Timestamp?,
        _ body: (RecordSource, _ revision: Timestamp) async throws -> Value
    ) async throws -> Value {
        try await keys.admitted(reading: 1) {
            let present = try await self.present()
            let snapshot = if let past { try await self.snapshot(atRevision: past, present) } else { present.snapshot }
            return try await body(recordSource(of: snapshot), present.revision)
        }
    }

    /// Reads the state that a transaction has left, at the timestamp that ``transact(bytes:reading:_:)`` has returned.
    package func read<Value>(
        afterTransactionAt timestamp: Timestamp,
        _ body: (RecordSource) async throws -> Value
    ) async throws -> Value {
        try await keys.admitted(reading: 1) {
            try await body(recordSource(of: database.snapshot(at: timestamp)))
        }
    }

    /// Continues a ``read(at:_:)``. A compaction in between does not end it, because the store still retains the snapshot.
    package func continueReading<Value>(
        _ snapshot: Snapshot,
        _ body: (RecordSource) async throws -> Value
    ) async throws -> Value {
        try await read(at: nil) { _, _ in try await body(recordSource(of: snapshot)) }
    }

    private func recordSource(of snapshot: Snapshot) -> RecordSource {
        RecordSource(scope: scope, source: snapshot, queue: isQueueing ? shares : nil)
    }
}
