import ArgumentParser
import Domain
import Foundation
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

/// Every procedure gives a node the cluster's present settings, and nothing that is another node's own.
@Suite struct SettingsTemplateTests {
    private let fixture: SettingsFixture

    init() throws { fixture = try SettingsFixture() }

    private func expectPresentSettings(in folder: NodeFolder) {
        for (section, values) in fixture.policies { expectEqual(folder.settings.sections[section], values) }
        for name in SettingsFixture.sharedFiles { expectEqual(folder.files[name], .init(text: "present")) }
        expectEqual(folder.settings["http", "trustedProxies"]?.argument, "127.0.0.1")
        expectEqual(folder.files[NodeFolder.stateName]?.decoded(Installation.State.self)?.https, .caddy)
        expectNil(folder.files["backup/api-key"])
    }

    private func expectNoForeignKey(in folder: NodeFolder) throws {
        let source = try fixture.folder("1/etc/gala").files
        for name in ["ca.key", "node.key", "admin.json"] {
            expect(!folder.files.values.contains { $0 == source[name] })
        }
    }

    private func isRefused(with words: String, _ body: () throws -> Void) -> Bool {
        do { try body() } catch { return "\(error)".contains(words) }
        return false
    }

    // MARK: Joining and replacing

    @Test(arguments: [nil, "/etc/gala", SharedSettings.file])
    func aNewNodeGetsThePresentSettings(source: String?) throws {
        try fixture.first.write(json: fixture.export(), to: SharedSettings.file)
        let machine = source == nil ? fixture.first : fixture.second
        let folder = try fixture.join(on: machine, settings: source.map { fixture.first.root + $0 })
        expectPresentSettings(in: folder)
        try expectNoForeignKey(in: folder)
        expectEqual(folder.settings["node", "id"], .number(4))
        expectNil(folder.files["setup/other-nodes.json"])
    }

    @Test func anotherClusterOfTheSameNameIsNoSource() throws {
        try fixture.write("another authority", to: "ca.pem", on: fixture.first)
        var warnings: [String] = []
        let source = SettingsSource(security: fixture.security, installation: fixture.first) { warnings.append($0) }
        try expectEqual(source.read(nil, cluster: "gala").namedFiles[.accounts], .init(text: "old"))
        expectEqual(warnings.count, 1)
    }

    @Test func aNodesDataIsNotShared() throws {
        try fixture.first.changeSettings { $0["data", "directory"] = .text("data") }
        try fixture.write("entries", to: "data/log", on: fixture.first)
        let files = try fixture.join(on: fixture.second, settings: fixture.first.root + "/etc/gala").files
        expectNil(files["data/log"])
        expectEqual(files["accounts.json"], .init(text: "present"))
    }

    @Test func secretsFromOutsideTheFolderAreIncluded() throws {
        try fixture.first.write("outside", to: "/twilio.json")
        try fixture.first.changeSettings { $0["twilio", "secrets"] = .text("/twilio.json") }
        let folder = try fixture.join(on: fixture.first)
        expectEqual(folder.settings["twilio", "secrets"], .text("/etc/gala/twilio.json"))
        expectEqual(folder.files["twilio.json"], .init(text: "outside"))
        try expectEqual(fixture.export().settings["twilio", "secrets"], .text("/twilio.json"))
        try fixture.export().apply(to: fixture.second)
        expect(try SettingsTemplate(of: fixture.second).namedFiles.values.contains(.init(text: "outside")))
    }

