import ArgumentParser
import Foundation
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct SetupFileTests {
    /// An installation in a temporary folder. Commands for services are only recorded.
    private final class Machine {
        let root = FileManager.default.temporaryDirectory.path + "/gala's setup \(UUID().uuidString)"
        var commands: [[String]] = []
        var fails: ([String]) -> Bool = { _ in false }

        var installation: Installation {
            Installation(root: root) { [self] command in
                commands.append(command)
                if fails(command) { return (false, "refused") }
                return ["cp", "install", "mv", "rm"].contains(command[0]) ? Installation.execute(command) : (true, "")
            }
        }

        init(cluster: String = "gala", node: Int = 1) throws {
            for folder in [Installation.folder, "/etc/caddy", "/var/lib/gala"] { try installation.createFolder(folder) }
            let settings =
                #"{"cluster": {"id": "\#(cluster)"}, "node": {"id": \#(node)}, "data": {"directory": "/var/lib/gala"}}"#
            try installation.write(settings, to: Installation.settingsFile)
            for name in ["a", "b", "c", "full", "new"] { try installation.createFolder("/srv/" + name) }
            for name in ["engine", "log"] { try installation.write("rehearsal", to: "/var/lib/gala/" + name) }
        }

        /// - Parameter terminal: Nil for a script.
        func setUpBackups(_ arguments: String..., terminal: Dialogue.Terminal? = nil) throws {
            commands = []
            try BackupStep.parse(arguments).run(Dialogue(terminal: terminal) { _ in }, installation) { _, _ in
                FolderStorage(self.root + "/destination")
            }
        }

        /// Returns the key file of the first destination, and of the second if there is one.
        func backupKeys() throws -> [String?] { try BackupServices.all(installation).map(\.keyFile) }

        /// Returns the names of `doctor`'s warnings about secrets.
        func warnings() throws -> [String] {
            try Doctor.secretFindings(of: installation).map { String($0.text.prefix { $0 != ":" }) }
        }

        deinit { try? FileManager.default.removeItem(atPath: root) }
    }

    private let move = LiveMove(
        rehearsalCluster: "gala",
        liveCluster: "live-1",
        archive: "/archive",
        stripe: StripeAccess(
            url: "https://stripe.example",
            secrets: .init(apiKey: "sk_live_1", callbackSecrets: ["whsec_1"]),
            isNewLedger: true
        )
    )

    @Test(arguments: 1...6) func anInterruptedSwitchLosesNothing(failingCommand: Int) throws {
        let machine = try Machine()
        let installation = machine.installation
        machine.commands = []
        machine.fails = { [unowned machine] _ in machine.commands.count == failingCommand }
        expectThrows(Failure.self) { try move.switchNode(installation) }
        expect(!installation.exists(StripeAccess.secretsFile))
        expect(!installation.exists("/etc/gala/first-start"))
        try move.switchNode(installation)
        for name in ["engine", "log"] {
            try expectEqual(installation.text("/archive/data/" + name), "rehearsal")
            expect(!installation.exists("/var/lib/gala/" + name))
        }
        try expectEqual(installation.settings()["cluster", "id"], .text("live-1"))
    }

    @Test(arguments: ["live-1", "another"]) func onlyTheRehearsalIsEverSetAside(cluster: String) throws {
        let machine = try Machine(cluster: cluster)
        machine.commands = []
        let isAccepted = (try? move.switchNode(machine.installation)) != nil
        expectEqual(isAccepted, cluster == "live-1")
        expectEmpty(machine.commands)
    }

    @Test func anotherNodeFollowsAndKeepsItsIdentity() throws {
        let first = try Machine().installation
        let second = try Machine(node: 2).installation
        try first.changeState { $0.move = move }
        try first.changeSettings { $0["site", "url"] = .text("https://give.example") }
        try move.switchNode(first)
        let file = try JSONEncoder().encode(SharedSettings(of: first))
        try JSONDecoder().decode(SharedSettings.self, from: file).apply(to: second)
        var expected = try first.settings()
        expected["node", "id"] = .number(2)
        try expectEqual(second.settings(), expected)
        expect(second.exists("/archive/data/log"))
        try expectEqual(StripeAccess.saved(in: second)?.secrets, move.stripe.secrets)
    }

    @Test(arguments: ["2.6.2": true, "v2.7.6 h1:x": true, "": true, "v2.8.0 h1:x": false, "v2.11.1": false])
    func onlyAnOldCaddyIsLimitedToHTTP1(version: String, isLimited: Bool) {
        let caddy = Caddy(installation: Installation { _ in (true, version) })
        expectEqual(caddy.protocolLimit(hasPeers: false).tls, isLimited ? ["alpn http/1.1"] : [])
    }

    @Test func caddyKeepsOtherSitesAndRestartsOnlyForAChange() throws {
        let machine = try Machine()
        try machine.installation.write("blog.example {\n}", to: "/etc/caddy/Caddyfile")
        for url in ["https://a.example", "https://a.example", "https://b.example"] {
            try Caddy(installation: machine.installation).serve(.init(url: url, hasLocalCertificate: false))
        }
        try expectEqual(
            machine.installation.text("/etc/caddy/Caddyfile"),
            "{\n\timport /etc/caddy/gala.d/*.options\n}\n\nblog.example {\n}\nimport /etc/caddy/gala.d/*.caddy\n"
        )
        expectEqual(machine.commands.count { $0 == ["systemctl", "restart", "caddy"] }, 2)
    }

    @Test func caddyKeepsTheOperatorsGlobalOptions() {
        let added = Caddy.addingGlobalOption("import x", to: "# Ours\n\n{ # all sites\n\tadmin off\n}\n")
        expectEqual(added, "# Ours\n\n{ # all sites\n\timport x\n\tadmin off\n}\n")
        expectEqual(Caddy.addingGlobalOption("import x", to: added), added)
    }

    @Test(arguments: [true, false]) func anUpdateIsKeptOnlyIfCaddyStarts(starts: Bool) throws {
        let machine = try Machine()
        let installation = machine.installation
        let files = ["/etc/caddy/Caddyfile", "/etc/caddy/gala.d/site.caddy"]
        for folder in ["/usr/bin", "/etc/caddy/gala.d"] { try installation.createFolder(folder) }
        for path in files + ["/usr/bin/caddy"] { try installation.write("# old", to: path, mode: 0o640) }
        try installation.changeState { $0.published = .init(url: "https://a.example", hasLocalCertificate: false) }
        machine.fails = { !starts && $0.contains("restart") }
        let update = Result { try Caddy(installation: installation).update() }
        if starts { try update.get() } else { expectThrows(Failure.self) { try update.get() } }
        for path in files { expectEqual(try installation.text(path) != "# old", starts, "\(path)") }
        expectEqual(Installation.execute(["stat", "--format=%a", machine.root + files[0]]).output, "640")
    }

    @Test(arguments: [true, false]) func eachMachineUsesAndTrustsOnlyThePresentMembers(hasTLS: Bool) throws {
        let first = try Machine().installation
        let second = try Machine(node: 2).installation
        try second.createFolder("/usr/bin")
        for path in ["/usr/bin/caddy", "/etc/caddy/Caddyfile", "/ca.pem"] { try second.write("", to: path) }
        for machine in [first, second] where hasTLS {
            try machine.changeSettings {
                for section in ["node", "http"] { $0[section, "certificate"] = .text("/node.pem") }
                $0["node", "authority"] = .text("/ca.pem")
                $0["cluster", "peers"] = .object(["2": .text("10.0.0.2:7101")])
            }
        }
        try first.changeSettings { $0["http", "trustedProxies"] = .list([.text("10.9.9.9")]) }
        try first.changeState { $0.published = .init(url: "https://a.example", hasLocalCertificate: false) }
        for third in ["10.0.0.3", "10.0.0.4"] {
            try first.changeState { $0.hosts = ["1": "10.0.0.1", "2": "10.0.0.2", "3": third] }
            let chosen = Machines.chosenProxies(try first.settings(), added: try first.state().addedProxies)
            try Machines(first).trust(chosen ?? [], isServed: true) { _ in }
            try SharedSettings(of: first).apply(to: second)
            let trusted = try second.settings()["http", "trustedProxies"]?.argument
            expectEqual(trusted, hasTLS ? "10.9.9.9,10.0.0.1,\(third),127.0.0.1" : "10.9.9.9,127.0.0.1")
            let upstreams = hasTLS ? "* 127.0.0.1:7001 10.0.0.1:7001 \(third):7001" : "127.0.0.1:7001"
            try expectEqual(second.text("/etc/caddy/gala.d/site.caddy")?.contains("reverse_proxy \(upstreams) {"), true)
        }
        try expectEqual(second.text("/etc/systemd/system/caddy.service.d/gala.conf")?.contains("Restart=always"), true)
    }

    @Test(arguments: [("1", "listed.example"), ("4", "asked.example")])
    func theAnsweringNodeIsNotKnownByItsListenAddress(id: String, host: String) {
        var settings = SettingsFile()
        settings["cluster", "peers"] = .object(["1": .text("listed.example:7101")])
        let nodes = [(id, "0.0.0.0:7101", "up"), ("2", "b.example:7101", "down"), ("3", "c.example:7101", "gone")]
            .map { ClusterView.Node(id: $0, address: $1, state: $2) }
        let view = ClusterView(cluster: "gala", answeredBy: id, nodes: nodes, partitions: [])
        expectEqual(
            Machines.hosts(in: view, from: "https://asked.example:7001", settings),
            [id: host, "2": "b.example"]
        )
    }

    @Test func aStoppedCaddyIsNotStartedOnlyToRemoveTheSite() throws {
        let machine = try Machine()
        machine.fails = { $0.contains("is-active") }
        try Caddy(installation: machine.installation).serve(nil)
        expectNotContains(machine.commands, ["systemctl", "restart", "caddy"])
    }

    @Test func aDestinationThatFailsIsNotKept() throws {
        let machine = try Machine()
        try machine.installation.write("secret\n", to: "/secret")
        try machine.setUpBackups(
            "--backup",
            "s3://b/p",
            "--s3-endpoint",
            "https://s3.example",
            "--s3-key-id",
            "id",
            "--s3-secret-file",
            machine.root + "/secret"
        )
        expectContains(machine.commands, ["systemctl", "enable", "gala-backup-follow"])
        machine.fails = { $0.contains("restart") }
        expectThrows(Failure.self) { try machine.setUpBackups("--backup", "/srv/full") }
        let settings = EnvironmentFile(try machine.installation.text("/etc/gala/backup/settings") ?? "")
        expectEqual(settings["BACKUP_DESTINATION"], "s3://b/p")
        expectEqual(settings["AWS_SECRET_ACCESS_KEY"], "secret")
        _ = try BackupCipher.key(inFile: machine.root + require(settings["BACKUP_KEY_FILE"]))
        expect(!machine.commands.contains { $0.suffix(2) == ["unfollow", "s3://b/p"] })
    }

    @Test func aNewDestinationGetsAKeyWhoseCopyMustBeConfirmed() throws {
        let machine = try Machine()
        machine.fails = { $0.contains("is-active") }
        try machine.setUpBackups("--second-backup", "/srv/b")
        try expectEqual(machine.backupKeys(), [BackupKey.file, BackupKey.file])
        let key = try machine.installation.text(BackupKey.file)
        for (answer, warnings) in [("no", ["backup-key"]), ("yes", []), ("no", [])] {
            try machine.setUpBackups(terminal: { prompt, _ in prompt.contains("copy of the key") ? answer : "" })
            try expectEqual(machine.warnings(), warnings)
        }
        try expectEqual(machine.installation.text(BackupKey.file), key)
    }

    @Test func anUnencryptedDestinationStaysSoUntilTheOperatorAsks() throws {
        let machine = try Machine()
        for folder in [BackupStep.folder, "/srv/old"] { try machine.installation.createFolder(folder) }
        try machine.installation.write("BACKUP_DESTINATION=/srv/old\n", to: BackupStep.folder + "/settings")
        try machine.setUpBackups("--second-backup", "/srv/new", "--backup-key-copied")
        try expectEqual(machine.backupKeys(), [nil, BackupKey.file])
        try expectEqual(machine.warnings(), ["backup-encryption"])
        try machine.setUpBackups("--encrypt-backups")
        try expectEqual(machine.backupKeys(), [BackupKey.file, BackupKey.file])
        try expectEmpty(machine.warnings())
    }

    @Test func aFolderWhoseDiskMayNotBeMountedIsNotCreated() throws {
        let machine = try Machine()
        try machine.installation.createFolder("/mnt/nas/gala")
        try machine.setUpBackups("--backup", "/mnt/nas/gala")
        try machine.installation.run("rm", "-r", machine.root + "/mnt/nas")
        let failures = [
            expectThrows(Failure.self) { try machine.setUpBackups() },
            expectThrows(Failure.self) { try machine.setUpBackups("--backup", "/mnt/nas/gala") },
            expectThrows(Failure.self) { try machine.setUpBackups("--backup", "/mnt/nas/other") },
            expectThrows(Failure.self) {
                try machine.setUpBackups("--backup", "/mnt/nas/other", terminal: { _, _ in "" })
            },
        ]
        for failure in failures { expectEqual(failure?.description.hasSuffix("create it, or mount its disk"), true) }
        expect(!machine.installation.exists("/mnt/nas"))
    }

    @Test func aLiveSiteBacksUpToItsOwnDiskOnlyIfTheOperatorNamesIt() throws {
        let machine = try Machine()
        let installation = machine.installation
        var destination: String? { try? BackupServices.all(installation).first?.destination }
        try machine.setUpBackups()
        try installation.write(#"{"apiKey": "rk_live_a", "callbackSecrets": []}"#, to: "/etc/gala/gateway.json")
        try installation.changeSettings {
            $0["gateway", "url"] = .text("https://gateway.example")
            $0["gateway", "secrets"] = .text("/etc/gala/gateway.json")
        }
        let failure = expectThrows(Failure.self) { try machine.setUpBackups() }
        expectContains(failure?.description ?? "", "--backup")
        expect(!machine.commands.contains { $0.contains("disable") || $0.contains("unfollow") })
        expectEqual(destination, BackupStep.localDestination)
        try machine.setUpBackups("--backup", BackupStep.localDestination)
        try machine.setUpBackups("--backup", "/srv/a")
        try machine.setUpBackups()
        expectEqual(destination, "/srv/a")
    }

    @Test func theClusterStopsExpectingExactlyTheDestinationsThatAreGivenUp() throws {
        let machine = try Machine()
        var unfollowed: [String?] { machine.commands.filter { $0.contains("unfollow") }.map(\.last) }
        machine.fails = { $0.contains("is-active") }
        try machine.setUpBackups("--backup", "/srv/a", "--second-backup", "/srv/b")
        expectContains(machine.commands, ["systemctl", "enable", "gala-backup-follow@second"])
        try machine.setUpBackups()
        expectEmpty(unfollowed)
        expect(machine.commands.contains(["systemctl", "restart", "gala-backup-follow@second"]))
        expectThrows(Failure.self) { try machine.setUpBackups("--second-backup", "/srv/a/") }
        try machine.setUpBackups("--backup", "/srv/b")
        expectEqual(unfollowed, ["/srv/a"])
        expect(!machine.installation.exists("/etc/gala/backup/settings@second"))
        try machine.setUpBackups("--second-backup", "/srv/c")
        try machine.setUpBackups("--second-backup", "none")
        expectEqual(unfollowed, ["/srv/c"])
    }
}
