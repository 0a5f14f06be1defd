import APIRequestHandling
import KVStore

/// Gives the routes that administer the cluster their access to the site: its test mode and its set-up checks.
struct PlatformHooks: SiteHooks {
    let platform: Platform

    var isTestMode: Bool { platform.payments.ledger.lastKnownMode == .test }

    var settingProblems: [ProblemKind] { [.otherOrganizers, .payoutsOpen] }
    var resetProblems: [ProblemKind] { [.payoutsOpen] }

    func setupChecks(hasSite: Bool) async -> [SetupCheck] {
        let checks = hasSite ? siteChecks : await checksWithoutSite()
        return checks + [proxyCheck]
    }

    private var proxyCheck: SetupCheck {
        guard let host = platform.registry[UnlistedProxies.self].recent else {
            return SetupCheck("client-addresses", .ok, "no unlisted proxy has forwarded a request in the last hour")
        }
        let detail = """
            \(host) has sent a forwarding header, but is not in http.trustedProxies, so its clients share one limit: \
            list it and restart the node, but only if it is your own proxy
            """
        return SetupCheck("client-addresses", .warning, detail)
    }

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
            ).tolerated(),
        ]
    }
}
