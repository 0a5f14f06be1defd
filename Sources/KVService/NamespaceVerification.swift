package import KVStore

/// Checks the service's own rows in one snapshot:
///
/// - every row belongs to a namespace that exists or is being deleted
/// - the counters equal the numbers of leases and of their attachments, and every attachment has its lease
/// - every lock and every temporary key has a row that will delete it
package struct NamespaceVerification {
    package private(set) var namespaces = 0
    package private(set) var breaches: [String] = []

    package init(_ snapshot: Snapshot) async throws {
        let catalog = try await Catalog(in: snapshot)
        namespaces = catalog.namespaces.count
        var rest = KeyRange(prefix: [KeySpace.namespaces])
        for id in (catalog.namespaces.map(\.id) + catalog.deleted.map(\.id)).sorted() {
            let range = NamespaceKeys(id).all
            try await checkEmpty(KeyRange(rest.lower, range.lower), snapshot)
            rest = KeyRange(range.upper, rest.upper)
        }
        try await checkEmpty(rest, snapshot)
        for namespace in catalog.namespaces { try await check(namespace, snapshot) }
    }

    private mutating func checkEmpty(_ range: KeyRange, _ snapshot: Snapshot) async throws {
        try await snapshot.scanPages(range, limit: 1, valueBytes: 0) { page in
            guard let first = page.first else { return true }
            breaches.append("rows of the unknown namespace \(UInt64(bytes: first.key.dropFirst().prefix(8)))")
            return false
        }
    }

    private mutating func check(_ namespace: Namespace, _ snapshot: Snapshot) async throws {
        let layout = NamespaceKeys(namespace.id)
        var (leases, leaseCount) = (Set<UInt64>(), Int64(0))
        var found: [String] = []
        var attachments: [UInt64: Int64] = [:]
        // Each lock and mark is matched by a row with the same target and version.
        var (owed, deleters) = (Set<Int>(), Set<Int>())
        func digest(_ key: [UInt8], _ entry: StoredEntry) -> Int { (key + entry.version.rawValue.bytes).hashValue }
        try await snapshot.scanPages(KeyRange(layout.key(.locks), layout.key(.transactions)), limit: 2_500) { page in
            try Task.checkCancellation()
            for item in page {
                let number = NamespaceKeys.number(in: item.key)
                switch layout.table(of: item.key) {
                case .locks: owed.insert(digest(item.key, item.entry))
                case .marks: owed.insert(digest(layout.key(.data, item.key[NamespaceKeys.headerBytes...]), item.entry))
                case .leases:
                    if !leases.insert(number).inserted { found.append("the lease \(number) is both open and closed") }
                case .expiries: deleters.insert(digest(layout.target(of: item), item.entry))
                case .attachments:
                    deleters.insert(digest(layout.target(of: item), item.entry))
                    attachments[number, default: 0] += 1
                case .attachmentCounts: attachments[number, default: 0] -= item.entry.sum ?? 0
                default: break
                }
            }
            return true
        }
        leaseCount = try await snapshot.get(layout.key(.leaseCount))?.sum ?? 0
        if leaseCount != leases.count { found.append("\(leases.count) leases are counted as \(leaseCount)") }
        for (lease, difference) in attachments.sorted(by: { $0.key < $1.key }) {
            if !leases.contains(lease) { found.append("the ended lease \(lease) has attachments") }
            if difference != 0 { found.append("the attachments of lease \(lease) are miscounted") }
        }
        if case let orphans = owed.subtracting(deleters).count, orphans > 0 {
            found.append("\(orphans) locks or temporary keys would never be deleted")
        }
        breaches += found.map { "namespace \(namespace.name): \($0)" }
    }
}
