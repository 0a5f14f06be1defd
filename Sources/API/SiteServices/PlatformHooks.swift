import APIRequestHandling
import KVStore

/// Gives the routes that administer the cluster their access to the site: its test mode and its set-up checks.
struct PlatformHooks: SiteHooks {
    let platform: Platform

    var isTestMode: Bool { get async { await platform.payments.ledger.lastKnownMode == .test } }

    var settingProblems: [ProblemKind] { [.otherOrganizers, .payoutsOpen] }
    var resetProblems: [ProblemKind] { [.payoutsOpen] }

    func setupChecks(hasSite: Bool) async -> [SetupCheck] { hasSite ? siteChecks : await checksWithoutSite() }

    private var levelCheck: SetupCheck {
        SetupCheck("feature-level", .ok, "the cluster is at feature level \(platform.services.database.level)")
    }

    private func checksWithoutSite() async -> [SetupCheck] {
        // A node with the site may have taken a payment since this one started.
        let hasPayments = (try? await platform.payments.ledger.hasReceivedMoney()) == true
        return [
            levelCheck,
            hasPayments
                ? SetupCheck(
                    "site",
                    .failed,
                    "the cluster has payments: remove site.enabled, or this node cannot restart"
                )
                : SetupCheck("site", .ok, "it is off, and needs no mail server or gateway"),
        ]
    }

    private var siteChecks: [SetupCheck] {
        [
            levelCheck,
            SetupCheck(
                "site",
                platform.site.lowercased().hasPrefix("https://"),
                ok: "links point to \(platform.site)",
                warning: "links point to \(platform.site), without TLS: set site.url to the public https:// address"
            ),
            SetupCheck(
                "client-addresses",
                platform.policy.knowsClientAddresses,
                ok: "http.trustedProxies is set",
                warning: "declined cards are not limited per client: set http.trustedProxies, to [] without a proxy"
            ),
            SetupCheck(
                "listing",
                platform.policy.listsApprovedOnly,
                ok: "the start page lists approved organizers only",
                warning: "anybody who signs up can appear on the start page: set events.listing to approved"
            ),
        ]
    }
}
