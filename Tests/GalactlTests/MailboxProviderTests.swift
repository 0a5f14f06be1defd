import GalaText
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct MailboxProviderTests {
    private let own = "ada@example.org"

    @Test func mailboxesAreRecognizedButNotRelays() {
        let answers = [
            "SMTP.Office365.com.", "smtps://smtp.gmail.com", "smtp-relay.gmail.com", "smtp.gmail.com.example",
        ]
        let providers = answers.map { MailStep.Server($0).flatMap { MailboxProvider(host: $0.address.host) } }
        expectEqual(providers, [.microsoft, .google, nil, nil])
    }

    @Test func theOperatorsOwnMailboxIsNeitherProposedNorTakenWithoutConsent() throws {
        let refusing = Dialogue(terminal: { _, _ in "" }, say: { _ in })
        expectNil(MailStep.defaultSender(saved: nil, own, isMailbox: true, refusing))
        expectEqual(MailStep.defaultSender(saved: nil, own, isMailbox: false, refusing), own)
        expectThrows(Failure.self) { try MailStep.checkMailbox("Ada@example.org", isNot: own, refusing) }
        try MailStep.checkMailbox("gala@example.org", isNot: own, refusing)
        try MailStep.checkMailbox(own, isNot: own, Dialogue(terminal: { _, _ in "yes" }, say: { _ in }))
    }

    @Test func aScriptWithTheOperatorsOwnMailboxIsWarnedAndGoesOn() throws {
        var shown = ""
        let script = Dialogue(terminal: nil) { shown += $0 }
        expectEqual(MailStep.defaultSender(saved: nil, own, isMailbox: true, script), own)
        try MailStep.checkMailbox(own, isNot: own, script)
        expectContains(shown, "sign-in links")
    }

    @Test func microsoftsLimitsAreDividedAmongTheNodes() {
        let shares = [1, 3, 5].compactMap { MailboxProvider.microsoft.limits(nodes: $0) }
        expectEqual(shares.map(\.perMinute), [30, 10, 6])
        expectEqual(shares.map(\.connections), [3, 1, 1])
    }

    @Test func googlesSevenDaysAreNamedForARefreshToken() {
        expectContains(MailboxProvider.google.notes(nodes: 1, usesRefreshToken: true), "seven days")
        expectNotContains(MailboxProvider.google.notes(nodes: 1, usesRefreshToken: false), "seven days")
    }
}
