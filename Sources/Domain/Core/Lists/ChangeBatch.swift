public import KVStore

/// A batch from a change feed: the items written to a list since a timestamp.
public struct ChangeBatch<Item> {
    /// An item and the timestamp of the commit that wrote it.
    public struct Entry {
        /// The commit timestamp.
        public let at: Timestamp
        public let item: Item

        package init(at: Timestamp, item: Item) {
            self.at = at
            self.item = item
        }
    }

    /// The entries in commit order.
    public let entries: [Entry]
    /// The cursor for the next read. No more commits can appear at or before it.
    public let next: Timestamp
    /// False if the limit of a read left out entries that are available now.
    package let isComplete: Bool

    package init(_ entries: [Entry], next: Timestamp, isComplete: Bool = true) {
        self.entries = entries
        self.next = next
        self.isComplete = isComplete
    }

    /// Returns only the entries committed after `cursor`.
    public func after(_ cursor: Timestamp) -> ChangeBatch {
        ChangeBatch(entries.filter { $0.at > cursor }, next: max(next, cursor), isComplete: isComplete)
    }
}

extension ChangeBatch.Entry: Sendable where Item: Sendable {}
extension ChangeBatch: Sendable where Item: Sendable {}

extension Database {
    /// Returns the entries written under a prefix after `cursor`. Deletions are omitted.
    package func news<Item>(
        under key: DomainKey,
        after cursor: Timestamp,
        wait: Duration,
        _ item: (EntryPage.Entry) throws -> Item
    ) async throws -> ChangeBatch<Item> {
        try await news(under: [key], after: cursor, wait: wait, item)
    }

    /// Returns the entries written under several prefixes after `cursor`. Omits deletions and entries that `item` maps
    /// to nil.
    package func news<Item>(
        under keys: [DomainKey],
        after cursor: Timestamp,
        wait: Duration,
        _ item: (EntryPage.Entry) throws -> Item?
    ) async throws -> ChangeBatch<Item> {
        let changes = try await changes(in: keys.map(\.range), after: cursor, wait: wait)
        var entries: [ChangeBatch<Item>.Entry] = []
        for change in changes.entries {
            guard let entry = change.entry,
                let found = try item(EntryPage.Entry(key: change.key, entry: entry))
            else { continue }
            entries.append(.init(at: change.timestamp, item: found))
        }
        return ChangeBatch(entries, next: changes.next, isComplete: changes.isComplete)
    }
}
