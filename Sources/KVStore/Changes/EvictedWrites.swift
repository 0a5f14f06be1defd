/// The newest write to each namespace that the ``ChangeJournal`` has evicted. With it, the journal stays complete for a
/// quiet namespace beside a busy one.
struct EvictedWrites {
    /// A namespace's keys and locks, or the rest of its rows.
    private struct Section: Hashable {
        let namespace: UInt64
        let isIndexed: Bool

        init?(of key: UnsafeRawBufferPointer) {
            guard key.first == KeySpace.namespaces, key.count > Timeline.namespaceBytes else { return nil }
            namespace = key.loadUnaligned(fromByteOffset: 1, as: UInt64.self)
            isIndexed = Timeline.tables ~= key[Timeline.namespaceBytes]
        }
    }

    /// Only deleted namespaces let the sections reach it.
    private static let maxSections = 4_096

    private var newestOfAll = Timestamp.zero
    /// Never iterated.
    private var sections: [Section: Timestamp] = [:]
    /// An upper bound for the sections that were dropped.
    private var dropped = Timestamp.zero

    mutating func note(_ key: UnsafeRawBufferPointer, _ timestamp: Timestamp) {
        guard let section = Section(of: key) else { return }
        if sections.count >= Self.maxSections {
            dropped = newestOfAll
            sections = [:]
        }
        newestOfAll = max(newestOfAll, timestamp)
        if timestamp > sections[section] ?? dropped { sections[section] = timestamp }
    }

    /// Returns nil if the key is not a namespace's.
    func newest(inSectionOf key: [UInt8]) -> Timestamp? {
        key.withUnsafeBytes { Section(of: $0) }.map { sections[$0] ?? dropped }
    }
}
