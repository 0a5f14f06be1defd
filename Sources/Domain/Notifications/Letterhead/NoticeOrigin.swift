import DomainAccounts
import DomainCalendar
package import DomainCore
package import KVStore

/// The organization that a notification comes from.
package enum NoticeOrigin: Sendable {
    /// The zone, such as an event's, replaces the organization's.
    case organization(OrganizationID, timeZone: String? = nil)
    /// The origin of another record, such as the gift that a payment is for.
    case sameAs(NoticeSubject)
}

/// A capability that knows which organization the notifications about its records come from.
package protocol NoticeOriginProvider: Capability {
    /// Returns nil for another capability's subject, and if the notification comes from the site.
    static func origin(of subject: NoticeSubject, for user: UserID, _ snapshot: Snapshot) async throws -> NoticeOrigin?
}

/// The sender of a notification, as it is now.
struct NoticeSender: Sendable {
    let letterhead: Letterhead
    let zone: NamedTimeZone
    private let site: SiteIdentity
    private let identity: OrganizationIdentity?

    /// - Parameter organization: Nil for the site's own notifications.
    init(_ organization: OrganizationID?, timeZone: String? = nil, _ snapshot: Snapshot) async throws {
        site = try await snapshot.site()
        var issuer = site.owner
        if let organization, organization != issuer?.id { issuer = try await snapshot.identity(of: organization) }
        identity = site.issuer(for: issuer)
        letterhead = Letterhead(issuer, on: site)
        zone = NamedTimeZone(storedOrUTC: timeZone ?? letterhead.timeZone ?? site.owner?.profile.timeZone)
    }

    var replyTo: String? { identity?.profile.contactEmail }

    /// Returns the name in `From`. The address stays the site's, which its DKIM key covers.
    ///
    /// - Parameter configured: The name in `mail.from`.
    func displayName(or configured: String) -> String {
        guard let identity else { return configured }
        let name = String(identity.name.prefix(60))
        if identity.id == site.owner?.id { return name }
        // Anybody can name an organization, so its name never stands alone.
        return "\(name) via \(site.owner == nil && !configured.isEmpty ? configured : site.name)"
    }
}

extension TemplateCatalog {
    /// - Parameter known: The organization that the email's content names. It replaces that of the subject.
    func sender(
        of subject: NoticeSubject,
        for user: UserID?,
        or known: OrganizationID? = nil,
        _ snapshot: Snapshot
    ) async throws -> NoticeSender {
        guard let user else { return try await NoticeSender(known, snapshot) }
        for provider in origins {
            switch try await provider.origin(of: subject, for: user, snapshot) {
            case .organization(let id, let zone): return try await NoticeSender(known ?? id, timeZone: zone, snapshot)
            case .sameAs(let other): return try await sender(of: other, for: user, or: known, snapshot)
            case nil: continue
            }
        }
        return try await NoticeSender(known, snapshot)
    }
}
