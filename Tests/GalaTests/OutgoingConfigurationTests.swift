import Domain
import FoundationEssentials
import Outbound
import TestAssertions
import Testing

@testable import GalaServer

/// Settings for outbound messages.
@Suite struct OutgoingConfigurationTests {
    private static let base = [
        "cluster.id": "a", "node.id": "1", "node.listen": "127.0.0.1:1", "http.listen": "127.0.0.1:2",
        "data.directory": "d",
        "security.accounts": "a", "security.tokenKeys": "k",
    ]
    private static let secrets = "notifications.secrets"

    private func outgoing(_ settings: [String: String]) throws(InvalidConfiguration) -> Configuration.Outgoing {
        let all = Self.base.merging(settings) { $1 }
        return try Configuration(try Settings(file: nil, environment: [:], commandLine: all)).outgoing
    }

    @Test func withoutSettingsNothingIsSent() throws {
        let outgoing = try outgoing([:])
        expectEqual(outgoing.settings(NotificationSecrets()), NotificationSettings())
        expectEqual(outgoing.options(NotificationSecrets()), OutboundOptions(mail: nil, allowsPrivateAddresses: false))
    }

    @Test func twilioNeedsAnAccountASenderAndCredentials() throws {
        let digits = String(repeating: "a", count: 32)
        let valid = ["twilio.account": "AC" + digits, "twilio.from": "+1 500 555-0006", "twilio.secrets": "t"]
        let twilio = try require(try outgoing(valid).twilio)
        expectEqual(twilio.url, "https://api.twilio.com")
        expectEqual(twilio.sender, "+15005550006")
        for sender in ["MG" + digits, "Clean Water", "12345"] {
            try expectEqual(outgoing(valid.merging(["twilio.from": sender]) { $1 }).twilio?.sender, sender)
        }
        for name in valid.keys {
            expectThrows(InvalidConfiguration.self) { try outgoing(valid.filter { $0.key != name }) }
        }
        for bad in [
            ["twilio.account": "SK" + digits], ["twilio.from": "5005550006"], ["twilio.url": "http://a.example"],
        ] {
            expectThrows(InvalidConfiguration.self) { try outgoing(valid.merging(bad) { $1 }) }
        }
        let account = try twilio.account(secrets: Data(#"{"apiKey": "SK\#(digits)", "apiSecret": "s"}"#.utf8))
        expectEqual(
            account,
            .init(
                url: twilio.url,
                sid: twilio.account,
                sender: twilio.sender,
                username: "SK" + digits,
                password: "s"
            )
        )
        for text in [
            "{}", #"{"authToken": ""}"#, #"{"authToken": "a", "apiSecret": "s"}"#,
            #"{"apiKey": "a", "apiSecret": "s"}"#,
        ] {
            expectThrows(SecretFile.Unusable.self) { try twilio.account(secrets: Data(text.utf8)) }
        }
    }

    @Test(arguments: [
        ("smtp://mail.example.org:587", "required", MailServer.Security.startTLS),
        ("SMTPS://mail.example.org:465/", "required", .tls), ("smtp://127.0.0.1:2525", "none", .plainToLoopback),
        ("smtp://[::1]:25", "none", .plainToLoopback),
    ])
    func mailServers(url: String, tls: String, security: MailServer.Security) throws {
        let mail = try outgoing(["mail.url": url, "mail.tls": tls, Self.secrets: "s"]).mail
        expectEqual(mail?.security, security)
    }

    @Test(arguments: [
        ("Gala <gala@localhost>", "Gala", "gala@localhost"), ("gala@example.org", "", "gala@example.org"),
        ("\"Bücher, e. V.\" <post@bücher.example>", "Bücher, e. V.", "post@bücher.example"),
        ("<gala@localhost>", "", "gala@localhost"),
    ])
    func senders(text: String, name: String, address: String) throws {
        try expectEqual(outgoing(["mail.from": text]).sender, .init(name: name, address: address))
    }

    @Test(arguments: [
        ("mail.url", "mail.example.org", "must be smtp://HOST:PORT"),
        ("mail.url", "smtp://a", "must be smtp://HOST:PORT"),
        ("mail.url", "smtp://me:secret@a:25", "put credentials in notifications.secrets"),
        ("mail.url", "http://a:25", "must be smtp://HOST:PORT"), ("mail.tls", "no", "must be required or none"),
        ("mail.from", "Gala", "must be an address"), ("mail.from", "Gala <gala>", "must be an address"),
        ("mail.from", "Gala\r\nBcc: x <a@b>", "must be an address"), ("site.url", "example.org", "must be http://HOST"),
        ("site.url", "https://a/?b", "must be http://HOST"), ("site.url", "https://a/#b", "must be http://HOST"),
        ("sms.url", "http://sms.example.org/", "must be https://HOST/PATH"),
        ("push.url", "push", "must be https://HOST/PATH"),
        ("notifications.firstRetrySeconds", "0", "from 1 to 3600"),
        ("webhooks.privateAddresses", "yes", "must be refuse or allow"),
    ])
    func invalidSettingsAreReported(name: String, value: String, rule: String) throws {
        let option = try require(SettingName(rawValue: name)).option
        do {
            _ = try outgoing([name: value, Self.secrets: "s"])
            Issue.record("\(value) was taken")
        } catch {
            expectEqual(error.violations.count, 1)
            expectPrefix(error.description, option + ": ", "\(error)")
            expect(error.description.contains(rule), "\(error)")
        }
    }

    @Test func theSiteAndTheSenderProvideNamesForEHLO() throws {
        let settings = [
            "mail.url": "smtp://mail.example.org:587", "mail.from": "Gala <post@example.org>",
            "site.url": "https://gala.example.org:8443/give", Self.secrets: "s",
        ]
        let server = try outgoing(settings).options(NotificationSecrets()).mail
        expectEqual(server?.clientNames, ["gala.example.org", "example.org"])
    }

    @Test func plainMailNeverLeavesTheMachine() {
        let settings = ["mail.url": "smtp://10.0.0.1:25", "mail.tls": "none", Self.secrets: "s"]
        expectThrows(InvalidConfiguration.self) { try outgoing(settings) }
        expectThrows(InvalidConfiguration.self) {
            try outgoing(["mail.url": "smtps://127.0.0.1:25", "mail.tls": "none", Self.secrets: "s"])
        }
    }

    @Test func sendingRequiresSecrets() {
        do {
            _ = try outgoing(["sms.url": "https://a/"])
            Issue.record("it was taken")
        } catch {
            expectEqual(error.description, "notifications.secrets: must be set together with sms.url")
        }
    }

    // MARK: Secrets

    private static let key = String(repeating: "A", count: 43) + "="

    private func secrets(_ text: String) throws(NotificationSecrets.Unusable) -> NotificationSecrets {
        try NotificationSecrets(text: Data(text.utf8))
    }

    @Test func anOAuthClientReplacesThePassword() throws {
        let text = #"""
            {"linkKeys": ["\#(Self.key)"], "mail":
             {"username": "u", "tokenURL": "https://example.org/token", "clientID": "i", "clientSecret": "s"}}
            """#
        let settings = ["mail.url": "smtp://mail.example.org:587", "mail.connections": "1", Self.secrets: "s"]
        let options = try outgoing(settings).options(secrets(text))
        let client = MailOAuth(username: "u", tokenURL: "https://example.org/token", clientID: "i", clientSecret: "s")
        expectEqual(options.mail?.oauth, client)
        expectNil(options.mail?.login)
        expectEqual(options.mailsAtOnce, 1)
        for (old, new, member) in [
            ("https", "http", "tokenURL"), ("clientID", "scope", "clientID"), ("clientSecret", "password", "password"),
        ] {
            let error = expectThrows(NotificationSecrets.Unusable.self) {
                try secrets(text.replacing(old, with: new))
            }
            expectEqual(error?.rule.contains(member), true)
        }
    }

    @Test func aProxyIsAHostAndAPort() throws {
        expect(try outgoing(["outbound.proxy": "http://proxy:3128"]).options(NotificationSecrets()).proxy != nil)
        for url in [
            "proxy:3128", "http://proxy", "socks5://proxy:1080", "http://u:p@proxy:3128", "http://proxy:3128/a",
        ] {
            expectThrows(InvalidConfiguration.self) { try outgoing(["outbound.proxy": url]) }
        }
    }

    @Test func secretsAreRead() throws {
        let read = try secrets(
            #"{"linkKeys": ["\#(Self.key)"], "mail": {"username": "u", "password": "p"}, "sms": "whsec_\#(Self.key)"}"#
        )
        expectEqual(read.linkKeys, [[UInt8](repeating: 0, count: 32)])
        expectEqual(read.mail, .init(username: "u", password: "p"))
        expectEqual(read.sms?.count, 32)
        expectNil(read.push)
    }

    @Test(arguments: [
        ("", "must be a JSON object"), ("[]", "must be a JSON object"), ("{}", "must have \"linkKeys\""),
        (#"{"linkKeys": []}"#, "must have \"linkKeys\""), (#"{"linkKeys": ["AAAA"]}"#, "32 bytes"),
        (#"{"linkKeys": "\#(key)"}"#, "of the wrong type"), (#"{"linkkeys": ["\#(key)"]}"#, "an unknown member"),
        (#"{"mail": {"username": "u"}}"#, "a username and a password"), (#"{"push": "\#(key)"}"#, "whsec_"),
    ])
    func unusableSecretsAreReported(text: String, rule: String) {
        do {
            _ = try secrets(text)
            Issue.record("\(text) was taken")
        } catch {
            expectContains(error.rule, rule)
        }
    }

    @Test func secretsOfInboundMailAreRead() throws {
        let secret = String(repeating: "s", count: 16)
        try expectEqual(InboundSecrets(text: Data(#"{"secrets": ["\#(secret)"]}"#.utf8)).secrets, [secret])
        for text in [
            "", "{}", #"{"secrets": []}"#, #"{"secrets": ["short"]}"#, #"{"secrets": ["\#(secret)"], "a": []}"#,
        ] {
            expectThrows(SecretFile.Unusable.self, "\(text)") { try InboundSecrets(text: Data(text.utf8)) }
        }
        var violations: [Settings.Violation] = []
        let outgoing = try outgoing(["inbound.secrets": "/nowhere"])
        expectEmpty(outgoing.readSecrets(&violations).inbound)
        expectEqual(violations.map(\.description), ["inbound.secrets: /nowhere cannot be read"])
    }

    @Test func secretsThatOthersCanReadAreRefused() throws {
        let path = "\(FileManager.default.temporaryDirectory.path)/gala-secrets-\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: path) }
        try Data(#"{"linkKeys": ["\#(Self.key)"]}"#.utf8).write(to: URL(filePath: path))
        let outgoing = try outgoing(["mail.url": "smtp://a:25", Self.secrets: path])
        try FileManager.default.setAttributes([.posixPermissions: 0o640], ofItemAtPath: path)
        var violations: [Settings.Violation] = []
        _ = outgoing.readSecrets(&violations)
        expectEqual(
            violations.map(\.description),
            [
                "\(Self.secrets): \(path) can be read or changed by others: chmod 600 \(path)"
            ]
        )
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)
        violations = []
        let settings = outgoing.settings(outgoing.readSecrets(&violations))
        expectEmpty(violations)
        expect(settings.hasMail)
        expectEqual(settings.linkKeys.count, 1)
    }
}
