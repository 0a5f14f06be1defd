package import DomainCore
package import DomainNotifications
package import KVStore

extension Snapshot {
    /// Returns nil for the events of several organizations: mail about them comes from the site.
    package func noticeOrigin(of ids: [EventID]) async throws(TransactionError) -> NoticeOrigin? {
        let organizations = Set(try await events(ids).compactMap { $0?.organizationID })
        return organizations.count == 1 ? organizations.first.map { .organization($0) } : nil
    }
}
