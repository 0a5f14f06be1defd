import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct ConfirmationTests {
    private func typing(_ lines: String..., say: @escaping (String) -> Void = { _ in }) -> Dialogue {
        var lines = lines[...]
        return Dialogue(terminal: { _, _ in lines.popFirst() }, say: say)
    }

    @Test func aChangeNeedsAnAnswerOrTheFlag() throws {
        let confirmation = try Confirmation.parse([])
        try confirmation.require("Drop it?", typing("yes"))
        try Confirmation.parse(["--yes"]).require("Drop it?", nil)
        try Confirmation.parse(["--yes"]).require("Drop it?", typing("no"))
        let refusal = expectThrows(Failure.self) { try confirmation.require("Drop it?", nil) }
        expectEqual(refusal?.exitCode, 2)
        expectThrows(Failure.self) { try confirmation.require("Drop it?", typing("")) }
        expectThrows(Dialogue.EndOfInput.self) { try confirmation.require("Drop it?", typing()) }
    }

    /// At a terminal, these commands would wait for the developer's answer.
    @Test(.enabled(if: Dialogue.interactive == nil))
    func withoutATerminalAnIrreversibleCommandSendsNothing() async throws {
        let node = try ScriptedNode { _ in (200, "{}") }
        defer { node.end() }
        let lines = [
            "user erase bob", "event close 7", "event cancel 7", "jobs drop --all", "node decommission 3",
            "node replace 2 --directory missing --security missing", "namespace delete shop",
            "ledger assign pi_1 --event 7", "ledger refund pi_1", "ledger test-money --accept",
            "debt write-off --user 7 --reason Lost", "debt repay --event 7 --reason Paid", "payout pay 7 --reference B",
            "payout fail 7 --reason Closed",
        ]
        for line in lines {
            let arguments = "\(line) --endpoint \(node.endpoint) --token t".split(separator: " ").map { String($0) }
            var command = try require(try Galactl.parseAsRoot(arguments) as? any AsyncParsableCommand)
            var refusal = ""
            do { try await command.run() } catch { refusal = "\(error)" }
            expectContains(refusal, "add --yes", "\(line)")
        }
        expectEqual(node.received, [])
    }

    @Test func aRestoreErasesOnlyTheConfirmedUsers() async throws {
        let user = #"{"id": "7", "username": "ada", "name": "A", "email": "a@b.c", "roles": [], "createdAt": "x"}"#
        let problem = #"{"type": "urn:gala:problem:not-found", "code": "not-found", "title": "No."}"#
        let node = try ScriptedNode { $0.hasSuffix("/9") ? (404, problem) : (200, user) }
        defer { node.end() }
        var said = ""
        let dialogue = typing("ada", "9", "8", "no", " 7 ", "yes", "", "6", "yes") { said += $0 }
        let connection = try ConnectionOptions.parse(["--endpoint", node.endpoint, "--token", "t"])
        await RepeatedErasures(dialogue: dialogue, connection: connection).run()
        expectEqual(node.received.filter { $0.hasPrefix("DELETE") }, ["DELETE /v1/users/7"])
        expectContains(said, "galactl user erase 9")
    }
}
