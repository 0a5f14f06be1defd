import APISiteServices
import KVStore

/// The set-up checks that the site names its owner and has its legal pages, and that it may collect money for others.
extension SiteRoutes {
    /// Bounds the reads of one check.
    private static let checkedEvents = 200

    func setupChecks() async -> [SetupCheck] {
        do {
            let snapshot = try await platform.services.database.snapshot()
            let site = try await snapshot.site()
            return [Self.legalPages(of: site), try await pooling(on: site, snapshot)]
        } catch {
            return [SetupCheck("site-owner", .warning, "the site's owner cannot be read now: try again")]
        }
    }

    private static func legalPages(of site: SiteIdentity) -> SetupCheck {
        guard let owner = site.owner else {
            return SetupCheck(
                "site-owner",
                .warning,
                "the site names no charity or operator: choose one at /console/site"
            )
        }
        let pages = [
            ("contact details", site.contactPath), ("privacy notice", site.privacyPath),
            ("refund policy", site.refundsPath),
        ]
        let missing = pages.filter { $0.1 == nil }.map(\.0).joined(separator: ", ")
        if missing.isEmpty {
            return SetupCheck("site-owner", .ok, "the site names \(site.name) and has its legal pages")
        }
        return SetupCheck(
            "site-owner",
            .warning,
            "the site lacks what card networks require (\(missing)): complete /organizations/\(owner.id)/profile"
        )
    }

    /// Warns if the site's one Stripe account collects real money for other organizers without Stripe's approval.
    private func pooling(on site: SiteIdentity, _ snapshot: Snapshot) async throws -> SetupCheck {
        guard platform.payments.hasGateway, await !platform.payouts.isTestMode else {
            return SetupCheck("pooling", .ok, "the site collects no real money")
        }
        if platform.configuration.settings[.poolingApproved] {
            return SetupCheck("pooling", .ok, "site.poolingApproved says that Stripe allows collecting for others")
        }
        guard try await snapshot.poolsMoney(owner: site.owner?.id, limit: Self.checkedEvents) else {
            return SetupCheck("pooling", .ok, "recent events hold money for at most one organizer")
        }
        return SetupCheck(
            "pooling",
            .warning,
            "this Stripe account collects money for other organizers. A platform for independent charities needs "
                + "Stripe's approval: obtain it, then set site.poolingApproved to true"
        )
    }
}
