import ArgumentParser
import NIOHTTP1

struct UserBlock: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "block",
        abstract: "End a user's sessions and refuse their logins.",
        discussion: """
            Their recurring donations are skipped. Their events stay public: see galactl event hide.

            API keys that they have created for the cluster or a namespace work without their account. If there are \
            any, the command lists them and blocks nobody, unless it has --revoke-keys or --keep-keys.

            EXAMPLES
              galactl user block amelie
              galactl user block amelie --revoke-keys
            """
    )

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @OptionGroup var keys: RemainingKeyOptions
    @Flag(help: "Let the API keys that the user has created for the cluster or a namespace keep working.")
    var keepKeys = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let found = try await connection.withCluster { try await block($0) }
        try Done(done: "\(found.username) (id \(found.id)) is blocked").write(connection.output)
        try await keys.review(of: found.id, repeating: "block \(found.id)", connection)
    }

    /// Returns the user who is blocked. Their keys still work: ``RemainingKeyOptions`` then names each that it revokes.
    func block(_ cluster: ClusterConnection) async throws -> UserView {
        if keys.revokeKeys, keepKeys { throw Failure.usage("give either --revoke-keys or --keep-keys, not both") }
        let found = try await cluster.user(UserReference(user))
        let remaining = keys.revokeKeys || keepKeys ? [] : try await RemainingKeyOptions.keys(of: found.id, cluster)
        guard remaining.isEmpty else {
            throw Failure.usage(
                """
                \(found.username) is not blocked yet. They have created these API keys, which a block does not end:
                \(remaining.table)
                Repeat the command with --revoke-keys, or with --keep-keys if programs still need them.
                """
            )
        }
        _ = try await cluster.request(.POST, "/v1/users/\(found.id)/block?apiKeys=keep", isSafeToRetry: true)
        return found
    }
}

struct UserUnblock: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unblock",
        abstract: "Let a blocked user log in again.",
        discussion: """
            EXAMPLE
              galactl user unblock amelie
            """
    )

    @Argument(help: "The username or numeric user ID.")
    var user: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let found = try await connection.withCluster { try await $0.request(.POST, "unblock", ofUser: user) }
        try Done(done: "\(found.username) (id \(found.id)) is not blocked").write(connection.output)
    }
}

struct UserBlocked: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "blocked",
        abstract: "List the blocked users.",
        discussion: "EXAMPLE\n  galactl user blocked"
    )

    private struct Item: Codable {
        let userId: String
        let blockedBy: String
        let since: String
    }

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let items: [Item] = try await connection.withCluster { try await $0.list("/v1/moderation/blocked-users") }
        guard connection.output == .table else { return try JSONOutput.write(["items": items]) }
        Console.write(Table(["USER", "BLOCKED BY", "SINCE"], items.map { [$0.userId, $0.blockedBy, $0.since] }).text)
    }
}

extension ClusterConnection {
    /// Sends an idempotent request to a resource of a user, and returns that user.
    func request(_ method: HTTPMethod, _ resource: String, ofUser reference: String) async throws -> UserView {
        let found = try await user(UserReference(reference))
        _ = try await request(method, "/v1/users/\(found.id)/\(resource)", isSafeToRetry: true)
        return found
    }
}
