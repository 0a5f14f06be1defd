package import APISiteServices
import KVStore

/// The organization behind a cause or event, for the partial `organizer-byline`. The view's field is `organizer`.
package struct OrganizerByline: Sendable {
    let name: String
    let address: String
    package let logo: String?
    let privacy: String?
    let terms: String?
    let refunds: String?
    let color: BrandColor?
    let timeZone: String?

    package init(_ identity: OrganizationIdentity) {
        name = identity.name
        address = identity.path
        logo = identity.profile.logo.map { "/o/\(identity.id)/logo?v=\($0)" }
        privacy = identity.profile.hasPrivacyNotice ? identity.path + "/privacy" : nil
        terms = identity.profile.hasTerms ? identity.path + "/terms" : nil
        refunds = identity.profile.hasRefundPolicy ? identity.path + "/refunds" : nil
        color = identity.profile.color
        timeZone = identity.profile.timeZone
    }

    /// Returns nil, without a read, for a personal event.
    package init?(_ event: Event, _ platform: Platform) async throws {
        guard let id = event.namedOrganization,
            let identity = try await platform.services.database.snapshot().identity(of: id)
        else { return nil }
        self.init(identity)
    }
}
