package import KVStore

extension Namespace {
    /// Compares the usage with a scan of all rows at the time of its measurement, and describes any difference.
    package func usageMismatch(in database: Database) async throws -> String? {
        guard let first = usage.marks.first else { return nil }
        var sizes = TableSizes(boundaries: [first.timestamp])
        try await database.snapshot(at: usage.measuredAt).scanPages(NamespaceKeys(id).all, valueBytes: 0) { page in
            for item in page { sizes.add(item) }
            return true
        }
        var scanned = usage
        scanned.count(sizes)
        return scanned == usage ? nil : "namespace \(name) has the usage \(usage), but a scan finds \(scanned)"
    }
}
