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
