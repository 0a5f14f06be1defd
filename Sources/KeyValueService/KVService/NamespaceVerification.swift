package import KVStore

/// Checks the service's own rows in one snapshot:
///
/// - every row belongs to a namespace that exists or is being deleted
/// - the counters equal the numbers of leases and of their attachments, and every attachment has its lease
/// - every lock and every temporary key has a row that will delete it
///
/// It reads no values of keys, and its memory grows only with the number of leases.
package struct NamespaceVerification: Sendable {
    package private(set) var namespaces = 0
    package private(set) var breaches: [String] = []
    private let snapshot: Snapshot
    private let progress: @Sendable (Int) -> Void
    /// The number of rows checked.
    package private(set) var rows = 0
    /// The caller releases it, once it has made its other reads of the snapshot.
    package private(set) var pin: SnapshotPin

    /// - Parameter progress: Gets ``rows`` after each page.
    package init(_ snapshot: Snapshot, progress: @escaping @Sendable (Int) -> Void = { _ in }) async throws {
        self.snapshot = snapshot
        self.progress = progress
        pin = SnapshotPin(snapshot)
        let catalog = try await Catalog(in: snapshot)
        namespaces = catalog.namespaces.count
        var rest = KeyRange(prefix: [KeySpace.namespaces])
        for id in (catalog.namespaces.map(\.id) + catalog.deleted.map(\.id)).sorted() {
            let range = NamespaceKeys(id).all
            try await checkEmpty(KeyRange(rest.lower, range.lower))
            rest = KeyRange(range.upper, rest.upper)
        }
        try await checkEmpty(rest)
        for namespace in catalog.namespaces { try await check(namespace) }
    }

    /// Returns the next page of a range, and shortens the range. Returns nil at its end.
    private mutating func nextPage(of rest: inout KeyRange?, _ limit: ScanLimit) async throws -> [EntryPage.Entry]? {
        guard let range = rest else { return nil }
        let page = try await Snapshot.retrying { [snapshot] () throws(TransactionError) in
            try await snapshot.scan(range, limit)
        }
        rest = page.next.map { KeyRange($0, range.upper) }
        rows += page.entries.count
        progress(rows)
        await pin.keep()
        return page.entries
    }

    private func entries(at keys: [[UInt8]]) async throws -> [StoredEntry?] {
        try await Snapshot.retrying { () throws(TransactionError) in try await snapshot.get(keys, valueBytes: 0) }
    }

    private mutating func checkEmpty(_ range: KeyRange) async throws {
        var rest: KeyRange? = range
        while let page = try await nextPage(of: &rest, ScanLimit(entries: 1, valueBytes: 0)) {
            guard let first = page.first else { continue }
            breaches.append("rows of the unknown namespace \(UInt64(bytes: first.key.dropFirst().prefix(8)))")
            return
        }
    }

    /// Counts the expiries and attachments whose lock or mark has the same version. No two share one.
    private func countMatches(of deleters: [EntryPage.Entry], _ layout: NamespaceKeys) async throws -> Int {
        if deleters.isEmpty { return 0 }
        let targets = deleters.map { layout.target(of: $0) }
        let owed = try await entries(at: targets.map { layout.mark(of: $0) ?? $0 })
        return zip(deleters, owed).count { $0.entry.version == $1?.version }
    }

    private mutating func check(_ namespace: Namespace) async throws {
        let layout = NamespaceKeys(namespace.id)
        var leases = Set<UInt64>()
        var found: [String] = []
        var attachments: [UInt64: Int64] = [:]
        var orphans = 0
        var rest: KeyRange? = KeyRange(layout.key(.locks), layout.key(.transactions))
        while let page = try await nextPage(of: &rest, ScanLimit(entries: TransactionLimits.operations)) {
            var deleters: [EntryPage.Entry] = []
            for item in page {
                let number = NamespaceKeys.number(in: item.key)
                switch layout.table(of: item.key) {
                case .locks, .marks: orphans += 1
                case .leases:
                    if !leases.insert(number).inserted { found.append("the lease \(number) is both open and closed") }
                case .expiries: deleters.append(item)
                case .attachments:
                    deleters.append(item)
                    attachments[number, default: 0] += 1
                case .attachmentCounts: attachments[number, default: 0] -= item.entry.sum ?? 0
                default: break
                }
            }
            orphans -= try await countMatches(of: deleters, layout)
        }
        let leaseCount = try await entries(at: [layout.key(.leaseCount)])[0]?.sum ?? 0
        if leaseCount != leases.count { found.append("\(leases.count) leases are counted as \(leaseCount)") }
        for (lease, difference) in attachments.sorted(by: { $0.key < $1.key }) {
            if !leases.contains(lease) { found.append("the ended lease \(lease) has attachments") }
            if difference != 0 { found.append("the attachments of lease \(lease) are miscounted") }
        }
        if orphans > 0 {
            found.append("\(orphans) locks or temporary keys would never be deleted")
        }
        breaches += found.map { "namespace \(namespace.name): \($0)" }
    }
}
