import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct SignOutTests {
    private static let user =
        #"{"id": "7", "username": "amelie", "name": "A", "email": "a@b.c", "roles": ["donor"], "createdAt": "x"}"#
    private static let problem = #"{"type": "urn:gala:problem:not-found", "code": "not-found", "title": "No."}"#
    private static let answers: [String: (status: Int, body: String)] = [
        "GET /v1/users?username=amelie": (200, #"{"items": [\#(user)], "nextCursor": null}"#),
        "GET /v1/users?username=berta": (200, #"{"items": [], "nextCursor": null}"#),
        "GET /v1/users/7": (200, user), "DELETE /v1/users/7/sessions": (204, ""),
    ]

    /// Runs the command against a node with one user. Returns the result and the node's requests.
    private func signOut(_ user: String) async throws -> (result: Result<UserView, Failure>, received: [String]) {
        let node = try ScriptedNode { Self.answers[$0] ?? (404, Self.problem) }
        defer { node.end() }
        let command = try UserSignOut.parse([user])
        let cluster = ClusterConnection(endpoints: [node.endpoint], token: "t", timeoutSeconds: 10)
        let result: Result<UserView, Failure>
        do { result = .success(try await command.signOut(cluster)) } catch let failure as Failure {
            result = .failure(failure)
        }
        await cluster.close()
        return (result, node.received)
    }

    @Test func aUserIsSignedOutByNameOrID() async throws {
        for (user, look) in [("amelie", "GET /v1/users?username=amelie"), ("7", "GET /v1/users/7")] {
            let done = try await signOut(user)
            try expectEqual(done.result.get().username, "amelie")
            expectEqual(done.received, [look, "DELETE /v1/users/7/sessions"])
        }
    }

    @Test func anUnknownNameSignsOutNoUser() async throws {
        for user in ["berta", "8"] {
            let done = try await signOut(user)
            expectThrows(Failure.self) { try done.result.get() }
            expectEqual(done.received.count, 1)
        }
    }
}
