import ArgumentParser
import NIOHTTP1

/// Names the API keys that outlive their creator's rights, and revokes them on request.
struct RemainingKeyOptions: ParsableArguments {
    @Flag(help: "Also revoke the API keys that the user has created for the cluster or a namespace.")
    var revokeKeys = false

    static func keys(of user: String, _ cluster: ClusterConnection) async throws -> [APIKeyRow] {
        let listed: [APIKeyRow] = try await cluster.list("/v1/api-keys", query: "&createdBy=\(user)")
        return listed.filter { $0.organizationId == nil }
    }

    /// Reports on standard error, so that the command's own output stays as it is.
    ///
    /// - Parameter command: The arguments of `galactl user` that repeat the command.
    func review(of user: String, repeating command: String, _ connection: ConnectionOptions) async throws {
        do {
            try await connection.withCluster { try await review(of: user, repeating: command, $0, say: printError) }
        } catch  where !revokeKeys {
            printError("The user's API keys cannot be listed: \(error)\nReview galactl api-key list.")
        }
    }

    func review(
        of user: String,
        repeating command: String,
        _ cluster: ClusterConnection,
        say: (String) -> Void
    ) async throws {
        let keys = try await Self.keys(of: user, cluster)
        if keys.isEmpty { return }
        guard revokeKeys else {
            return say(
                """

                The user has created these API keys, which keep working until they expire:
                \(keys.table)
                Give their programs new keys. Then revoke one with galactl api-key revoke ID, or all with:
                  galactl user \(command) --revoke-keys
                """
            )
        }
        say("\nRevoking the API keys that the user has created:\n\(keys.table)")
        for key in keys {
            _ = try await cluster.request(.DELETE, "/v1/api-keys/\(key.id)")
            say("API key \(key.id) is revoked")
        }
    }
}
