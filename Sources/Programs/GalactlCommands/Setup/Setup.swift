import ArgumentParser
import FoundationEssentials
import Glibc
import NIOHTTP1

struct Setup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup",
        abstract: "Turn the installed package into a site with HTTPS, mail, payments and backups.",
        discussion: """
            Asks for what the options leave open, tries each answer, writes the files, restarts the node, and prints \
            a link to the first-run page. Repeat it to change an answer, or with a live key to end a rehearsal; saved \
            answers are the defaults. Secrets come from the terminal, or from the first line of a file.

            With --serve key-value, the cluster has no site, and needs no mail server or Stripe account.

            EXAMPLES
              galactl setup
              galactl setup --serve key-value
              galactl setup --no-input --stripe-key-file live.key --go-live
              galactl setup --share
              galactl setup --replace-secrets
              galactl setup --from other-nodes.json
            """
    )

    @OptionGroup var purpose: PurposeStep
    @OptionGroup(title: "Address") var address: AddressStep
    @OptionGroup(title: "Mail") var mail: MailStep
    @OptionGroup(title: "Stripe") var stripe: StripeStep
    @OptionGroup(title: "First admin") var firstAdmin: AdminStep
    @OptionGroup(title: "Backups") var backups: BackupStep
    @Option(help: ArgumentHelp("Only apply the file that the set-up has written on another node.", valueName: "file"))
    var from: String?
    @Flag(help: "With --from: apply the file even if this machine's settings are newer.")
    var force = false
    @Flag(help: "Only write this node's present settings and secrets to the file for --from.")
    var share = false
    @Flag(help: "After a disk was lost: only replace the keys and the password that Gala makes, and list the others.")
    var replaceSecrets = false
    @Flag(help: "Only rewrite Caddy's configuration from the saved answers. An upgrade of the package does this.")
    var updateProxy = false
    @Flag(help: "Ask nothing, as without a terminal: use the options and the saved answers.")
    var noInput = false

    func validate() throws {
        if share, from != nil {
            throw ValidationError("--from and --share are mutually exclusive")
        }
        if replaceSecrets, share || updateProxy || from != nil {
            throw ValidationError("--replace-secrets cannot be combined with --from, --share or --update-proxy")
        }
        if replaceSecrets, backups.backupKeyCopied {
            throw ValidationError("--replace-secrets makes a new key: copy it, and use --backup-key-copied afterwards")
        }
        if force, from == nil { throw ValidationError("--force needs --from") }
    }

    func run() async throws {
        guard geteuid() == 0 else { throw Failure.failed("the set-up changes this machine's services: use sudo") }
        let installation = Installation()
        _ = try installation.settings()
        try installation.lock()
        if updateProxy { return try Caddy(installation: installation).update() }
        if share { return Console.write(try writeSharedSettings(installation) + "\n") }
        if let from {
            guard let shared: SharedSettings = try installation.read(from) else {
                throw Failure.usage("--from must name a file that exists")
            }
            if !force { try shared.requireCurrent(for: installation) }
            try await follow(shared, installation)
            return Console.write("This node runs with the new settings. Delete \(from), which holds secrets.\n")
        }
        let terminal: Dialogue.Terminal = Dialogue.standardInput
        let dialogue = Dialogue(terminal: noInput || isatty(STDIN_FILENO) == 0 ? nil : terminal)
        if replaceSecrets { return try await replaceOwnSecrets(dialogue, installation) }
        try await run(dialogue, installation)
    }

    private func replaceOwnSecrets(_ dialogue: Dialogue, _ installation: Installation) async throws {
        let view = try await installation.withCluster { try ClusterView(await $0.request(.GET, "/v1/cluster")) }
        try await SecretReplacement(installation: installation, say: dialogue.say).run {
            try await ServiceKey.replaceAll(installation, say: dialogue.say)
        }
        if view.nodes.count(where: { $0.state != "gone" }) > 1 {
            dialogue.say("\nThe other nodes accept the old secrets, and refuse the new ones, until they have them.")
            dialogue.say(try writeSharedSettings(installation))
        }
        if let names = try installation.state().exposedSecrets?.namesInUse(installation), !names.isEmpty {
            dialogue.say("\nGala cannot replace these secrets. `galactl doctor` warns until you have replaced them:")
            for name in names { dialogue.say("  " + name) }
        }
        if installation.exists(BackupKey.file) {
            dialogue.say("")
            try BackupKey.confirmCopy(of: BackupKey.file, isCopied: false, dialogue, installation)
        }
    }

    /// The node has its settings even if Caddy gets no certificate, so that is only a warning.
    private func follow(_ shared: SharedSettings, _ installation: Installation) async throws {
        let say = Dialogue(terminal: nil).say
        let start = Date()
        guard let site = try shared.apply(to: installation, say: say) else { return }
        for line in try await Machines(installation).report() { say(line) }
        if address.skipAddressCheck { return }
        say("Waiting for this machine's certificate, for up to a minute.")
        do {
            let advice = "Keep this machine out of the DNS for now. The other machines must reach its port 80."
            try await AddressStep.awaitCertificate(
                of: site,
                at: "127.0.0.1",
                since: start,
                installation,
                advice: advice
            )
            say("ok This machine serves \(site.url) with a valid certificate. Add its address to that name in the DNS.")
        } catch let failure as Failure {
            say("!! On this machine, \(failure)")
        }
    }

    private func run(_ dialogue: Dialogue, _ installation: Installation) async throws {
        if let move = try installation.state().move { try await goLive(move, dialogue, installation) }
        guard installation.isRunning("gala") else {
            throw Failure.failed("The node is not running. Run: sudo systemctl start gala")
        }
        let response = try await installation.withCluster { try await $0.request(.GET, "/v1/cluster") }
        let view = try ClusterView(response)

        let hasPeers = view.nodes.count { $0.state != "gone" } > 1
        let hosts = Machines.hosts(in: view, from: response.endpoint, try installation.settings())
        try installation.changeState { $0.hosts = hosts }
        let hasSite = try await purpose.run(dialogue, installation)

        let site = try await dialogue.step("1. Address") { try await address.run(dialogue, installation) }
        guard hasSite else { return try await finishWithoutSite(at: site, hasPeers: hasPeers, dialogue, installation) }
        let email = try await dialogue.step("2. Mail") { try await mail.run(site: site.url, dialogue, installation) }
        let (access, endsRehearsal) = try await dialogue.step("3. Stripe") {
            try await stripe.run(site: site.url, dialogue, installation)
        }
        try installation.changeSettings { $0["site", "enabled"] = nil }
        if endsRehearsal {
            try await goLive(LiveMove.prepare(access, installation), dialogue, installation)
        } else {
            try access.save(in: installation)
            try installation.restart("gala")
        }
        // The node becomes public only now that the built-in test gateway is off.
        try await publish(site.caddy, dialogue, installation)
        let admin = try await dialogue.step("4. First admin") {
            try await firstAdmin.run(email: email, dialogue, installation)
        }
        try await setUpBackups("5. Backups", dialogue, installation)

        if hasPeers { dialogue.say("\n" + (try shareSite(installation))) }
        dialogue.say(
            access.isLive
                ? "\nThe site takes real money. `sudo galactl doctor --strict` lists what is left to do."
                : "\nThe site is a rehearsal: no real money moves. To go live, run this command again with a live key."
        )
        if access.isLive { dialogue.say("Admins need an authenticator app, which they add when they sign in.") }
        dialogue.say(try await lastStep(at: site.url, for: admin, installation))
    }

    private func finishWithoutSite(
        at address: (url: String, caddy: Caddy.Site?),
        hasPeers: Bool,
        _ dialogue: Dialogue,
        _ installation: Installation
    ) async throws {
        try installation.changeSettings { $0["site", "enabled"] = .flag(false) }
        try installation.restart("gala")
        // The node becomes public only now that sign-up is off.
        try await publish(address.caddy, dialogue, installation)
        let admin = try await dialogue.step("2. First admin") {
            let email = try mail.askEmail(dialogue, installation)
            try installation.changeState { $0.email = email }
            return try await firstAdmin.run(email: email, dialogue, installation)
        }
        try await setUpBackups("3. Backups", dialogue, installation)
        if hasPeers { dialogue.say("\n" + (try shareSite(installation))) }
        dialogue.say("\nThe cluster runs without the site. `sudo galactl doctor --strict` lists what is left to do.")
        dialogue.say("Sign in as \(admin) to create a namespace and its API key:\n  \(address.url)/console/namespaces")
    }

    private func setUpBackups(_ title: String, _ dialogue: Dialogue, _ installation: Installation) async throws {
        try await dialogue.step(title) {
            try await ServiceKey.provideAll(installation, say: dialogue.say)
            try backups.run(dialogue, installation)
        }
        try await ServiceKey.offerToRevokeOthers(dialogue, installation)
        let view = try await installation.withCluster { try ClusterView(await $0.request(.GET, "/v1/cluster")) }
        if view.nodes.count(where: { $0.state != "gone" }) > 1 { dialogue.say(BackupStep.adviceForClusters) }
    }

    private func publish(_ site: Caddy.Site?, _ dialogue: Dialogue, _ installation: Installation) async throws {
        try Caddy(installation: installation).publish(site)
        guard site != nil else { return }
        for line in try await Machines(installation).report() { dialogue.say(line) }
    }

    private func goLive(_ move: LiveMove, _ dialogue: Dialogue, _ installation: Installation) async throws {
        dialogue.say("Going live. If this is interrupted, run the command again.")
        try move.switchNode(installation)
        try installation.restart("gala")
        let missing = try await move.missingNodes(installation)
        guard missing.isEmpty else {
            dialogue.say(try shareSite(installation))
            throw Failure.failed("waiting for \(missing.joined(separator: ", ")); then run this command here again")
        }
        try await move.finish(installation)
        dialogue.say("ok The ledger is new, and everybody must sign in again. The rehearsal is in \(move.archive).")
        if let notice = move.notice { dialogue.say(notice) }
        try await LiveMove.offerResumption(dialogue, installation)
    }

    /// Writes the file for the other nodes, and returns the instructions.
    private func writeSharedSettings(_ installation: Installation) throws -> String {
        try installation.write(json: SharedSettings(of: installation), to: SharedSettings.file)
        return """
            Copy \(SharedSettings.file), which holds secrets, to each other node. On one node at a time, run:
              sudo galactl setup --from other-nodes.json
            """
    }

    /// Like ``writeSharedSettings(_:)``, with the steps for Caddy and the DNS.
    private func shareSite(_ installation: Installation) throws -> String {
        let copy = try writeSharedSettings(installation)
        guard let site = try installation.state().published else { return copy }
        return """
            \(copy)
            Install Caddy there first. Repeat the set-up and this step whenever a node joins or leaves.

            The site outlives a machine only if \(site.host) leads to the others too, and Gala cannot change the DNS:
            add an A or AAAA record for each machine once it has its certificate. If a machine falls silent, a page that
            is loading from it hangs until the visitor tries again, and some clients wait two minutes before they try
            the next address. To shorten that, you need a DNS service with health checks, or a load balancer.
            """
    }

    private func lastStep(at url: String, for admin: String, _ installation: Installation) async throws -> String {
        struct Site: Decodable {
            let kind: String
            let organizationId: String?
        }
        struct Link: Decodable { let path: String }

        let approval = "A platform that collects money for independent charities needs Stripe's approval."
        return try await installation.withCluster { cluster in
            let site = try await cluster.request(.GET, "/v1/site").decoded(Site.self)
            guard site.organizationId == nil else {
                return (site.kind == "charity" ? "" : approval + "\n") + "The site is at \(url)"
            }
            let link = try await cluster.request(.POST, "/v1/site/setup-link", isSafeToRetry: true).decoded(Link.self)
            return """
                \(approval)
                To run one, go to \(url)/console/site instead of the link below.

                Open this link within 24 hours, and sign in as \(admin) to name your charity and its first cause:
                  \(url)\(link.path)
                """
        }
    }
}
