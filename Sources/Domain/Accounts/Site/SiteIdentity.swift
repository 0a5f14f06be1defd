package import DomainCore
package import KVStore

/// The identity of the site's owner. Pages, emails and documents take their name, logo, colour and legal links from it.
package struct SiteIdentity: Hashable, Sendable {
    /// The charity, or the operator of a platform.
    package let owner: OrganizationIdentity?
    /// Whether the site raises money for its owner alone.
    package let isCharity: Bool

    /// A platform that has not named its operator.
    package static let unnamed = SiteIdentity(owner: nil, isCharity: false)

    package init(owner: OrganizationIdentity?, isCharity: Bool) {
        self.owner = owner
        self.isCharity = isCharity
    }

    package var charity: OrganizationID? { isCharity ? owner?.id : nil }

    package var name: String { owner?.name ?? "Gala" }

    /// Returns the organization in whose name a page, email or document appears.
    package func issuer(for organization: OrganizationIdentity?) -> OrganizationIdentity? { organization ?? owner }

    private var profile: OrganizationProfile? { owner.map { identity in identity.profile } }

    package var contactPath: String? {
        (profile?.contactEmail ?? profile?.address) == nil ? nil : "/contact"
    }
    package var privacyPath: String? { profile?.hasPrivacyNotice == true ? "/privacy" : nil }
    package var termsPath: String? { profile?.hasTerms == true ? "/terms" : nil }
    package var refundsPath: String? { profile?.hasRefundPolicy == true ? "/refunds" : nil }
}

extension Snapshot {
    package func site() async throws(TransactionError) -> SiteIdentity {
        let owners = try await siteOwners()
        guard let id = owners.current else { return .unnamed }
        return SiteIdentity(owner: try await identity(of: id), isCharity: owners.charity != nil)
    }
}
