package import KVStore

/// A change to one key, made or previewed by an import or a revert.
package struct KeyTransfer: Hashable, Sendable {
    package enum Action: String, CaseIterable, Sendable {
        case put, delete
        /// The key has, or had, a lease or a TTL, so it is left to its owner.
        case skip
        /// The key was written after the preview of the revert, and is left as it is.
        case refuse
    }

    package let key: [UInt8]
    package let action: Action
}

/// One page of an export.
package struct ExportPage: Sendable {
    /// The keys without a lease or a TTL.
    package let permanent: KeyPage
    /// The keys with a TTL, and the seconds that each has left.
    package var expiring: [(item: EntryPage.Entry, seconds: Int64)] = []
    /// The number of keys with a lease, which is of no use without its holder.
    package var omitted = 0
}

/// Export, import and revert, a page at a time. Imports and reverts write new versions and are not atomic, but they can be
/// repeated: keys that already have the wanted content are not written.
extension NamespaceView {
    private struct Wanted {
        let key: [UInt8]
        /// Nil for a deletion.
        var content: StoredEntry.Content?
        var ttlSeconds: Int64?
    }

    /// Like ``KeyStore/list(_:at:cursor:isReversed:limit:)``, with the keys sorted by their lifetimes.
    package func export(
        _ selection: KeySelection,
        at timestamp: Timestamp?,
        cursor: [UInt8]?,
        limit: Int = KeyValueLimits.pageEntries
    ) async throws -> ExportPage {
        let page = try await keys.list(selection, at: timestamp, cursor: cursor, limit: limit)
        let share = try reserve(page)
        defer { withExtendedLifetime(share) {} }
        let marks = try await marks(of: page.items, in: database.snapshot(at: page.at))
        let permanent = page.items.filter { marks[$0.key] == nil }
        var export = ExportPage(permanent: KeyPage(items: permanent, next: page.next, at: page.at))
        for item in page.items {
            guard let mark = marks[item.key] else { continue }
            if let seconds = Self.secondsLeft(by: mark, at: page.at) {
                export.expiring.append((item, seconds))
            } else {
                export.omitted += 1
            }
        }
        return export
    }

