import DomainAccounts
import DomainConfiguration
import DomainCore

/// Checks that ``SiteOwners`` and the settings agree, and that the organizations exist.
struct SiteRule: GlobalVerificationRule {
    private static let name = "site"

    private var stored = SiteOwners()
    private var configured = SiteOwners()

    mutating func check(_ entry: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch entry.table {
        case .siteOwners:
            stored = try entry.record()
            return [stored.charity, stored.platformOperator].compactMap(\.self).map { id in
                Expectation(Self.name, .organization(id), "organization \(id), which owns the site,") {
                    (_: Organization) in true
                }
            }
        case .configuration:
            var key = entry.key
            guard try key.number() == 0 else { return [] }
            let state: ConfigurationState = try entry.record()
            configured.charity = state[Setting.siteOrganization.name]?.value?.organization
            configured.platformOperator = state[Setting.siteOperator.name]?.value?.organization
            return []
        default: return nil
        }
    }

    /// Combines the results of two parts of the scan. Each of the two rows is seen by only one instance of the rule.
    mutating func merge(_ later: SiteRule, _ report: inout VerificationReport) {
        if later.stored.current != nil { stored = later.stored }
        if later.configured.current != nil { configured = later.configured }
    }

    func conclude(_ report: inout VerificationReport) {
        if stored.charity != configured.charity || stored.platformOperator != configured.platformOperator {
            report.breach(Self.name, "the site's owners differ from site.organization and site.operator")
        }
    }
}
