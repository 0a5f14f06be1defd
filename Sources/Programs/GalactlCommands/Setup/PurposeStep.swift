import ArgumentParser

/// Chooses between the site and the key-value service alone.
struct PurposeStep: ParsableArguments {
    @Option(help: ArgumentHelp("site (the default), or key-value for a cluster without the site.", valueName: "word"))
    var serve: String?

    /// Returns whether the cluster is to have the site. Once that has a gateway, only the option changes the answer.
    func run(_ dialogue: Dialogue, _ installation: Installation) async throws -> Bool {
        let settings = try installation.settings()
        if serve == nil, settings.hasSite, settings["gateway", "url"] != nil { return true }
        let hasSite = try dialogue.ask(
            "Serve the site (donations and tickets) or only the key-value service: site or key-value",
            "--serve",
            serve,
            default: settings.hasSite ? "site" : "key-value",
            rule: "site or key-value"
        ) { ["site": true, "key-value": false][$0] }
        if !hasSite, settings.hasSite, try await installation.withCluster({ try await LedgerMode.fetch($0) }).hasMoney {
            throw Failure.failed(
                "This cluster has payments, whose callbacks, refunds and receipts need the site. Keep the site, which "
                    + "includes the key-value service, or use a new cluster."
            )
        }
        return hasSite
    }
}

extension SettingsFile {
    var hasSite: Bool { ![.flag(false), .text("false")].contains(self["site", "enabled"]) }
}
