package import DomainCore
package import KVStore

extension Snapshot {
    /// Counts a user's unread notifications, up to `limit`, without rendering them.
    ///
    /// It reads at most five pages, so the count is too low if most of the newest notifications are not shown in the
    /// inbox.
    package func unreadNotifications(of user: UserID, limit: Int) async throws(TransactionError) -> Int {
        let lastRead = try await record(ReadMarks.self, at: NotificationKeys.readMarks(of: user))?.record.last
        var count = 0
        var cursor = ListCursor(pageSize: PageRequest.usualLimit) { request throws(TransactionError) in
            try await records(Notification.self, under: NotificationKeys.inbox(of: user), request)
        }
        for _ in 0..<5 {
            guard let page = try await cursor.nextPage() else { break }
            let unread = page.items.prefix { item in lastRead.map { item.record.id > $0 } ?? true }
            count += unread.count { $0.record.isListed }
            if unread.count < page.items.count || count >= limit { break }
        }
        return min(count, limit)
    }
}
