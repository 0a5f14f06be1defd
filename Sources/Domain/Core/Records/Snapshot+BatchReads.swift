package import KVStore

extension Snapshot {
    /// Returns the records at `keys`, in order. Throws if one is missing.
    package func records<R: Record>(at keys: [DomainKey]) async throws(TransactionError) -> [Stored<R>] {
        if keys.isEmpty { return [] }
        var found: [Stored<R>] = []
        for (key, entry) in zip(keys, try await entries(at: keys)) {
            guard let entry else { throw .unreadable("a \(R.self) is listed that does not exist") }
            found.append(try Stored(entry, at: key.bytes))
        }
        return found
    }

    /// Returns the record or nil for each of any number of keys, in order.
    package func optionalRecords<R: Record>(at keys: [DomainKey]) async throws(TransactionError) -> [R?] {
        try await zip(keys, entries(at: keys)).map { key, entry throws(TransactionError) in
            guard let entry else { return nil }
            return try Stored(entry, at: key.bytes).record
        }
    }

    /// Like ``optionalRecords(at:)``, but reads as ``neighboringEntries(at:)`` does.
    package func neighboringRecords<R: Record>(at keys: [DomainKey]) async throws(TransactionError) -> [R?] {
        var records: [R?] = []
        records.reserveCapacity(keys.count)
        let found = try await neighboringEntries(at: keys)
        for index in keys.indices {
            if let entry = found[index] {
                records.append(try Stored<R>(entry, at: keys[index].bytes).record)
            } else {
                records.append(nil)
            }
        }
        return records
    }

    /// For fewer keys, a scan cannot save more than its own round trip costs.
    private static let minScannedKeys = 200

    /// Like ``entries(at:)``, for keys that often have few other keys between them, such as those of a page of gifts.
    ///
    /// A scan reads an entry several times faster than a lookup, and spends nothing on a missing one. So one scan of at
    /// most as many entries comes first, and only the keys after its end are looked up.
    package func neighboringEntries(at keys: [DomainKey]) async throws(TransactionError) -> [StoredEntry?] {
        guard keys.count >= Self.minScannedKeys else { return try await entries(at: keys) }
        let order = keys.indices.sorted { KeyOrder.compare(keys[$0].bytes, keys[$1].bytes) < 0 }
        let range = KeyRange(keys[order[0]].bytes, keys[order[order.count - 1]].bytes + [0])
        let page = try await scan(range, limit: keys.count)
        let covered = order.prefix { KeyOrder.compare(keys[$0].bytes, page.next ?? range.upper) < 0 }
        var found = [StoredEntry?](repeating: nil, count: keys.count)
        var scanned = page.entries[...]
        for index in covered {
            scanned = scanned.drop { KeyOrder.compare($0.key, keys[index].bytes) < 0 }
            if let first = scanned.first, first.key == keys[index].bytes { found[index] = first.entry }
        }
        let rest = order.dropFirst(covered.count)
        for (index, entry) in zip(rest, try await entries(at: rest.map { keys[$0] })) { found[index] = entry }
        return found
    }

    /// Reads any number of keys, in batches within the operation limit.
    package func entries(at keys: [DomainKey]) async throws(TransactionError) -> [StoredEntry?] {
        var found: [StoredEntry?] = []
        for start in stride(from: 0, to: keys.count, by: TransactionLimits.operations) {
            found += try await get(keys[start...].prefix(TransactionLimits.operations).map(\.bytes))
        }
        return found
    }

    /// Reads counters. A missing counter is 0.
    package func counters(_ keys: [DomainKey]) async throws(TransactionError) -> [Int64] {
        var values: [Int64] = []
        for entry in try await entries(at: keys) {
            switch entry?.content {
            case nil: values.append(0)
            case .counter(let value): values.append(value)
            case .bytes: throw .unreadable("expected a counter, found bytes")
            }
        }
        return values
    }
}

extension RecordView {
    /// Returns the value of a counter, or 0 if it does not exist.
    package func count(at key: DomainKey) async throws(TransactionError) -> Int64 {
        switch try await get(key.bytes)?.content {
        case nil: return 0
        case .counter(let value): return value
        case .bytes: throw .unreadable("expected a counter, found bytes")
        }
    }
}
