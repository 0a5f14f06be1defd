import ArgumentParser
import Foundation
import Testing

@testable import GalactlBackup
@testable import GalactlKit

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
                return ["install", "mv"].contains(command[0]) ? Installation.execute(command) : (true, "")
            }
        }

        init(cluster: String = "gala", node: Int = 1) throws {
            for folder in [Installation.folder, "/etc/caddy", "/var/lib/gala"] { try installation.createFolder(folder) }
            let settings =
                #"{"cluster": {"id": "\#(cluster)"}, "node": {"id": \#(node)}, "data": {"directory": "/var/lib/gala"}}"#
            try installation.write(settings, to: Installation.settingsFile)
            for name in ["engine", "log"] { try installation.write("rehearsal", to: "/var/lib/gala/" + name) }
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
        #expect(throws: Failure.self) { try move.switchNode(installation) }
        #expect(!installation.exists(StripeAccess.secretsFile) && !installation.exists("/etc/gala/first-start"))
        try move.switchNode(installation)
        for name in ["engine", "log"] {
            #expect(try installation.text("/archive/data/" + name) == "rehearsal")
            #expect(!installation.exists("/var/lib/gala/" + name))
        }
        #expect(try installation.settings()["cluster", "id"] == .text("live-1"))
    }

    @Test(arguments: ["live-1", "another"]) func onlyTheRehearsalIsEverSetAside(cluster: String) throws {
        let machine = try Machine(cluster: cluster)
        machine.commands = []
        let isAccepted = (try? move.switchNode(machine.installation)) != nil
        #expect(isAccepted == (cluster == "live-1") && machine.commands.isEmpty)
    }

    @Test func anotherNodeFollowsAndKeepsItsIdentity() throws {
        let (first, second) = (try Machine().installation, try Machine(node: 2).installation)
        try first.changeState { $0.move = move }
        try first.changeSettings { $0["site", "url"] = .text("https://give.example") }
        try move.switchNode(first)
        let file = try JSONEncoder().encode(SharedSettings(of: first))
        try JSONDecoder().decode(SharedSettings.self, from: file).apply(to: second)
        var expected = try first.settings()
        expected["node", "id"] = .number(2)
        #expect(try second.settings() == expected && second.exists("/archive/data/log"))
        #expect(try StripeAccess.saved(in: second)?.secrets == move.stripe.secrets)
    }

    @Test(arguments: [true, false]) func policiesChangeOnlyBeforeRealMoney(isNewLedger: Bool) throws {
        let installation = try Machine().installation
        var access = move.stripe
        access.isNewLedger = isNewLedger
        try access.save(in: installation)
        let settings = try installation.settings()
        #expect(settings["payments", "feesBorneBy"]?.argument == (isNewLedger ? "recipient" : nil))
        #expect(settings["security", "secondFactor"]?.argument == (isNewLedger ? "admins" : nil))
    }

    @Test func caddyKeepsOtherSitesAndRestartsOnlyForAChange() throws {
        let machine = try Machine()
        try machine.installation.write("blog.example {\n}", to: "/etc/caddy/Caddyfile")
        for url in ["https://a.example", "https://a.example", "https://b.example"] {
            try Caddy(installation: machine.installation).serve(.init(url: url, hasLocalCertificate: false))
        }
        #expect(
            try machine.installation.text("/etc/caddy/Caddyfile")
                == "blog.example {\n}\nimport /etc/caddy/gala.d/*.caddy\n"
        )
        #expect(machine.commands.count { $0 == ["systemctl", "restart", "caddy"] } == 2)
    }

    @Test func aStoppedCaddyIsNotStartedOnlyToRemoveTheSite() throws {
        let machine = try Machine()
        machine.fails = { $0.contains("is-active") }
        try Caddy(installation: machine.installation).serve(nil)
        #expect(!machine.commands.contains(["systemctl", "restart", "caddy"]))
    }

    @Test func aDestinationThatFailsIsNotKept() throws {
        let machine = try Machine()
        func choose(_ arguments: String...) throws {
            try BackupStep.parse(arguments).run(Dialogue(terminal: nil) { _ in }, machine.installation)
        }
        try machine.installation.write("secret\n", to: "/secret")
        try choose(
            "--backup",
            "s3://b/p",
            "--s3-endpoint",
            "https://s3.example",
            "--s3-key-id",
            "id",
            "--s3-secret-file",
            machine.root + "/secret"
        )
        #expect(machine.commands.contains(["systemctl", "enable", "gala-backup-follow"]))
        machine.fails = { $0.contains("restart") }
        #expect(throws: Failure.self) { try choose("--backup", "/srv/full") }
        let settings = EnvironmentFile(try machine.installation.text("/etc/gala/backup/settings") ?? "")
        #expect(settings["BACKUP_DESTINATION"] == "s3://b/p" && settings["AWS_SECRET_ACCESS_KEY"] == "secret")
        _ = try BackupCipher.key(inFile: machine.root + #require(settings["BACKUP_KEY_FILE"]))
    }
}
