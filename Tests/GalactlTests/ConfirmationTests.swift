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

    @Test func onlyATerminalIsAsked() throws {
        let confirmation = try Confirmation.parse([])
        try confirmation.ask("Drop it?", nil)
        try confirmation.ask("Drop it?", typing("yes"))
        try Confirmation.parse(["--yes"]).ask("Drop it?", typing("no"))
        expectThrows(Failure.self) { try confirmation.ask("Drop it?", typing("")) }
        expectThrows(Dialogue.EndOfInput.self) { try confirmation.ask("Drop it?", typing()) }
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
