import DomainAccounts
package import DomainConfiguration
import DomainCore
import DomainEvents
import DomainPayments
import KVStore

extension CharitiesCapability: SettingsProvider {
    package static let settings: [any AnySetting] = [
        Setting.siteOrganization, Setting.siteOperator, Setting.poolingApproved,
    ]
}

extension Setting where Value == Bool {
    package static let poolingApproved = Setting(
        "site.poolingApproved",
        default: false,
        summary: "Whether Stripe has approved that this account collects money for others. It only ends a warning."
    )
}

extension Setting where Value == String {
    package static let siteOrganization = Setting(
        organization: "site.organization",
        SiteCharityHook(),
        summary: "The one charity that owns this site and its Stripe account. Empty for a platform."
    )

    package static let siteOperator = Setting(
        organization: "site.operator",
        SiteOperatorHook(),
        summary: "The organization whose name, logo, colour, contact details and legal texts a platform shows."
    )

    private init(organization name: String, _ hook: any SettingHook, summary: String) {
        self.init(
            name,
            default: "",
            form: .text,
            rule: "must be the id of an organization, or empty",
            summary: summary,
            hook: hook,
            decode: { $0.text == "" ? "" : $0.organization?.description },
            encode: { .text($0) }
        )
    }
}

extension SettingValue {
    var organization: OrganizationID? { (text ?? integer?.description).flatMap { OrganizationID($0) } }
}

private struct SiteOperatorHook: SettingHook {
    func prepare(for value: SettingValue?, _ services: Services) async throws {
        try await services.requireSiteOwner(value?.organization)
    }

    func apply(_ value: SettingValue?, by user: UserID?, in txn: Transaction) async throws {
        var owners = try await txn.siteOwners()
        owners.platformOperator = value?.organization
        txn.save(owners)
    }
}

/// Applies `site.organization`. A charity is refused while another organizer has an open event or money on the site.
/// Any change is refused while the present charity has an open payout. The money of a former charity is recorded as
/// banked, and the new charity is approved as an organizer. A former charity keeps its approval.
private struct SiteCharityHook: SettingHook {
    /// The number of newest events that the transaction checks again, to catch those created during `prepare`.
    private static let recheckedEvents = 20

    func prepare(for value: SettingValue?, _ services: Services) async throws {
        let charity = value?.organization
        try await services.requireSiteOwner(charity)
        let snapshot = try await services.database.snapshot()
        let former = try await snapshot.siteCharity()
        guard charity != former else { return }
        if let charity { try await snapshot.requireNoOrganizer(besides: charity) }
        if let former { try await services.bankFunds(of: former) }
    }

    func apply(_ value: SettingValue?, by user: UserID?, in txn: Transaction) async throws {
        var owners = try await txn.siteOwners()
        guard owners.charity != value?.organization else { return }
        owners.charity = value?.organization
        txn.save(owners)
        guard let charity = owners.charity else { return }
        for event in try await txn.newestEvents(limit: Self.recheckedEvents) where event.organizationID != charity {
            try event.requireEnded()
        }
        guard try await !txn.isApproved(charity) else { return }
        let managers = try await txn.staff(of: charity, atLeast: .manager, for: .standingGrant).map(\.user)
        guard let approver = user ?? managers.first else { return }
        txn.put(
            OrganizerApproval(charity, by: approver, since: try await txn.now()),
            at: OrganizerApproval.key(charity)
        )
    }
}

extension Transaction {
    /// Stores the site's owners, and deletes the set-up link if the site has an owner. The link must not become usable
    /// again if the site loses that owner.
    fileprivate func save(_ owners: SiteOwners) {
        put(owners, at: SiteOwners.key)
        if owners.current != nil { delete(SetupLink.key) }
    }
}

extension Services {
    /// Checks that the organization exists. Organizations are never deleted, so the check need not be part of the
    /// transaction.
    fileprivate func requireSiteOwner(_ id: OrganizationID?) async throws {
        guard let id, try await database.snapshot().organization(id) == nil else { return }
        throw DomainError.invalid("/value", "unknown-organization", "must be the id of an organization that exists")
    }
}