    @Test func aCopyWithAReplacedPasswordOrTokenKeyIsRefused() throws {
        try fixture.write(#"{"accounts": [{"id": "1", "tokenEpoch": 1}]}"#, to: "accounts.json", on: fixture.first)
        try fixture.write(#"{"keys": [{"kid": "a"}, {"kid": "b"}]}"#, to: "token-keys.json", on: fixture.first)
        func check(keys: Set<String>, epoch: Int) throws {
            let claims = Data(#"{"sub": "1", "epo": \#(epoch)}"#.utf8).base64EncodedString().filter { $0 != "=" }
            try LiveCredentials(keyIDs: keys, token: "header.\(claims).signature")
                .check(SettingsTemplate(of: fixture.first))
        }
        try check(keys: ["a", "b"], epoch: 1)
        expect(isRefused(with: "accounts") { try check(keys: ["a", "b"], epoch: 2) })
        expect(isRefused(with: "token keys") { try check(keys: ["a"], epoch: 1) })
    }

    @Test func everySettingThatNamesAFileIsRecognized() {
        for group in StartupSettings.groups {
            for setting in group.names where setting != "memory" {
                let parts = setting.split(separator: ".").map { String($0) }
                let name = SettingsFile.Name(section: parts[0], member: parts[1])
                expect(NodeOwnership.includes(name) || name.isFile == group.reason.contains("names a file"))
            }
        }
    }

    // MARK: setup --from

    @Test func anotherNodeGetsEverythingButKeepsItsOwn() throws {
        try fixture.second.changeSettings {
            $0.scalars["memory"] = .text("2GiB")
            $0["webhooks", "privateAddresses"] = .text("allow")
        }
        let binary = NodeFolder.File(content: Data([0, 255]), isPrivate: false)
        try binary.write(to: fixture.first.root + "/etc/gala/binary")
        let before = try fixture.folder("2/etc/gala")
        try expectNoForeignKey(in: fixture.export().folder())
        try fixture.export().apply(to: fixture.second)
        let after = try fixture.folder("2/etc/gala")
        expectPresentSettings(in: after)
        expectEqual(after.files["binary"], binary)
        expectEqual(after.files["node.key"], before.files["node.key"])
        expectEqual(after.settings.scalars["memory"], .text("2GiB"))
        expectEqual(after.settings["node", "id"], .number(2))
        expectNil(after.settings.sections["webhooks"])
    }

    @Test func anOldFileDoesNotBringAPasswordBack() throws {
        let file = try fixture.export(at: Date(timeIntervalSince1970: 0))
        try file.apply(to: fixture.second)
        try file.requireCurrent(for: fixture.second)
        try fixture.write("newer", to: "accounts.json", on: fixture.second)
        expect(isRefused(with: "accounts.json") { try file.requireCurrent(for: fixture.second) })
        try fixture.export(at: .distantFuture).requireCurrent(for: fixture.second)
    }

    @Test func aNewFileFromAnOutdatedNodeIsRefused() throws {
        try fixture.write(#"{"accounts": [{"id": "1"}]}"#, to: "accounts.json", on: fixture.first)
        try fixture.write(#"{"accounts": [{"id": "1", "tokenEpoch": 1}]}"#, to: "accounts.json", on: fixture.second)
        let file = try fixture.export(at: .distantFuture)
        expect(isRefused(with: "operator accounts") { try file.requireCurrent(for: fixture.second) })
    }

    @Test(arguments: ["/etc/gala/gateway.json", "/etc/gala/../gateway.json"])
    func thePreviousReleasesFileAppliesWithinTheFolder(path: String) throws {
        let settings = #"{"cluster": {"id": "gala"}, "security": {"accounts": "/elsewhere/accounts.json"}}"#
        let text = #"{"settings": \#(settings), "files": {"\#(path)": "key"}}"#
        let file = try JSONDecoder().decode(SharedSettings.self, from: Data(text.utf8))
        let isOutside = path.contains("..")
        expectEqual(isRefused(with: "outside") { try file.apply(to: fixture.second) }, isOutside)
        expectComparison(fixture.second.exists(path), !=, isOutside)
        try expectEqual(fixture.second.settings()[.accounts], .text("/etc/gala/accounts.json"))
    }

    @Test(arguments: [true, false]) func aMachinesBackupKeyIsNeverLost(runsBackup: Bool) throws {
        try fixture.write("own key", to: "backup/key", on: fixture.second)
        try fixture.write("own place", to: "backup/settings@other", on: fixture.second)
        if runsBackup { fixture.enabledUnits = ["gala-backup-follow@other"] }
        try fixture.export().apply(to: fixture.second)
        let files = try fixture.folder("2/etc/gala").files
        expectEqual(files["backup/key"], .init(text: runsBackup ? "own key" : "present"))
        expect(files.values.contains(.init(text: "own key")))
        expectEqual((files["backup/settings@other"] != nil), runsBackup)
    }

    @Test func aStandbyGivesUpABackupKeyThatALostDiskHolds() throws {
        try fixture.write("BACKUP_KEY_FILE=" + BackupKey.file, to: "backup/settings", on: fixture.first)
        try fixture.export().apply(to: fixture.second)
        try fixture.write("own place", to: "backup/settings", on: fixture.second)
        fixture.enabledUnits = ["gala-backup-follow"]
        let exposed = try ExposedSecrets(allOf: fixture.first)
        try fixture.first.changeState { $0.exposedSecrets = exposed }
        try fixture.write("new key", to: "backup/key", on: fixture.first)
        try fixture.export().apply(to: fixture.second)
        let files = try fixture.folder("2/etc/gala").files
        expectEqual(files["backup/key"], .init(text: "new key"))
        expectEqual(files["backup/settings"], .init(text: "own place"))
    }

    @Test func eachExposedSecretIsNamedUntilItIsReplaced() throws {
        let machine = fixture.first
        try machine.changeSettings { $0["notifications", "secrets"] = .text(MailStep.secretsFile) }
        let secrets = [
            (
                "notifications.json", "mail in notifications.secrets",
                #"{"mail": {"username": "gala", "password": "VALUE"}}"#
            ),
            ("twilio.json", "authToken in twilio.secrets", #"{"authToken": "VALUE"}"#),
            (
                "backup/settings@far", "the S3 access key in /etc/gala/backup/settings@far",
                "AWS_SECRET_ACCESS_KEY=VALUE"
            ),
            ("ca.pem", "the certificate authority in /etc/gala/ca.pem", "-----BEGIN CERTIFICATE-----VALUE"),
        ]
        for (file, _, text) in secrets { try fixture.write(text, to: file, on: machine) }
        let exposed = try ExposedSecrets(allOf: machine)
        var expected = Set(secrets.map(\.1))
        for (file, name, text) in secrets {
            try expectEqual(exposed.namesInUse(machine), expected.sorted())
            try fixture.write(text.replacing("VALUE", with: "OTHER"), to: file, on: machine)
            expected.remove(name)
        }
        try expectEmpty(exposed.namesInUse(machine))
    }

    // MARK: Restoring

    @Test func aClustersBackupRestoresToOneMachineThatCaddyCanReach() throws {
        let machine = fixture.machine(9)
        try fixture.restored().writeSingleNode(to: machine.root + "/etc/gala")
        let folder = try fixture.folder("9/etc/gala")
        expectPresentSettings(in: folder)
        try expectEqual(Machines(machine).ownHost, "10.0.0.1")
        expectEqual(folder.settings["cluster", "peers"]?.members.count, 1)
        expectEqual(folder.files["admin.json"]?.decoded(Credentials.self)?.endpoint, "https://127.0.0.1:7001")
    }

    @Test func threeRestoredMachinesKeepTheRulesAndTheBackup() throws {
        let cluster = try fixture.restored()
        let hosts = ["a.example", "b.example", "c.example"]
        try cluster.writeNodes(on: hosts, to: fixture.root + "/restored")
        for number in 1...3 {
            let folder = try fixture.folder("restored/\(number)")
            expectPresentSettings(in: folder)
            try expectNoForeignKey(in: folder)
            expectEqual(folder.settings["cluster", "id"], .text(cluster.id))
            expectComparison(cluster.id, !=, "gala")
            expectEqual(folder.settings["node", "id"], .number(number))
            expectEqual(folder.files["admin.json"]?.decoded(Credentials.self)?.password, number == 1 ? "present" : nil)
            try expectEqual(
                Installation(root: fixture.root).text("/restored/\(number)/first-start")?.contains("--restore"),
                true
            )
        }
        expect(isRefused(with: "not empty") { try cluster.writeNodes(on: hosts, to: fixture.root + "/restored") })
    }

    @Test(arguments: ["127.0.0.1:7001": true, "0.0.0.0:7001": false])
    func aRestoreOpensNoNewPlainPort(listen: String, usesHTTPS: Bool) throws {
        try fixture.first.changeSettings { $0.sections["http"] = ["listen": .text(listen)] }
        try fixture.restored().writeNodes(on: ["a.example"], to: fixture.root + "/restored")
        try expectEqual((fixture.folder("restored/1").settings["http", "certificate"] != nil), usesHTTPS)
    }

    @Test(arguments: ["a A", "a:7101", "a --to /etc/gala/", "a b c d e f g h"])
    func invalidHostsAreRefused(arguments: String) {
        expectNil(
            (try? BackupRestoreSettings.parse(["backup"] + arguments.split(separator: " ").map { String($0) }))
        )
    }

    @Test func aLostMachinesServiceKeyIsNamedEvenIfItHasTheSameName() throws {
        let keys = try [("7", "gala-backup on a"), ("77", "gala-backup on a"), ("8", "offsite")].map { id, name in
            let text = #"{"id": "\#(id)", "name": "\#(name)", "scopes": ["backup"], "createdAt": ""}"#
            return try JSONDecoder().decode(APIKeyRow.self, from: Data(text.utf8))
        }
        try expectEqual(ServiceKey.all.flatMap { try $0.others(among: keys, fixture.first) }.map(\.id), ["77"])
    }

    @Test func installingRetiredCertificatesIsNoSuccess() throws {
        let install = try CertificateCommands.Install.parse(["--from", "node4"])
        expect(
            isRefused(with: "Nothing has changed") {
                _ = try install.outcome(node: 4, changedFiles: 0, accepted: [false])
            }
        )
        expect(try install.outcome(node: 4, changedFiles: 0, accepted: [true, false]).hasPrefix("Nothing has changed"))
        expect(try install.outcome(node: 4, changedFiles: 3, accepted: [false]).hasPrefix("!!"))
    }
}