    /// Writes exported keys, and returns those that differed.
    ///
    /// - Parameter ttlSeconds: The TTLs of the keys that have one.
    package func `import`(
        _ items: [(key: [UInt8], content: StoredEntry.Content)],
        ttlSeconds: [[UInt8]: Int64] = [:]
    ) async throws -> [KeyTransfer] {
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
            let entries = try await self.entries(of: stored, ifSizeIs: items.map(\.content.bytes), in: snapshot)
            for (item, entry) in zip(items, entries) {
                if let entry, entry.omittedBytes == 0, scope.plain(entry).content == item.content { continue }
                wanted.append(Wanted(key: item.key, content: item.content, ttlSeconds: ttlSeconds[item.key]))
                if let entry { current.append(EntryPage.Entry(key: item.key, entry: entry.withoutValue)) }
            }
            let skipped = try await temporaryKeys(of: current, in: snapshot)
            return try await overwrite(current, readAt: snapshot.timestamp, with: wanted, skipping: skipped)
        }
    }

    /// Returns one page of a selection to its content at a past time.
    ///
    /// - Parameters:
    ///   - isPreview: If true, nothing is written.
    ///   - previewedAt: The keys that have changed since then are refused.
    /// - Returns: The keys that differed, the cursor of the next page, and the time at which the present was read.
    package func revert(
        _ selection: KeySelection,
        to timestamp: Timestamp,
        cursor: [UInt8]?,
        isPreview: Bool,
        previewedAt: Timestamp? = nil
    ) async throws -> (transfers: [KeyTransfer], next: [UInt8]?, readAt: Timestamp) {
        let limit = ServiceLimits.transferKeys
        let past = try await keys.list(selection, at: timestamp, cursor: cursor, limit: limit)
        let pastShare = try reserve(past)
        let present = try await keys.list(selection, cursor: cursor, limit: limit, keysOnly: true)
        let presentShare = try reserve(present)
        defer { withExtendedLifetime((pastShare, presentShare)) {} }
        let next = [past.next, present.next].compactMap { $0 }.min { KeyOrder.compare($0, $1) < 0 }
        func covered(_ page: KeyPage) -> [EntryPage.Entry] {
            page.items.filter { item in next.map { KeyOrder.compare(item.key, $0) < 0 } ?? true }
        }
        let old = covered(past)
        let current = covered(present)
        let before = Dictionary(uniqueKeysWithValues: old.map { ($0.key, $0.entry.content) })
        let unchanged = try await equalKeys(of: current, to: old, in: database.snapshot(at: present.at))
        let differing = Set((old + current).map(\.key)).subtracting(unchanged).sorted { KeyOrder.compare($0, $1) < 0 }
        let skipped = try await temporaryKeys(of: old, in: database.snapshot(at: past.at))
            .union(temporaryKeys(of: current, in: database.snapshot(at: present.at)))
        let refused = try await changed(differing.filter { !skipped.contains($0) }, since: previewedAt, current)
        let wanted = differing.filter { !refused.contains($0) }.map { Wanted(key: $0, content: before[$0]) }
        let transfers =
            isPreview
            ? Self.transfers(wanted, skipped)
            : try await overwrite(current, readAt: present.at, with: wanted, skipping: skipped)
        return (transfers + refused.map { KeyTransfer(key: $0, action: .refuse) }, next, present.at)
    }

    /// Returns those of the keys that were written, created or deleted between a time and the current entries.
    private func changed(
        _ names: [[UInt8]],
        since timestamp: Timestamp?,
        _ current: [EntryPage.Entry]
    ) async throws -> [[UInt8]] {
        guard let timestamp, !names.isEmpty else { return [] }
        let now = Dictionary(uniqueKeysWithValues: current.map { ($0.key, $0.entry.version) })
        let then = try await database.snapshot(at: timestamp).versions(of: names.map { try scope.stored($0) })
        return zip(names, then).filter { now[$0] != $1 }.map(\.0)
    }

    /// Returns the keys that still have their old content. It reads only those that were rewritten with the same size.
    private func equalKeys(
        of current: [EntryPage.Entry],
        to old: [EntryPage.Entry],
        in snapshot: Snapshot
    ) async throws -> Set<[UInt8]> {
        let now = Dictionary(uniqueKeysWithValues: current.map { ($0.key, $0.entry) })
        let unwritten = Set(old.filter { now[$0.key]?.version == $0.entry.version }.map(\.key))
        let similar = old.filter { !unwritten.contains($0.key) && now[$0.key]?.storedBytes == $0.entry.storedBytes }
        if similar.isEmpty { return unwritten }
        return try await keys.admitted(reading: similar.count) {
            let entries = try await snapshot.get(similar.map { try scope.stored($0.key) })
            let equal = zip(similar, entries).filter { $0.entry.content == $1.map(scope.plain)?.content }
            return unwritten.union(equal.map(\.0.key))
        }
    }

    /// Reads only the values that can equal those of a request, so it takes no more memory than the request itself.
    private func entries(
        of rows: [[UInt8]],
        ifSizeIs sizes: [Int],
        in snapshot: Snapshot
    ) async throws -> [StoredEntry?] {
        var entries = try await snapshot.get(rows, valueBytes: 0)
        let envelopeBytes = scope.hasEnvelopes ? KeyRecord.envelopeBytes : 0
        let same = rows.indices.filter { entries[$0]?.omittedBytes == sizes[$0] + envelopeBytes }
        if same.isEmpty { return entries }
        for (index, entry) in zip(same, try await snapshot.get(same.map { rows[$0] })) { entries[index] = entry }
        return entries
    }

    /// Reserves the memory of a page that is kept during further requests to the store.
    private func reserve(_ page: KeyPage) throws -> Share {
        try shares.reserve(bytes: page.items.reduce(0) { $0 + $1.key.count + $1.entry.valueBytes })
    }

    private static func transfers(_ wanted: [Wanted], _ skipped: Set<[UInt8]>) -> [KeyTransfer] {
        wanted.map {
            KeyTransfer(key: $0.key, action: skipped.contains($0.key) ? .skip : $0.content == nil ? .delete : .put)
        }
    }

    private func temporaryKeys(of items: [EntryPage.Entry], in snapshot: Snapshot) async throws -> Set<[UInt8]> {
        Set(try await marks(of: items, in: snapshot).keys)
    }

    /// Returns the marks of the items that have a lease or a TTL.
    private func marks(of items: [EntryPage.Entry], in snapshot: Snapshot) async throws -> [[UInt8]: StoredEntry] {
        if items.isEmpty { return [:] }
        var found: [[UInt8]: StoredEntry] = [:]
        for (item, mark) in zip(items, try await snapshot.get(items.map { layout.key(.marks, $0.key) })) {
            if item.entry.version == mark?.version { found[item.key] = mark }
        }
        return found
    }

    private func overwrite(
        _ current: [EntryPage.Entry],
        readAt timestamp: Timestamp,
        with differences: [Wanted],
        skipping temporary: Set<[UInt8]>
    ) async throws -> [KeyTransfer] {
        let wanted = differences.filter { !temporary.contains($0.key) }
        if wanted.contains(where: { $0.content != nil }) { try checkSpace() }
        let existing = Dictionary(uniqueKeysWithValues: current.map { ($0.key, $0.entry) })
        // A key changes its type, or a counter by more than 63 bits, only through a deletion.
        let cleared = wanted.filter { item in
            switch (existing[item.key]?.content, item.content) {
            case (nil, _), (.bytes?, .bytes?): false
            case (.counter(let old)?, .counter(let new)?): new.subtractingReportingOverflow(old).overflow
            default: true
            }
        }
        var skipped = try await temporary.union(write(cleared.map { Wanted(key: $0.key) }, readAt: timestamp))
        var rest = wanted.filter { $0.content != nil && !skipped.contains($0.key) }
        while !rest.isEmpty {
            // A key is written, and may be read together with its mark.
            // With a TTL, it has two more rows.
            let batch = rest.prefix(costing: TransactionLimits.bytes / 4) {
                ($0.ttlSeconds == nil ? 3 : 5) * $0.key.count + ($0.content?.bytes ?? 0)
            }
            rest.removeFirst(batch.count)
            skipped.formUnion(try await write(batch, readAt: timestamp))
            for item in batch { runtime.countWritten(rows: 1, bytes: item.key.count + (item.content?.bytes ?? 0)) }
        }
        return Self.transfers(differences, skipped)
    }

    /// Leaves out, and returns, the keys that were given a lease or a TTL after they were read.
    ///
    /// It validates their marks rather than their versions, so that ordinary writes cannot hold up an import.
    private func write(_ batch: [Wanted], readAt timestamp: Timestamp) async throws -> [[UInt8]] {
        if batch.isEmpty { return [] }
        do {
            return try await database.transact { transaction in
                let marks = try await transaction.get(batch.map { layout.key(.marks, $0.key) }, valueBytes: 0)
                var skipped: [[UInt8]] = []
                for (item, mark) in zip(batch, marks) {
                    if let mark, mark.version > timestamp {
                        skipped.append(item.key)
                    } else {
                        try await write(item, in: transaction)
                    }
                }
                return skipped
            }.value
        } catch TransactionError.refused(_, let key) {
            // A concurrent write has changed the key's type.
            throw ServiceError(.conflict, key: scope.known(key))
        }
    }

    private func write(_ item: Wanted, in transaction: Transaction) async throws {
        let key = try scope.stored(item.key)
        switch item.content {
        case nil: transaction.delete(key)
        case .bytes(let value):
            try scope.write(.put(value), at: key, in: transaction)
            if let seconds = item.ttlSeconds { try await setExpiry(of: key, seconds: seconds, in: transaction) }
        case .counter(let sum): try transaction.add(sum &- (await transaction.counter(key)), to: key)
        }
    }
}

extension StoredEntry.Content {
    fileprivate var bytes: Int { StoredEntry(self, version: .zero).valueBytes }
}

extension StoredEntry {
    fileprivate var withoutValue: StoredEntry { sum == nil ? StoredEntry(.bytes([]), version: version) : self }
}
