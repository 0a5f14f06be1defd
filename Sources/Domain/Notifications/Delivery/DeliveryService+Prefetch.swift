import DomainAccounts
import DomainCore
import KVStore

extension DeliveryService {
    /// Fills a snapshot's cache for a batch of deliveries, so that its round trips do not grow with their number.
    func prefetch(_ ids: [DeliveryID], _ snapshot: Snapshot) async throws {
        let deliveries: [Delivery?] = try await snapshot.optionalRecords(at: ids.map(NotificationKeys.delivery))
        var keys: [DomainKey] = []
        var addresses: [String] = []
        var users: [UserID] = []
        for case let delivery? in deliveries where delivery.channel == .email {
            if let mail = delivery.mail { addresses.append(mail.address) }
            guard case .user(let user, let notification, _) = delivery.target else { continue }
            snapshot.expect([DomainKey.user(user), NotificationKeys.preferences(of: user), SiteOwners.key])
            keys.append(NotificationKeys.notification(notification, of: user))
            users.append(user)
        }
        if keys.isEmpty, addresses.isEmpty { return }
        let notifications: [Notification?] = try await snapshot.optionalRecords(at: keys)
        addresses += try await snapshot.users(users).compactMap { $0?.profile.email }
        snapshot.expect(addresses.map { MailboxStatus.key(MailboxID($0, mailTokens).address) })
        if let owner = try await snapshot.siteOwners().current { snapshot.expect(OrganizationIdentity.keys(of: owner)) }
        var mails: [PendingMail] = []
        for case let found? in notifications {
            guard let notice = templates[found.notice] else { continue }
            mails.append(PendingMail(notice: notice, subject: found.subject, user: found.user))
        }
        for prefetcher in templates.prefetchers { try await prefetcher.prefetch(for: mails, snapshot) }
    }
}
