import ArgumentParser
import NIOHTTP1

struct UserSignOut: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign-out",
        abstract: "End all sessions of a user.",
        discussion: """
            Revokes the user's refresh tokens immediately, and their access tokens on every node within two seconds. \
            It also ends what a password reset ends, such as their invitations, webhooks and calendar feed. Roles and \
            password are unchanged, so the user can log in again, and renew these.

            EXAMPLE
              galactl user sign-out amelie
            """
    )

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @OptionGroup var keys: RemainingKeyOptions
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let found = try await connection.withCluster { try await signOut($0) }
        try Done(done: "all sessions of \(found.username) (id \(found.id)) have ended").write(connection.output)
        try await keys.review(of: found.id, repeating: "sign-out \(found.id)", connection)
    }

    /// Returns the user whose sessions have ended.
    func signOut(_ cluster: ClusterConnection) async throws -> UserView {
        let found = try await cluster.user(UserReference(user))
        // The request is idempotent, so it may be retried on another node after a broken connection.
        _ = try await cluster.request(.DELETE, "/v1/users/\(found.id)/sessions", isSafeToRetry: true)
        return found
    }
}
