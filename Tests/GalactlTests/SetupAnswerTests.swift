import ArgumentParser
import Outbound
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct SetupAnswerTests {
    private func dialogue(typing lines: [String], say: @escaping (String) -> Void = { _ in }) -> Dialogue {
        var rest = lines[...]
        return Dialogue(terminal: { _, _ in rest.popFirst() }, say: say)
    }

    @Test func allOptionsAreOptionalAndDistinct() throws {
        try expectNil(Setup.parse([]).address.site)
        try expectEqual(Setup.parse(["--admin", "ada", "--s3-key-id", "k", "--go-live"]).backups.s3KeyID, "k")
        expectThrows((any Error).self) { try Setup.parse(["--stripe-url", "http://stripe.example"]) }
    }

    @Test func anAccountOfAnotherSiteNeedsAConfirmation() throws {
        let own = "https://a.example/v1/gateway/callbacks"
        let other = "https://b.example/v1/gateway/callbacks"
        try StripeStep.checkSharing(with: [own, "https://shop.example/hook"], as: own, dialogue(typing: []))
        try StripeStep.checkSharing(with: [other], as: own, dialogue(typing: ["yes"]))
        expectThrows(Failure.self) { try StripeStep.checkSharing(with: [other], as: own, dialogue(typing: [""])) }
        var shown = ""
        try StripeStep.checkSharing(with: [other], as: own, Dialogue(terminal: nil, say: { shown += $0 }))
        expectContains(shown, "also reports to https://b.example.")
    }

    @Test func aWrongFlagIsCorrectedAtTheTerminal() throws {
        var shown: [String] = []
        let dialogue = dialogue(typing: ["", " 7 "]) { shown.append($0) }
        try expectEqual(dialogue.ask("Size", "--size", "seven", rule: "a number") { Int($0) }, 7)
        expectEqual(shown, ["!! The answer must be a number.", "!! The answer must be a number."])
    }

    @Test func withoutATerminalTheErrorNamesFlagAndRule() {
        let error = expectThrows(Failure.self) {
            try Dialogue(terminal: nil).ask("Size", "--size", "seven", default: "7", rule: "a number") { Int($0) }
        }
        expectEqual(error?.description, "--size must be a number")
    }

    @Test func aFailedStepIsRepeatedWithItsAnswersAsDefaults() async throws {
        let dialogue = dialogue(typing: ["ada", "wrong", "", "right"])
        let name = try await dialogue.step("Login") {
            let name = try dialogue.ask("Name", "--name", nil)
            guard try dialogue.secret("Password", "--file", file: nil) == "right" else { throw Failure.failed("no") }
            return name
        }
        expectEqual(name, "ada")
    }

    @Test func aStepEndsIfNoAnswerCanHelp() async {
        await expectThrows(Failure.self) {
            try await dialogue(typing: []).step("") { () -> Int in throw Failure.failed("a damaged file") }
        }
        await expectThrows(Dialogue.EndOfInput.self) {
            let dialogue = dialogue(typing: [])
            _ = try await dialogue.step("") { try dialogue.ask("Name", "--name", nil) }
        }
    }

    @Test func addressesAreNormalized() {
        expectEqual(AddressStep.url("Give.Example.org"), "https://give.example.org")
        expectEqual(AddressStep.url("https://a.example:443/"), "https://a.example")
        expectEqual(AddressStep.url("a.example:8443"), "https://a.example:8443")
        for bad in ["", "http://a.example", "a.example/give", "a.example {", "a..example", "a:0", "a:70000"] {
            expectNil(AddressStep.url(bad), "\(bad)")
        }
        expectEqual(AddressStep.proxies("10.0.0.0/8, ::1"), ["10.0.0.0/8", "::1"])
        for bad in ["proxy.example", "0.0.0.0/0", "10.0.0.1/33", "10.0.0.1/"] {
            expectNil(AddressStep.proxies(bad))
        }
    }

    @Test(arguments: [
        ("mail.example", "smtp://mail.example:587", MailServer.Security.startTLS),
        ("mail.example:465", "smtps://mail.example:465", .tls),
        ("smtps://mail.example", "smtps://mail.example:465", .tls),
        ("[::1]:25", "smtp://[::1]:25", .plainToLoopback),
    ])
    func onlyALocalRelayGoesWithoutTLS(answer: String, url: String, security: MailServer.Security) throws {
        let server = try require(MailStep.Server(answer))
        expectEqual(server.url, url)
        try expectEqual(MailStep.client(server, nil, authority: nil).security, security)
    }

    @Test func aRefusedTestMessageNamesTheLikelyMistake() throws {
        let server = try require(MailStep.Server("mail.example"))
        func advice(_ dialogue: [String], login: [String: String]? = nil) throws -> String {
            MailStep.advice(for: try MailStep.client(server, login, authority: nil), after: dialogue) ?? ""
        }
        let refusal = ["S: 250-AUTH PLAIN", "S: 554 5.7.1 Access denied"]
        expect(try advice([]).contains("the port"))
        expect(try advice(refusal).contains("user name"))
        expect(try advice(refusal, login: ["username": "u", "password": "p"]).isEmpty)
    }

    @Test func aRefusedPasswordIsExplainedInASentence() {
        let problem = "http://127.0.0.1:7001: invalid: The request contains invalid values. /password must be longer."
        expectEqual(AdminStep.explanation(of: problem), "The password must be longer.")
        expectEqual(AdminStep.explanation(of: "did not respond in time"), "did not respond in time")
    }

    @Test func anOAuthClientIsValidatedAsByTheNode() throws {
        let server = try require(MailStep.Server("mail.example"))
        let client = ["username": "u", "tokenURL": "https://login.example/t", "clientID": "i", "clientSecret": "s"]
        expect(try MailStep.client(server, client, authority: nil).oauth != nil)
        for change in [["tokenURL": "http://login.example/t"], ["password": "p"], ["clientID": ""]] {
            expectThrows(Failure.self) { try MailStep.client(server, client.merging(change) { $1 }, authority: nil) }
        }
    }

    @Test func onlyALiveKeyOnTestMoneyEndsTheRehearsal() throws {
        func ends(_ mode: String, fixed: Bool = true, live: Bool) -> Bool? {
            let ledger = LedgerMode(mode: mode, fixed: fixed, gatewayMode: mode, hasMoney: fixed, testMoney: nil)
            return try? StripeStep.endsRehearsal(isLiveKey: live, ledger)
        }
        expectEqual(ends("test", live: true), true)
        expectEqual(ends("test", live: false), false)
        expectEqual(ends("live", live: true), false)
        expectEqual(ends("test", fixed: false, live: true), false)
        expectNil(ends("live", live: false))
    }

    @Test func theSetUpAsksForARestrictedKeyAndNamesWhatGalaCannotPrevent() {
        expectContains(StripeStep.keyInstructions, "\n  Refunds (write)\n")
        for key in ["rk_live_1", "sk_live_1"] {
            let text = StripeStep.cautions(for: key).joined()
            expectContains(text, "hides their name")
            expectContains(text, "standalone fees")
            expectEqual(text.contains("requires a restricted key"), key.hasPrefix("sk_"))
        }
    }

    @Test func dataAreSetAsideOnlyWithConsent() throws {
        let step = try StripeStep.parse([])
        expect(try step.choosesNewLedger(hasTestMoney: true, dialogue(typing: ["Yes"])))
        expect(try !step.choosesNewLedger(hasTestMoney: false, dialogue(typing: [""])))
        expectThrows(Failure.self) { try step.choosesNewLedger(hasTestMoney: true, dialogue(typing: [""])) }
    }

    @Test func backupsGoWhereTheServiceCanKeepThem() {
        expectEqual(BackupStep.destination("/homeless//gala/"), "/homeless/gala")
        for bad in ["backups", "/", "/tmp", "//home/ada", "/srv/../tmp", "/var/lib/gala/b"] {
            expectNil(BackupStep.destination(bad))
        }
    }

    @Test func anEnvironmentFileKeepsOtherLinesAndAnySecret() {
        var file = EnvironmentFile("# Ours\nKEEP='30'\nSECRET=old\n")
        file.set("SECRET", #"a "b" $c \"#)
        expectEqual(file.text, "# Ours\nKEEP='30'\n" + #"SECRET="a \"b\" \$c \\""# + "\n")
        expectEqual(file["SECRET"], #"a "b" $c \"#)
        expectEqual(file["KEEP"], "30")
    }
}
