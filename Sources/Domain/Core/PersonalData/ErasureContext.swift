package import KVStore

/// The inputs for one page of an erasure step, and the writes that it collects. They are committed together with the
/// step's cursor.
package struct ErasureContext: Sendable {
    package let erasure: Erasure
    package let snapshot: Snapshot
    package let registry: ServiceRegistry
    /// The cursor that the step returned last, or nil for its first page.
    package let cursor: [UInt8]?
    /// The homes whose deliveries and jobs may concern the user. Steps add to it, and later steps search these homes.
    package var homes: Set<Home>
    package private(set) var changes: [JobChanges] = []
    private var indexOperations = 0

    /// The number of records that a step reads at a time.
    package static let pageSize = 200
    /// A page ends after this many changes. A change has two operations, and the last record may add a hundred changes.
    private static let changeLimit = 200

    package init(_ erasure: Erasure, _ snapshot: Snapshot, _ registry: ServiceRegistry) {
        self.erasure = erasure
        self.snapshot = snapshot
        self.registry = registry
        cursor = erasure.cursor
        homes = erasure.homes
    }

    package var user: UserID { erasure.user }

    /// The data that the steps must leave as it is.
    package var withheld: WithheldData { erasure.withheld }

    // MARK: Writes

    /// Adds a change of about two operations.
    package mutating func change(_ change: @escaping JobChanges) { changes.append(change) }

    package mutating func delete(_ key: DomainKey) { change { $0.delete(key) } }

    /// Replaces a record that was read from the snapshot. If it has changed since, the page is read again.
    package mutating func replace(_ key: DomainKey, version: Timestamp, with record: some Record) {
        let bytes = record.encoded
        change { txn in
            txn.check(key.bytes, .hasVersion(version))
            txn.put(bytes, at: key.bytes)
        }
    }

    @available(*, deprecated, message: "use replace(_:with:), which keeps indexes and timers up to date")
    package mutating func replace(_ key: DomainKey, version: Timestamp, with record: some TableRecord) {
        preconditionFailure("a table record is replaced together with its indexes")
    }

    /// Replaces or, for nil, removes a record that was read from the snapshot, with its index entries and timers.
    package mutating func replace<R: TableRecord>(_ old: Stored<R>, with record: R?) {
        for index in R.table.indexes {
            indexOperations += Set(index.entries(old.record)).symmetricDifference(record.map(index.entries) ?? []).count
        }
        change { txn in
            txn.check(R.table.key(old.record).bytes, .hasVersion(old.version))
            guard let record else { return try await txn.remove(old.record) }
            try await txn.save(record, replacing: old.record)
        }
    }

    // MARK: Paging

    package typealias Visitor = (EntryPage.Entry, inout ErasureContext) async throws -> Void

    /// Visits one page of the entries under a prefix, and returns the cursor of the next.
    package mutating func visit(under prefix: DomainKey, after: [UInt8]?, _ visit: Visitor) async throws -> [UInt8]? {
        try await self.visit(prefix.range(after: nil), from: after, visit)
    }

    /// Visits one page of the entries that the ``homes`` have in a range, and returns the cursor of the next.
    package mutating func visit(inHomes range: (Home) -> KeyRange, _ visit: Visitor) async throws -> [UInt8]? {
        let remaining = homes.filter { $0.number >= cursor?.first ?? 0 }.sorted()
        guard let home = remaining.first else { return nil }
        let start = cursor.flatMap { $0.count > 1 ? Array($0.dropFirst()) : nil }
        if let next = try await self.visit(range(home), from: start, visit) { return [home.number] + next }
        return remaining.dropFirst().first.map { [$0.number] }
    }

    /// The cursor is a whole key, because the keys of a range may differ in length.
    private mutating func visit(_ range: KeyRange, from start: [UInt8]?, _ visit: Visitor) async throws -> [UInt8]? {
        let page = try await snapshot.scan(KeyRange(start ?? range.lower, range.upper), limit: Self.pageSize)
        for item in page.entries {
            guard changes.count + indexOperations / 2 < Self.changeLimit else { return item.key }
            try await visit(item, &self)
        }
        return page.next
    }
}

extension ErasureContext {
    /// Deletes the selected jobs among one page of the waiting and dead jobs in ``homes``, and returns the next cursor.
    package mutating func dropJobs(
        where isSelected: (_ kind: UInt8, _ content: [UInt8], ErasureContext) async throws -> Bool
    ) async throws -> [UInt8]? {
        try await visit(inHomes: JobKeys.jobsAndDead(at:)) { item, context in
            guard let record = try? Stored<JobRecord>(item.entry, at: item.key).record else { return }
            var key = try KeyReader(item.key)
            let home = Home(of: key.bucket)
            let isWaiting = key.table == .jobs
            if isWaiting { _ = try key.number() }
            guard try await isSelected(try key.byte(), record.content, context) else { return }
            let now = context.snapshot.timestamp.instant
            context.change { txn in
                txn.check(item.key, .hasVersion(item.entry.version))
                txn.delete(item.key)
                if isWaiting, let line = record.line { try await txn.advance(line: line, at: home, due: now) }
            }
        }
    }
}
