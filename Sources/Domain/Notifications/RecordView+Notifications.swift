package import DomainCore
package import KVStore

extension RecordView {
    /// Returns nil if the user has stored none.
    package func noticePreferences(of user: UserID) async throws(TransactionError) -> NoticePreferences? {
        try await record(at: NotificationKeys.preferences(of: user))?.record
    }

    package func notification(_ id: NotificationID, of user: UserID) async throws(TransactionError) -> Notification? {
        try await record(at: NotificationKeys.notification(id, of: user))?.record
    }

    func delivery(_ id: DeliveryID) async throws(TransactionError) -> Delivery? {
        try await record(at: NotificationKeys.delivery(id))?.record
    }

    /// Returns all of a user's notifications, newest first.
    package func notifications(of user: UserID) -> ListCursor<Stored<Notification>, TransactionError> {
        all(under: NotificationKeys.inbox(of: user))
    }
}

extension Snapshot {
    /// Returns one element per user, in order.
    package func noticePreferences(of users: [UserID]) async throws(TransactionError) -> [NoticePreferences?] {
        try await optionalRecords(at: users.map(NotificationKeys.preferences(of:)))
    }
}
