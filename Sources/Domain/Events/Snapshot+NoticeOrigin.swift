package import DomainCore
package import DomainNotifications
package import KVStore

extension Snapshot {
    /// Returns the events' organization as the origin of a notice. Returns nil if the events belong to several
    /// organizations, and the email then comes from the site.
    package func noticeOrigin(of ids: [EventID]) async throws(TransactionError) -> NoticeOrigin? {
        let organizations = Set(try await events(ids).compactMap { $0?.organizationID })
        return organizations.count == 1 ? organizations.first.map { .organization($0) } : nil
    }
}
