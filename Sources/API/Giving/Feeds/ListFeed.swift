package import APISiteServices
package import KVStore

/// Follows a list for one client from a cursor. Delivers each entry once, in commit order, on any node.
package struct ListFeed<Item: Sendable> {
    /// The maximum duration of a feed. The client then reconnects, which revalidates its token.
    private static var maxDuration: Duration { .minutes(15) }

    package let news: @Sendable (_ after: Timestamp) async throws -> ChangeBatch<Item>

    package init(news: @escaping @Sendable (_ after: Timestamp) async throws -> ChangeBatch<Item>) {
        self.news = news
    }

    /// A batch of entries with their cursors, and the timestamp up to which the batch is complete.
    package struct Batch {
        package let entries: [(item: Item, cursor: FeedCursor)]
        package let next: Timestamp
    }

    /// Follows the list until the task is cancelled or the maximum duration has passed.
    ///
    /// - Parameter deliver: Called for each non-empty batch.
    package func follow(from cursor: FeedCursor, _ deliver: (Batch) async throws -> Void) async throws {
        let clock = ContinuousClock()
        let end = clock.now + Self.maxDuration
        var cursor = cursor
        while !Task.isCancelled, clock.now < end {
            let found = try await news(cursor.after)
            var entries: [(item: Item, cursor: FeedCursor)] = []
            var commit = Timestamp.zero
            var index = 0
            for entry in found.entries {
                index = entry.at == commit ? index + 1 : 0
                commit = entry.at
                if !cursor.covers(entry.at, index) { entries.append((entry.item, FeedCursor(entry.at, entry: index))) }
            }
            if !entries.isEmpty { try await deliver(Batch(entries: entries, next: found.next)) }
            cursor = FeedCursor(max(found.next, cursor.commit))
        }
    }
}
