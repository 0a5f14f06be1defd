package import KVStore

/// A change to one key, made or previewed by an import or a revert.
package struct KeyTransfer: Hashable, Sendable {
    package enum Action: String, CaseIterable, Sendable {
        case put, delete
        /// The key has, or had, a lease or a TTL, so it is left to its owner.
        case skip
    }

    package let key: [UInt8]
    package let action: Action
}

/// Export, import and revert, a page at a time. Imports and reverts write new versions and are not atomic, but they can be
/// repeated: keys that already have the wanted content are not written.
extension NamespaceView {
    private typealias Wanted = (key: [UInt8], content: StoredEntry.Content?)

    /// Like ``KeyStore/list(_:at:cursor:isReversed:limit:)``, without the keys that have a lease or a TTL.
    package func export(
        _ selection: KeySelection,
        at timestamp: Timestamp?,
        cursor: [UInt8]?,
        limit: Int = KeyValueLimits.pageEntries
    ) async throws -> KeyPage {
        let page = try await keys.list(selection, at: timestamp, cursor: cursor, limit: limit)
        let temporary = try await temporaryKeys(of: page.items, in: database.snapshot(at: page.at))
        return KeyPage(items: page.items.filter { !temporary.contains($0.key) }, next: page.next, at: page.at)
    }

    /// Writes exported keys, and returns those that differed.
    package func `import`(_ items: [(key: [UInt8], content: StoredEntry.Content)]) async throws -> [KeyTransfer] {
        guard items.count <= ServiceLimits.transferKeys, Set(items.map(\.key)).count == items.count else {
            throw ServiceError.invalid("items", "must be at most \(ServiceLimits.transferKeys) distinct keys")
        }
        let stored = try items.map { try scope.stored($0.key) }
        if scope.hasEnvelopes {
            for (row, item) in zip(stored, items) {
                if case .counter = item.content { throw scope.noCounters(at: row) }
            }
        }
        return try await keys.admitted(bytes: items.reduce(0) { $0 + $1.content.bytes }) {
            let snapshot = try await database.snapshot()
            var current: [EntryPage.Entry] = []
            var wanted: [Wanted] = []
            // Few at a time, because the present values may be large.
            for start in stride(from: 0, to: items.count, by: 32) {
                let entries = try await snapshot.get(Array(stored[start...].prefix(32))).map { $0.map(scope.plain) }
                for (item, entry) in zip(items[start...], entries) where entry?.content != item.content {
                    wanted.append((item.key, item.content))
                    if let entry { current.append(EntryPage.Entry(key: item.key, entry: entry.withoutValue)) }
                }
            }
            let skipped = try await temporaryKeys(of: current, in: snapshot)
            try await overwrite(current, with: wanted.filter { !skipped.contains($0.key) })
            return Self.transfers(wanted, skipped)
        }
    }

    /// Returns one page of a selection to its content at a past time.
    ///
    /// - Parameter isPreview: If true, nothing is written.
    /// - Returns: The keys that differed, and the cursor of the next page.
    package func revert(
        _ selection: KeySelection,
        to timestamp: Timestamp,
        cursor: [UInt8]?,
        isPreview: Bool
    ) async throws -> (transfers: [KeyTransfer], next: [UInt8]?) {
        let limit = ServiceLimits.transferKeys
        let past = try await keys.list(selection, at: timestamp, cursor: cursor, limit: limit)
        let present = try await keys.list(selection, cursor: cursor, limit: limit)
        let next = [past.next, present.next].compactMap { $0 }.min { KeyOrder.compare($0, $1) < 0 }
        func covered(_ page: KeyPage) -> [EntryPage.Entry] {
            page.items.filter { item in next.map { KeyOrder.compare(item.key, $0) < 0 } ?? true }
        }
        let (old, current) = (covered(past), covered(present))
        let before = Dictionary(uniqueKeysWithValues: old.map { ($0.key, $0.entry.content) })
        let now = Dictionary(uniqueKeysWithValues: current.map { ($0.key, $0.entry.content) })
        let wanted: [Wanted] = Set((old + current).map(\.key)).sorted { KeyOrder.compare($0, $1) < 0 }
            .filter { before[$0] != now[$0] }.map { ($0, before[$0]) }
        let skipped = try await temporaryKeys(of: old, in: database.snapshot(at: past.at))
            .union(temporaryKeys(of: current, in: database.snapshot(at: present.at)))
        if !isPreview { try await overwrite(current, with: wanted.filter { !skipped.contains($0.key) }) }
        return (Self.transfers(wanted, skipped), next)
    }

    private static func transfers(_ wanted: [Wanted], _ skipped: Set<[UInt8]>) -> [KeyTransfer] {
        wanted.map {
            KeyTransfer(key: $0.key, action: skipped.contains($0.key) ? .skip : $0.content == nil ? .delete : .put)
        }
    }

    private func temporaryKeys(of items: [EntryPage.Entry], in snapshot: Snapshot) async throws -> Set<[UInt8]> {
        if items.isEmpty { return [] }
        let marks = try await snapshot.get(items.map { layout.key(.marks, $0.key) })
        return Set(zip(items, marks).filter { $0.entry.version == $1?.version }.map(\.0.key))
    }

    private func overwrite(_ current: [EntryPage.Entry], with wanted: [Wanted]) async throws {
        if wanted.contains(where: { $0.content != nil }) { try checkSpace() }
        let existing = Dictionary(uniqueKeysWithValues: current.map { ($0.key, $0.entry) })
        // A key changes its type, or a counter by more than 63 bits, only through a deletion.
        let cleared = wanted.filter { key, content in
            switch (existing[key]?.content, content) {
            case (nil, _), (.bytes?, .bytes?): false
            case (.counter(let old)?, .counter(let new)?): new.subtractingReportingOverflow(old).overflow
            default: true
            }
        }
        if !cleared.isEmpty {
            _ = try await database.transact { transaction in
                for item in cleared { transaction.delete(try scope.stored(item.key)) }
            }
        }
        var rest = wanted.compactMap { item in item.content.map { (key: item.key, content: $0) } }[...]
        while !rest.isEmpty {
            var bytes = 0
            let batch = rest.prefix { item in
                defer { bytes += item.key.count + item.content.bytes }
                return bytes < TransactionLimits.bytes / 4
            }
            rest = rest.dropFirst(batch.count)
            try await write(batch)
            runtime.countWritten(rows: batch.count, bytes: batch.reduce(0) { $0 + $1.key.count + $1.content.bytes })
        }
    }

    private func write(_ batch: ArraySlice<(key: [UInt8], content: StoredEntry.Content)>) async throws {
        do {
            _ = try await database.transact { transaction in
                for item in batch {
                    let key = try scope.stored(item.key)
                    switch item.content {
                    case .bytes(let value): try await scope.write(.put(value), at: key, in: transaction)
                    case .counter(let sum): try transaction.add(sum &- (await transaction.counter(key)), to: key)
                    }
                }
            }
        } catch TransactionError.refused(_, let key) {
            // A concurrent write has changed the key's type.
            throw ServiceError(.conflict, key: scope.known(key))
        }
    }
}

extension StoredEntry.Content {
    fileprivate var bytes: Int { StoredEntry(self, version: .zero).valueBytes }
}

extension StoredEntry {
    fileprivate var withoutValue: StoredEntry { sum == nil ? StoredEntry(.bytes([]), version: version) : self }
}
