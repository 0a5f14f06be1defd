extension RangeWalk {
    /// Returns a page of the entries at the timestamp. After an interruption, it may be short or empty and still have
    /// a successor.
    mutating func page(of reader: any EngineReader, limit: ScanLimit) throws -> EntryPage {
        let keys = keys
        let timestamp = timestamp
        let valueBytes = limit.onlyCounts ? 0 : limit.valueBytes
        var entries: [EntryPage.Entry] = []
        var counted = RangeSize()
        var bytes = 0
        let next = try visit(reader) { row, iterator, budget in
            guard entries.count < limit.entries, bytes < limit.bytes else { return false }
            let entry: StoredEntry?
            if row.timestamp > timestamp {
                let past = VersionWalk(keys, reader, at: timestamp)
                entry = try past.entry(of: iterator.userKey, before: iterator.version())?.truncated(to: valueBytes)
                budget.rows -= ReadBudget.rowsPerSeek + past.steps
                budget.bytes -= entry?.storedBytes ?? 0
            } else if row.isTombstone {
                return true
            } else if limit.onlyCounts {
                counted.add(keyBytes: row.keyBytes, valueBytes: row.valueBytes)
                return true
            } else {
                entry = try iterator.entry(valueBytes: valueBytes)
            }
            guard let entry else { return true }
            if limit.onlyCounts {
                counted.add(keyBytes: row.keyBytes, valueBytes: entry.storedBytes)
            } else {
                bytes += row.keyBytes + entry.sizeBytes
                entries.append(EntryPage.Entry(key: iterator.userKey, entry: entry))
            }
            return true
        }
        var page = EntryPage(entries: entries, next: next)
        page.counted = counted
        return page
    }

    /// Returns the first key that was written after the timestamp. After an interruption, nil proves nothing.
    mutating func firstWrittenKey(of reader: any EngineReader) throws -> [UInt8]? {
        var written: [UInt8]?
        _ = try visit(reader) { [timestamp] row, iterator, _ in
            if row.timestamp > timestamp { written = iterator.userKey }
            return written == nil
        }
        return written
    }
}

/// For an iterator that is on a latest version.
extension EngineIterator {
    fileprivate var userKey: [UInt8] {
        withKey { [UInt8](copying: $0.extracting(droppingFirst: PartitionKeys.prefixBytes)) }
    }

    fileprivate func version() throws(FieldError) -> CurrentVersion {
        try withValue { row in Result { () throws(FieldError) in try CurrentVersion(row: row) } }.get()
    }

    fileprivate func entry(valueBytes: Int?) throws(FieldError) -> StoredEntry? {
        try withValue { row in
            Result { () throws(FieldError) in try CurrentVersion.entry(of: row, valueBytes: valueBytes) }
        }.get()
    }
}
