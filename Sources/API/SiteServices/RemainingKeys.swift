package import APIRequestHandling
import HTTPTypes
import Hummingbird
import KVStore

/// Links to the API keys that keep working when their creator is demoted, blocked, deleted or recovered: those of the
/// cluster and of namespaces. They are revoked only on request, because a program may depend on them.
package struct RemainingKeys: Sendable {
    /// For the documentation of the routes that remove an admin.
    package static let details = """
        API keys that the user has created for the cluster or a namespace keep working. If there are any, the `Link` \
        header names their list, `/v1/api-keys?createdBy={id}`. Revoke each with `DELETE /v1/api-keys/{id}`.
        """

    private let creator: UserID

    /// Returns nil if the user has no such keys. If the keys cannot be read, it assumes that there are some instead of
    /// throwing, because a store error must not prevent the removal of an admin.
    package static func of(_ user: UserID, in accounts: Accounts, _ actor: Actor) async throws -> Self? {
        let keys = APIKeys(accounts.services, secrets: SystemSecrets())
        do {
            return try await keys.hasKeys(outliving: user, actor) ? Self(creator: user) : nil
        } catch is TransactionError {
            return Self(creator: user)
        }
    }

    /// The console's page that lists and revokes them.
    package var page: String { "/console/moderation/users/\(creator)/api-keys" }

    /// Adds the `Link` header to a route's response.
    package static func linked<Result>(from reply: Reply<Result>) -> Reply<(Result, RemainingKeys?)> {
        Reply(reply.responses) { outcome, context in
            var response = try reply.response(outcome.0, context)
            if let keys = outcome.1, let name = HTTPField.Name("Link") {
                response.headers[name] = #"</v1/api-keys?createdBy=\#(keys.creator)>; rel="related""#
            }
            return response
        }
    }
}
